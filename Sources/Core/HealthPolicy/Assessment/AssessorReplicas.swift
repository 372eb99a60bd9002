internal import HealthModel

extension Assessor {
    /// What the senses say of replicated devices, in order of name; nothing of those that are gone. Those of a sense that fell
    /// silent are still there, in their last role, and whether they are in sync is not known.
    func replicas(fresh: Set<String>, at now: MonotonicInstant) -> [ReplicaState] {
        var found: [ReplicaState] = []
        for (probe, sense) in measured where !ExtensionLimit.isExtension(probe) {
            // By index: a record is large, and hardly any is a replica.
            for index in sense.records.indices
            where sense.records[index].component.kind == .replica
                && sense.records[index].missed < configuration.confirmReadings
            {
                var replica = sense.records[index].replica(isFresh: fresh.contains(probe))
                if replica.isPrimary == nil { replica.isPrimary = knownReplicas[replica.name]?.isPrimary }
                found.append(replica)
            }
        }
        for (name, known) in knownReplicas where !found.contains(where: { $0.name == name }) {
            found.append(
                ReplicaState(
                    name: name, sync: .unknown,
                    evidence:
                        "\(name) was there, and the \(known.probe) probe does not tell of it now; see to that probe",
                    observedAt: now, isPrimary: known.isPrimary))
        }
        return found.sorted { ($0.name, $0.evidence) < ($1.name, $1.evidence) }
    }

    mutating func sawReplica(_ record: MeasurementRecord, of probe: String) {
        guard !ExtensionLimit.isExtension(probe) else { return }
        let name = record.component.id
        let isPrimary = record.readAt == nil ? knownReplicas[name]?.isPrimary : record.isSaid(.replicaPrimary)
        knownReplicas[name] = AssessorMemory.Replica(probe: probe, isPrimary: isPrimary)
    }

    /// After a sweep. One that could not ask for the devices has no names for them, and does not say that any is gone.
    mutating func forgetReplicas(goneFrom sense: MeasuredSense, of probe: String) {
        for (name, known) in knownReplicas where known.probe == probe {
            guard sense.replica(named: name)?.missed ?? .max >= configuration.confirmReadings,
                !sense.records.contains(where: { $0.component.kind == .replica && $0.readAt == nil && $0.missed == 0 })
            else { continue }
            knownReplicas[name] = nil
        }
    }
}

extension MeasuredSense {
    func replica(named name: String) -> MeasurementRecord? {
        record(of: ComponentKey(Component(kind: .replica, id: name, name: name)))
    }
}

extension Assessor {
    private struct Carrier {
        var record: MeasurementRecord
        var isFresh: Bool
        /// One of several below a bond.
        var isLeg: Bool
        var trouble: String?
    }

    /// The links that carry replication by the configuration, in order of name. A name fails if one of its links does that
    /// has no bond above it, or if all legs of its bond do.
    func replicationLinks(fresh: Set<String>, _ findings: [Finding]) -> [ReplicationLink] {
        let isNamed = configuration.replicationLinks?.isEmpty == false
        guard isNamed || measured.values.contains(where: \.carriesReplication) else { return [] }
        var failing: [ComponentKey: String] = [:]
        for finding in findings where finding.confidence == .confirmed && finding.severity >= .failing {
            failing[ComponentKey(finding.component)] = finding.id
        }
        var carriers: [String: [Carrier]] = Dictionary(
            (configuration.replicationLinks ?? []).map { ($0, []) }, uniquingKeysWith: { first, _ in first })
        for (probe, sense) in measured where !ExtensionLimit.isExtension(probe) {
            for (key, known) in sense.uses {
                guard let record = sense.record(of: key) else { continue }
                let isLeg = known.use.carries.contains { $0.kind == .bond && $0.redundancy != nil }
                let trouble = failing[key] ?? (record.isDown || record.isShut ? "it is down" : nil)
                let isFresh = fresh.contains(probe) && record.condition != .garbled && record.condition != .refused
                for carried in known.use.carries where carried.kind == .replication {
                    carriers[carried.name, default: []].append(
                        Carrier(record: record, isFresh: isFresh, isLeg: isLeg, trouble: trouble))
                }
            }
        }
        return carriers.sorted { $0.key < $1.key }
            .map { name, carriers in
                let carriers = carriers.sorted { $0.record.component.id < $1.record.component.id }
                guard let observedAt = carriers.map(\.record.seenAt).min() else {
                    return ReplicationLink(
                        name: name, condition: .unknown, evidence: "which link that is has not been told",
                        observedAt: nil)
                }
                let (condition, evidence) = state(of: carriers)
                return ReplicationLink(name: name, condition: condition, evidence: evidence, observedAt: observedAt)
            }
    }

    private func state(of carriers: [Carrier]) -> (ReplicationLink.Condition, String) {
        func words(_ carriers: [Carrier]) -> String {
            carriers.map { "\($0.record.component.name)\($0.trouble.map { ": \($0)" } ?? "")" }.joined(separator: ", ")
        }
        let legs = carriers.filter(\.isLeg)
        let broken = carriers.filter { !$0.isLeg && $0.trouble != nil }
        if !broken.isEmpty { return (.fails, words(broken)) }
        if !legs.isEmpty, legs.allSatisfy({ $0.trouble != nil }) { return (.fails, words(legs)) }
        let silent = carriers.filter { !$0.isFresh }
        guard silent.isEmpty else { return (.unknown, "nothing fresh is known of \(words(silent))") }
        return (.works, "\(words(carriers)) works")
    }
}

extension MeasurementRecord {
    fileprivate func replica(isFresh: Bool) -> ReplicaState {
        // The kernel has replicated devices, and nobody may ask for them: they have no names then.
        guard let readAt, isFresh else {
            return ReplicaState(
                name: component.id, sync: .unknown, evidence: "\(component.name) could not be read", observedAt: seenAt)
        }
        let words = replicaWords.isEmpty ? "nothing said" : replicaWords.joined(separator: ", ")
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

    fileprivate func isSaid(_ state: StateName) -> Bool { replicaWords.contains(state.rawValue) }
}
