internal import HealthModel

/// After a cleanup, Pacemaker lists a running guest as stopped until it has probed it again. Its node is not empty meanwhile.
struct UnprobedGuests {
    private var lastHosts: [String: [String]] = [:]

    mutating func restore(in view: inout ClusterView, from cib: CIBReading) {
        var hosts: [String: [String]] = [:]
        for (index, guest) in view.resources.enumerated()
        where guest.agent.hasSuffix(":VirtualDomain") && guest.clone == nil {
            if guest.nodes.isEmpty, view.transition != .idle {
                let unprobed: [String] = lastHosts[guest.id, default: []].filter { node in
                    view.node(named: node)?.online == true
                        && cib.operations(of: guest.id, on: node).allSatisfy { $0["op-status"] == "-1" }
                }
                if !unprobed.isEmpty {
                    (view.resources[index].nodes, view.resources[index].role) = (unprobed, "Started")
                }
            }
            hosts[guest.id] = view.resources[index].nodes
        }
        lastHosts = hosts
    }
}
