internal import Cluster
internal import HealthModel

/// Puts a running resource under Forewarn's resource agent, or back under the stock agent, without restarting it.
///
/// Pacemaker restarts a resource whose agent has changed, unless it has probed it anew. So the cluster is in maintenance
/// mode until it has, and a run that was interrupted goes on from there.
struct AgentSwap {
    /// A cluster option that names the resource while a swap holds maintenance mode.
    private static let marker: String = "forewarn-protect-database"

    let id: String
    let undoes: Bool
    let cluster: ClusterAccess

    var provider: String { Self.provider(isStock: undoes) }
    private static func provider(isStock: Bool) -> String { isStock ? "heartbeat" : DatabaseKind.guardProvider }

    func hasBegun(in cib: CIBReading) -> Bool { cib.options[Self.marker] == id }

    static func lacksAgent(_ node: String) -> String {
        "\(node) has not reported that it has the agent. Bring it online, upgrade Forewarn there, and run forewarn check-host on it."
    }

    func requireReady() async throws {
        guard try await cluster.waitUntilIdle(seconds: 60) else {
            throw OperationsError("Pacemaker still has pending actions. See crm_mon -1rf, and try again.")
        }
        let cib: CIBReading = try await cluster.read()
        guard !PacemakerBoolean.holds(cib.options["maintenance-mode"]) else {
            throw OperationsError(
                cib.options[Self.marker].map {
                    "The cluster is in maintenance mode, because forewarn protect was interrupted for \($0). Run that command again first."
                } ?? "The cluster is in maintenance mode. End that first.")
        }
        if !undoes, let node: String = HostFault.nodesWithoutAgent(for: id, in: cib).first {
            throw OperationsError(Self.lacksAgent(node))
        }
    }

    /// Both closures run in maintenance mode, `finish` only if the agent was changed.
    func apply(prepare: () async throws -> Void = {}, finish: () async throws -> Void = {}) async throws {
        let isChanged: Bool
        do {
            try await cluster.setOption(Self.marker, to: id)
            try await cluster.setOption("maintenance-mode", to: "true")
            _ = try await cluster.waitUntilIdle(seconds: 60)
            try await prepare()
            isChanged = try await change(to: provider)
            if !isChanged, try await !change(to: Self.provider(isStock: !undoes)) {
                throw OperationsError(
                    "Neither agent could probe \(id) on every node, so the cluster stays in maintenance mode. Repair what crm_mon -1rf shows, and run this command again. "
                        + "To leave that to Pacemaker instead, run crm_attribute --name maintenance-mode --delete."
                )
            }
            if isChanged { try await finish() }
            try await cluster.setOption("maintenance-mode", to: nil)
            try await cluster.setOption(Self.marker, to: nil)
        } catch let error as ClusterError {
            throw OperationsError("\(error) The cluster may be in maintenance mode. Run this command again.")
        }
        guard isChanged else {
            throw OperationsError(
                "The agent of the provider \(provider) could not probe \(id) on every node, so \(id) keeps its agent. See Pacemaker's log."
            )
        }
    }

    /// - Returns: whether that agent has found the resource on every node.
    private func change(to provider: String) async throws -> Bool {
        let before: [String: XMLTree] = try await onlineHistories()
        try await cluster.edit("resources") { resources, _ in set(provider, in: &resources) }
        try await cluster.refresh(id)
        // Pacemaker knows on which nodes it probes.
        guard try await cluster.waitUntilIdle(seconds: 180) else { return false }
        let histories: [String: XMLTree] = try await onlineHistories()
        return !histories.isEmpty
            && histories.allSatisfy { node, history in
                // Pacemaker takes "not installed" for stopped, and would start a second instance elsewhere.
                let wasAbsent: Bool = before[node].map { Self.results(of: $0).contains("5") } ?? true
                // Running, stopped or promoted.
                return history["provider"] == provider
                    && Self.results(of: history).isSubset(of: ["0", "7", "8"] + (wasAbsent ? ["5"] : []))
            }
    }

    private static func results(of history: XMLTree) -> Set<String> {
        Set(history.children("lrm_rsc_op").map { $0["rc-code"] ?? "" })
    }

    private func set(_ provider: String, in tree: inout XMLTree) {
        if tree.name == "primitive", tree["id"] == id { tree["provider"] = provider }
        for index in tree.children.indices { set(provider, in: &tree.children[index]) }
    }

    /// By node.
    private func onlineHistories() async throws -> [String: XMLTree] {
        let cib: CIBReading = try await cluster.read()
        return (cib.tree.child("status")?.children("node_state") ?? []).reduce(into: [:]) { histories, state in
            guard let node: String = state["uname"], cib.onlineMembers.contains(node) else { return }
            histories[node] = state.descendants("lrm_resource").first { $0["id"] == id }
        }
    }
}
