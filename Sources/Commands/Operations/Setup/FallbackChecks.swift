internal import AgentConfiguration
internal import Cluster
internal import HealthModel

/// The checks of outlets and sbd that one run of setup makes, and its changes to this machine.
struct FallbackChecks {
    private(set) var outlets: [Outlet] = []
    private(set) var rollout: SBDRollout?
    private(set) var notes: [String] = []
    /// A second level waits until every node has a first.
    private(set) var isDeferred: Bool = false
    private var sbd: SBDPreparation?
    private let local: String

    init(_ request: SetupRequest, cib: CIBReading, facts: SetupPlan.Facts) async throws {
        local = facts.local
        guard !request.outlets.outlets.isEmpty || request.pair.sbd != nil else { return }
        let fencing: FencingConfiguration = FencingConfiguration(cib, hasQuorumDevice: facts.usesQuorumDevice)
        try await request.outlets.verify(in: fencing)
        isDeferred = !Self.canFollow(cib, members: facts.members)
        if isDeferred {
            notes.append(
                "The second fencing level follows once every node has a fence device. Give each run the same options.")
        } else {
            outlets = request.outlets.outlets
            notes += try request.outlets.requireOneForEachSupply(
                isUnproven: request.isUnproven, supplies: NodeSupplies(local: local).count)
        }
        guard let choice = request.pair.sbd else { return }
        let preparation: SBDPreparation = try await SBDPreparation(choice, fencing: fencing, facts: facts)
        sbd = preparation
        notes += preparation.notes
        rollout = try SBDRollout(fencing, local: local, running: preparation.running)
    }

    static func canFollow(_ cib: CIBReading, members: [String]) -> Bool {
        members.allSatisfy { if case .create = FenceTask(for: $0, in: cib) { false } else { true } }
    }

    var steps: [String] { (sbd?.steps ?? []) + (rollout?.record == nil ? [] : ["\(local): record that sbd runs"]) }

    /// What the operator does next, if anything.
    var advice: String? {
        if let awaited = rollout?.awaited, !awaited.isEmpty {
            return awaited.contains(local)
                ? "sbd starts only with the cluster, and becomes a fencing level once it runs on every node. On \(local), run forewarn drain, "
                    + "systemctl restart corosync pacemaker, forewarn undrain, and this command again. Restart one node at a time."
                : "run the same command on \(awaited.listed). sbd becomes a fencing level once it runs on every node."
        }
        return outlets.isEmpty
            ? nil
            : "forewarn doctor on every node. Then drain each node in turn, and prove its cables with forewarn test-fence NODE --outlets."
    }

    func apply(cluster: ClusterAccess) async throws {
        try await sbd?.apply()
        if let proof = rollout?.record { try await cluster.setTransient(SBDRollout.attribute, to: proof, of: local) }
    }
}
