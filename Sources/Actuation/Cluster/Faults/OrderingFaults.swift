internal import HealthModel

/// Resources that would start too early in a failover: before their storage is ready, or before the old node is fenced.
struct OrderingFaults {
    let cib: CIBReading
    let graph: ResourceGraph

    var all: [ReadinessCheck] {
        let primitives: [XMLTree] = cib.primitives.filter { $0["class"] != "stonith" }
        let storage: StorageUse = StorageUse(cib: cib, graph: graph)
        var advised: Set<[String]> = []
        return primitives.flatMap { primitive -> [ReadinessCheck] in
            guard let id = primitive["id"] else { return [] }
            let found: [ReadinessCheck] =
                storage.gaps(of: primitive).map { check(of: id, $0) }
                + [earlyStart(of: id, primitive, among: primitives)].compactMap { $0 }
            let isDisabled: Bool =
                !found.isEmpty && graph.meta("target-role", of: primitive, in: cib)?.lowercased() == "stopped"
            // One constraint on a group repairs all its members.
            return isDisabled ? [] : found.filter { $0.commands.isEmpty || advised.insert($0.commands).inserted }
        }
    }

    private static func type(_ primitive: XMLTree) -> String { primitive["type"]?.lowercased() ?? "" }

    private func check(of id: String, _ gap: StorageUse.Gap) -> ReadinessCheck {
        let (provider, isDRBD, isOrdered): (String, Bool, Bool) = (gap.provider, gap.isDRBD, !gap.lacksOrder)
        let (first, then): (String, String) = (graph.outermost(provider), graph.outermost(id))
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
        return ReadinessCheck(
            .ordering, subject: id, affects: .both, "\(id) may fail to start after a failover",
            detail: isOrdered
                ? "no colocation keeps it with the promoted \(first)" : "no order makes it wait for \(event)",
            remedy: constraints.isEmpty ? "Put it after \(provider) in \(first)." : ReadinessCheck.seeDoctor,
            commands: constraints.map { "cibadmin --create --scope constraints --xml-text \($0.serialised.shellWord)" })
    }

    private func skipsFencing(_ primitive: XMLTree) -> String? {
        graph.meta("requires", of: primitive, in: cib).flatMap {
            ["quorum", "nothing"].contains($0.lowercased()) ? $0 : nil
        }
    }

    private func earlyStart(of id: String, _ primitive: XMLTree, among primitives: [XMLTree]) -> ReadinessCheck? {
        guard let requires = skipsFencing(primitive), !["remote", "controld"].contains(Self.type(primitive)) else {
            return nil
        }
        func isCloned(_ id: String) -> Bool { graph.ancestors[id]?.contains { $0.name != "group" } == true }
        let isReplicated: Bool = ReplicationReading.resources(in: cib).contains { $0.primitive == id }
        guard isReplicated || !isCloned(id) else { return nil }
        // What it is ordered after waits for the fencing, unless that already runs on the survivor.
        let waits: Bool = graph.waits(of: id).contains { earlier in
            earlier.isMandatory && (earlier.isPromotion || !isCloned(earlier.id))
                && primitives.contains { $0["id"] == earlier.id && skipsFencing($0) == nil }
                && graph.colocated(with: id).contains(earlier.id)
        }
        guard !waits else { return nil }
        let holdsData: Bool = isReplicated || StorageUse.opensDevice(primitive)
        let wanted: String =
            ConfiguredDevice.devices(in: cib.tree).contains(where: \.needsUnfencing) ? "unfencing" : "fencing"
        return ReadinessCheck(
            .requires, subject: id, holdsData ? .failed : .degraded, affects: .crashRecovery,
            "\(id) could run on two nodes at once",
            detail: "with requires=\(requires) it starts before a lost node is fenced"
                + (holdsData ? ", which can corrupt its data" : ""),
            remedy: ReadinessCheck.seeDoctor, commands: [ClusterSetting(.meta(of: id), "requires", wanted).command])
    }
}
