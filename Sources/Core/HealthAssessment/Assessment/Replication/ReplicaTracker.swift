internal import HealthModel

/// Remembers replicated devices and their roles across restarts: a silent probe does not mean that they are gone.
struct ReplicaTracker: Sendable {
    private var known: [String: AssessorMemory.Replica]

    init(_ memory: AssessorMemory) { known = memory.replicas ?? [:] }

    func save(to memory: inout AssessorMemory) { if !known.isEmpty { memory.replicas = known } }

    /// Call after `measurements` has received the pass.
    mutating func received(
        _ pass: ProbePass, _ measurements: MeasurementTracker, _ configuration: AssessorConfiguration
    ) {
        guard !pass.isFromExtension else { return }
        let present = Self.replicas(in: measurements[pass.probe], configuration)
        for record in present where record.missed == 0 && record.seenAt == pass.instant {
            let name = record.component.id
            let isPrimary = record.readAt == nil ? known[name]?.isPrimary : record.isSaid(.replicaPrimary)
            known[name] = AssessorMemory.Replica(probe: pass.probe, isPrimary: isPrimary)
        }
        // A sweep that could not query the devices does not know their names.
        guard pass.isInventory, !present.contains(where: { $0.readAt == nil && $0.missed == 0 }) else { return }
        known = known.filter { name, replica in
            replica.probe != pass.probe || present.contains { $0.component.id == name }
        }
    }

    /// Sorted by name. The devices of a silent probe keep their last role, and their synchronisation is unknown.
    func states(_ measurements: MeasurementTracker, _ freshness: ProbeFreshness, _ configuration: AssessorConfiguration)
        -> [ReplicaState]
    {
        var found: [ReplicaState] = []
        for (probe, sense) in measurements.byProbe where !ExtensionLimit.isExtension(probe) {
            for record in Self.replicas(in: sense, configuration) {
                var replica = record.replica(isFresh: freshness.isFresh(probe))
                if replica.isPrimary == nil { replica.isPrimary = known[replica.name]?.isPrimary }
                found.append(replica)
            }
        }
        for (name, replica) in known where !found.contains(where: { $0.name == name }) {
            let evidence =
                "\(name) is no longer reported; check the \(replica.probe) probe"
            found.append(
                ReplicaState(
                    name: name, sync: .unknown, evidence: evidence, observedAt: freshness.now,
                    isPrimary: replica.isPrimary))
        }
        return found.sorted { ($0.name, $0.evidence) < ($1.name, $1.evidence) }
    }

    /// By index, because records are large and few are replicas.
    private static func replicas(in sense: MeasuredSense, _ configuration: AssessorConfiguration) -> [MeasurementRecord]
    {
        sense.records.indices.filter { sense.records[$0].component.kind == .replica }.map { sense.records[$0] }
            .filter { $0.missed < configuration.confirmReadings }
    }
}

extension MeasurementRecord {
    fileprivate func replica(isFresh: Bool) -> ReplicaState {
        // Devices that cannot be queried have a placeholder record.
        guard let readAt, isFresh else {
            return ReplicaState(
                name: component.id, sync: .unknown, evidence: "\(component.name) could not be read", observedAt: seenAt)
        }
        let words = replicaWords.isEmpty ? "no state reported" : replicaWords.joined(separator: ", ")
        let isContradictory =
            isSaid(.replicaInSync)
            && [.replicaOutOfSync, .replicaDisconnected, .resyncSource, .resyncTarget].contains(where: isSaid)
            || isSaid(.replicaPeerCurrent) && [.replicaDisconnected, .resyncSource].contains(where: isSaid)
        let sync: ReplicaState.Sync =
            missed > 0 || condition != .answered || isContradictory
            ? .unknown
            : isSaid(.replicaInSync) ? .inSync : .outOfSync
        return ReplicaState(
            name: component.id, sync: sync, evidence: "\(component.name): \(words)", observedAt: readAt,
            isPrimary: isSaid(.replicaPrimary), isPeerCurrent: sync != .unknown && isSaid(.replicaPeerCurrent),
            isSource: isSaid(.resyncSource) ? true : isSaid(.resyncTarget) ? false : nil)
    }

    fileprivate func isSaid(_ state: StateName) -> Bool { states.contains(state) }
}
