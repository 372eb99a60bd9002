internal import HealthModel

/// Resources that would start too early in a failover: before their storage is ready, or before the old node is fenced.
struct OrderingFaults {
    let cib: CIBReading
    private var graph: ResourceGraph { cib.graph }

    var all: [Check] {
        let primitives: [Resource] = cib.primitives.filter { !$0.agent.isFenceDevice }
        let storage: StorageUse = StorageUse(cib: cib)
        var advised: Set<[ShellCommand]> = []
        return primitives.flatMap { primitive -> [Check] in
            let id: String = primitive.id
            let found: [Check] =
                storage.gaps(of: primitive).map { check(of: id, $0) }
                + [earlyStart(of: primitive)].compactMap { $0 }
            // One constraint on a group repairs all its members.
            return primitive.isDisabled
                ? [] : found.filter { $0.remedy.commands.isEmpty || advised.insert($0.remedy.commands).inserted }
        }
    }

    private func check(of id: String, _ gap: StorageUse.Gap) -> Check {
        let (provider, isDRBD, isOrdered): (String, Bool, Bool) = (gap.provider, gap.isDRBD, !gap.lacksOrder)
        let (first, then): (String, String) = (cib.resources.outermost(provider), cib.resources.outermost(id))
        var constraints: [XMLTree] = []
        if !isOrdered, first != then {
            constraints.append(
                XMLTree(
                    "rsc_order",
                    [
                        "id": "\(then)-after-\(first)", "first": first, "first-action": isDRBD ? "promote" : "start",
                        "then": then, "then-action": "start",
                    ]))
        }
        if gap.lacksColocation {
            // Every schema accepts this name of the role, or converts it.
            let role: String = cib.tree["validate-with"]?.hasPrefix("pacemaker-4") == true ? "Promoted" : "Master"
            constraints.append(
                XMLTree(
                    "rsc_colocation",
                    [
                        "id": "\(then)-on-\(first)", "score": "INFINITY", "rsc": then, "with-rsc": first,
                        "with-rsc-role": role,
                    ]))
        }
        let event: String = isDRBD ? "the promotion of \(first)" : "the activation of \(provider)"
        return Check(
            .ordering, subject: id, affects: .both, "\(id) may fail to start after a failover",
            detail: isOrdered
                ? "no colocation keeps it with the promoted \(first)" : "no order makes it wait for \(event)",
            remedy: constraints.isEmpty ? "Put it after \(provider) in \(first)." : .doctor,
            commands: constraints.map { "cibadmin --create --scope constraints --xml-text \($0.serialised.shellWord)" })
    }

    private func skipsFencing(_ primitive: Resource) -> String? {
        primitive.meta["requires"].flatMap {
            ["quorum", "nothing"].contains($0.lowercased()) ? $0 : nil
        }
    }

    private func earlyStart(of primitive: Resource) -> Check? {
        guard let requires = skipsFencing(primitive), !["remote", "controld"].contains(primitive.type) else {
            return nil
        }
        let id: String = primitive.id
        let isReplicated: Bool = ReplicationReading.resources(in: cib).contains { $0.primitive == id }
        guard isReplicated || !primitive.isInstance else { return nil }
        // What it is ordered after waits for the fencing, unless that already runs on the survivor.
        let waits: Bool = graph.waits(of: id).contains { earlier in
            guard earlier.isMandatory, let other: Resource = cib.resources[earlier.id] else { return false }
            return (earlier.isPromotion || !other.isInstance) && !other.agent.isFenceDevice
                && skipsFencing(other) == nil
                && graph.colocated(with: id).contains(earlier.id)
        }
        guard !waits else { return nil }
        let holdsData: Bool = isReplicated || primitive.opensDevice
        let wanted: String =
            ConfiguredDevice.devices(in: cib.tree).contains(where: \.needsUnfencing) ? "unfencing" : "fencing"
        return Check(
            .requires, subject: id, holdsData ? .failed : .degraded, affects: .crashRecovery,
            "\(id) could run on two nodes at once",
            detail: "with requires=\(requires) it starts before a lost node is fenced"
                + (holdsData ? ", which can corrupt its data" : ""),
            remedy: .doctor, commands: [ClusterSetting(.meta(of: id), "requires", wanted).command])
    }
}
