internal import HealthModel

/// What one probe measures: its components, and what depends on them.
struct MeasuredSense: Sendable {
    /// More components are no inventory but a mistake, or an attack on the daemon's memory.
    static let limit = 4096

    private(set) var records: [MeasurementRecord] = []
    private var slots: [ComponentKey: Int] = [:]
    private(set) var uses: [ComponentKey: (use: DeviceUse, at: MonotonicInstant)] = [:]
    /// Components that found no room.
    private(set) var refused = 0

    func record(of key: ComponentKey) -> MeasurementRecord? { slots[key].map { records[$0] } }

    var carriesReplication: Bool {
        uses.values.contains { known in known.use.carries.contains { $0.kind == .replication } }
    }

    /// The redundant groups among these layers, each with the fewest working members that any component reports.
    func groups(among layers: [Carried]) -> [(group: Carried, redundancy: Redundancy)] {
        layers.compactMap { group in
            guard var redundancy = group.redundancy else { return nil }
            for other in uses.values.flatMap(\.use.carries) where other.kind == group.kind && other.name == group.name {
                redundancy.working = min(redundancy.working, other.redundancy?.working ?? .max)
            }
            return (group, redundancy)
        }
    }

    mutating func recordUses(in pass: ProbePass) {
        // What depended on a missing part still determines the impact of its loss.
        if pass.isInventory {
            uses = uses.filter { isMissing($0.key) }.mapValues { ($0.use, pass.instant) }
            // Its requests have ended with it.
            for key in uses.keys { uses[key]?.use.requests = nil }
        }
        for case .use(let use) in pass.readings where uses.count < Self.limit {
            let key = ComponentKey(use.component)
            if let known = uses[key], known.at == pass.instant, !isMissing(key) {
                uses[key]?.use.carries += use.carries.filter { !known.use.carries.contains($0) }
            } else {
                uses[key] = (use, pass.instant)
            }
        }
    }

    private func isMissing(_ key: ComponentKey) -> Bool { slots[key].map { records[$0].missed > 0 } ?? false }

    /// Before a report is taken in: where it would not fit, what is gone and was well makes room first.
    mutating func makeRoom(for readings: [Reading]) {
        refused = 0
        guard records.count + readings.count > MeasuredSense.limit else { return }
        let news = readings.count { reading in
            guard case .measurement(let measurement) = reading else { return false }
            return slots[ComponentKey(measurement.component)] == nil
        }
        guard records.count + news > MeasuredSense.limit else { return }
        forget { $0.missed > 0 && $0.tracks.tracks.isEmpty }
    }

    /// Components that are there and were not looked at for longer than `limit`.
    func overdue(at now: MonotonicInstant, limit: Duration) -> Int {
        records.count { $0.isOverdue(at: now, limit: limit) }
    }

    /// The place of a component; nil if there is no room for another one.
    mutating func slot(of component: Component, book: MeasurementBook, at instant: MonotonicInstant) -> Int? {
        let key = ComponentKey(component)
        if let slot = slots[key] { return slot }
        guard records.count < MeasuredSense.limit else {
            refused += 1
            return nil
        }
        records.append(MeasurementRecord(component, shelf: book.shelf(for: component.kind), at: instant))
        slots[key] = records.count - 1
        return records.count - 1
    }

    mutating func update<Value>(_ slot: Int, _ body: (inout MeasurementRecord) -> Value) -> Value {
        body(&records[slot])
    }

    mutating func updateAll(_ body: (inout MeasurementRecord) -> Void) {
        for index in records.indices { body(&records[index]) }
    }

    mutating func forget(where condition: (MeasurementRecord) -> Bool) {
        guard records.contains(where: condition) else { return }
        records.removeAll(where: condition)
        slots = Dictionary(
            records.indices.map { (ComponentKey(records[$0].component), $0) }, uniquingKeysWith: { first, _ in first })
    }
}
