/// What the actuator reads for the repairs after an incident, beyond the rest of the view.
package struct RepairFacts: Codable, Equatable, Sendable {
    /// One of root's services, which the actuator can only start.
    package enum Service: String, Codable, Sendable {
        case idle, requested, running
    }

    package var rejoin: Service = .idle
    /// It reads a fenced node's event log, and restarts that node.
    package var examination: Service = .idle
    /// The databases whose copy on this node needs a rejoin that may start by itself.
    package var needs: [String] = []
    /// Every copy on this node is the primary, or follows it.
    package var areCopiesRepaired: Bool = true
    /// By `forewarn recover`.
    package var isRejoinRequested: Bool = false
    /// The fenced nodes whose crash report this node has published.
    package var reported: [String] = []
    /// By node, when `restart_after_crash` last powered it on, in seconds since 1970.
    package var restartedAt: [String: Int64] = [:]
    /// The nodes that hold writes which Redis would overwrite when it starts there.
    package var overwritten: [String] = []

    package init() {}
}

/// A step on the way back after an incident. The services that it starts check the cluster again themselves.
package enum Repair: Codable, Equatable, Sendable {
    /// Publishes the record, and starts the rejoin of this node's database copies.
    case rejoin(RejoinRecord)
    /// Publishes the record, or deletes it, and takes back a request that the service has not seen.
    case recordRejoin(RejoinRecord?)
    /// Has the event log of a fenced node read.
    case examine(node: String, CrashReport)
    /// Has a crashed node powered on.
    case restart(node: String, CrashReport)
    /// Ends the examination without a restart.
    case recordCrash(node: String, CrashReport)

    /// The stable word for the journal.
    package var word: String {
        switch self {
        case .rejoin: "rejoin"
        case .recordRejoin: "record-rejoin"
        case .examine: "examine-crash"
        case .restart: "restart-node"
        case .recordCrash: "record-crash"
        }
    }

    /// The other node that it is about.
    package var node: String? {
        switch self {
        case .rejoin, .recordRejoin: nil
        case .examine(let node, _), .restart(let node, _), .recordCrash(let node, _): node
        }
    }
}
