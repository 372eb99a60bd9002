package import HealthModel

extension StatusDocument {
    /// The IDs of the workload that is active on `node`.
    package func workload(on node: String) -> [String] {
        cluster.resources.filter { $0.workload && $0.nodes.contains(node) }.map(\.id)
    }

    /// Where the workload runs, as sentences.
    package var placement: String {
        let places: [[String]: [ResourceDocument]] = Dictionary(
            grouping: cluster.resources.filter { $0.workload && $0.disabled != true }, by: \.nodes)
        return places.map { nodes, resources in
            let ids: [String] = resources.map(\.id).withoutHelpers(cluster.service)
            let names: String =
                ids.prefix(5).joined(separator: ", ") + (ids.count > 5 ? " and \(ids.count - 5) more" : "")
            return nodes.isEmpty
                ? "\(names) \(ids.count == 1 ? "is" : "are") not running."
                : "\(names) \(ids.count == 1 ? "runs" : "run") on \(nodes.joined(separator: " and "))."
        }.sorted().joined(separator: " ")
    }

    /// When the recovery dwell and the rate limits end. Only a repaired node knows the length of its dwell.
    var pacingEnd: String {
        pacingEndsAt.map { "\(CivilDate.text($0 + 59).dropLast(3)) UTC" }
            ?? recovering.map { "\($0.listed) has been healthy for long enough" } ?? "the rate limit ends"
    }

    /// For a node that is a member again, although `forewarn leave` has disabled its cluster services.
    package var unfinishedRejoin: String? {
        guard hasLeft == true, cluster.reachable else { return nil }
        return
            "\(node) has not finished rejoining since forewarn leave, so it may stay out of the cluster after a reboot."
    }

    /// What the last decision would have moved, if it passed every check and only the mode stopped it.
    package var unmadeMoves: String? {
        guard mode != .act, decision.gate.allSatisfy({ $0.verdict == .yes }) else { return nil }
        return decision.gate.first { $0.question == .everythingMoves }.map {
            String($0.evidence.trimmingPrefix("crm_simulate: "))
        }
    }

    /// What brings an absent or drained node back; nil for one that is in service.
    package func step(about node: String) -> NextStep? {
        guard let member: NodeDocument = cluster.nodes.first(where: { $0.name == node }) else { return nil }
        return ClusterReadiness(cluster).membership(of: member, alarms: alarmDetails).flatMap {
            NextSteps(status: self).resolved($0).next
        }
    }

    func serves(_ node: String) -> Bool { cluster.nodes.contains { $0.name == node && $0.online && !$0.standby } }

    /// Why `node` could not be fenced now; nil if it could.
    package func fencingProblem(of node: String) -> String? {
        guard cluster.reachable else { return "the cluster is unreachable" }
        let verdict: FencingVerdict = fencingVerdict(of: node)
        return verdict.state == .verified ? nil : verdict.evidence
    }

    var fencePaths: [FencePath] { fencing.map(\.path) }

    /// The gate's "no" also stands for a failed test on the peer, which this document does not have.
    func fencingVerdict(of node: String) -> FencingVerdict {
        let gate: GateDocument? = check(.fencePathProved, forLeaving: node)
        return FencingVerdict(
            of: node, paths: fencePaths, test: fencingTests?.first { $0.target == node }?.test,
            objection: gate?.verdict == .no ? gate?.evidence : nil)
    }

    func check(_ question: GateQuestion, forLeaving node: String) -> GateDocument? {
        readiness?[node]?.first { $0.question == question }
    }
}
