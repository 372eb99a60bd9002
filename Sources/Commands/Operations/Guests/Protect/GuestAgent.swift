internal import Cluster
internal import HealthModel

/// `ocf:forewarn:VirtualDomain`, which migrates over a link that works and leaves everything else to the stock agent.
enum GuestAgent {
    static let path: String = "/usr/lib/ocf/resource.d/forewarn/VirtualDomain"

    /// The guests that could migrate over another link under Forewarn's agent.
    static func diagnoses(in cib: CIBReading) -> [Check] {
        ManagedGuest.all(in: cib).filter { cib.resources[$0.id]?.agent.provider == "heartbeat" }.map { guest in
            let name: String = GuestRecord.all(in: cib).first { $0.resource == guest.id }?.name ?? guest.id
            return Check(
                .warn, .guestAgent, guest.id,
                "\(guest.id) runs under the stock resource agent, so it cannot migrate while the link to the other node's name is down.",
                affects: .evacuation, run: ["forewarn protect vm \(name.shellWord)"])
        }
    }

    /// - Parameter undoes: gives the guest back to the stock agent.
    /// - Returns: nil if it has that agent already, or one of a third provider.
    static func plan(for id: String, undoes: Bool, in cib: CIBReading, _ cluster: ClusterAccess) -> GuestPlan? {
        let swap: AgentSwap = AgentSwap(id: id, undoes: undoes, cluster: cluster)
        let other: String = undoes ? DatabaseKind.guardProvider : "heartbeat"
        guard swap.hasBegun(in: cib) || cib.resources[id]?.agent.provider == other else { return nil }
        var plan: GuestPlan = GuestPlan()
        plan.add([
            "\(id): run under ocf:\(swap.provider):VirtualDomain. It keeps running, and the cluster is in maintenance mode for a few seconds"
        ]) {
            if !swap.hasBegun(in: cib) { try await swap.requireReady() }
            try await swap.apply()
        }
        return plan
    }
}
