internal import HealthModel
internal import LinuxAccess
internal import Migrations
internal import ProbeRuntime

/// The parts of earlier passes, so that neither a renumbered nor an unread part looks pulled.
///
/// A part keeps the URI at which it was first seen as its ID. Using its serial number as the ID would leave a vanished
/// part behind after every replacement.
struct KnownParts {
    private struct Entry: Codable, Equatable {
        let component: Component
        let address: String
        let durableName: String?
        let subsystem: String
        var isPresent: Bool = true
    }

    private static let limit: Int = 4096

    private let file: StoredFile<[Entry]>?
    private var entries: [Entry] = []

    /// - Parameter directory: keeps the parts across a restart of the probe, which the daemon outlives.
    init(directory: String?) {
        file = directory.map { StoredFile(.redfishParts, path: "\($0)/parts.json") }
        guard let stored = file?.load() else { return }
        if let error = stored.error { StandardError.log("\(error) Renumbered parts may be reported as missing.") }
        entries = stored.value ?? []
    }

    /// The parts under their lasting IDs, followed by the known parts that this walk could not read.
    mutating func measurements(of parts: [StoragePart], in walk: StorageWalk) -> [Measurement] {
        let before: [Entry] = entries
        defer { if entries != before { save() } }
        var taken: Set<String> = Set(entries.map(\.component.id))
        let ids: [String?] = claimIDs(for: parts)
        for index in entries.indices where !Self.isUnread(entries[index], in: walk) { entries[index].isPresent = false }
        let unread: [Measurement] = entries.filter(\.isPresent).map {
            Measurement(component: $0.component, condition: .garbled, message: "The BMC did not return its state.")
        }
        var read: [Measurement] = []
        for (part, known) in zip(parts, ids) {
            var measurement: Measurement = part.measurement
            if let known {
                measurement.component.id = known
            } else {
                while !taken.insert(measurement.component.id).inserted { measurement.component.id += "+" }
            }
            read.append(measurement)
            entries.append(
                Entry(
                    component: measurement.component, address: part.address, durableName: part.durableName,
                    subsystem: part.subsystem))
        }
        entries = entries.suffix(Self.limit)
        return read + unread
    }

    private func save() {
        do {
            try file?.save(entries)
        } catch {
            StandardError.log("\(error) After a restart, renumbered parts may be reported as missing.")
        }
    }

    /// Removes the entries that match: unchanged parts first, then renumbered ones, then replaced ones.
    private mutating func claimIDs(for parts: [StoragePart]) -> [String?] {
        let tests: [(Entry, StoragePart) -> Bool] = [
            { $0.address == $1.address && $0.durableName == $1.durableName },
            { $0.durableName != nil && $0.durableName == $1.durableName }, { $0.address == $1.address },
        ]
        var ids: [String?] = parts.map { _ in nil }
        for matches in tests {
            for (index, part) in parts.enumerated() where ids[index] == nil {
                if let place = entries.firstIndex(where: { $0.component.kind == part.kind && matches($0, part) }) {
                    ids[index] = entries.remove(at: place).component.id
                }
            }
        }
        return ids
    }

    private static func isUnread(_ entry: Entry, in walk: StorageWalk) -> Bool {
        guard let subsystem = walk.subsystems.first(where: { $0.link == entry.subsystem }) else {
            // Its subsystem may be unlisted, or unread under a new URI.
            return !walk.problems.isEmpty
        }
        let kind: ComponentKind = entry.component.kind
        return kind == .storageController ? !subsystem.unread.isEmpty : subsystem.unread.contains(kind)
    }
}
