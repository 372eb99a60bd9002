internal import Cluster
internal import HealthModel

/// Decides when sbd may become a fencing level. On a node where it does not run, it would report a false "off".
struct SBDRollout {
    enum Level: Equatable {
        case disk(path: String, messageWait: Duration)
        case watchdog(timeout: Duration)
    }

    /// Setup sets it where it has seen sbd run: "UUID:PATH" of the disk, or the watchdog's timeout. It is transient, so it goes
    /// when the node leaves the cluster, which is the only way to stop sbd.
    static let attribute: String = "forewarn-sbd"

    /// nil until sbd runs on every node.
    private(set) var level: Level?
    /// The nodes on which sbd has not been seen.
    let awaited: [String]
    /// This node's attribute, if later runs need it.
    private(set) var record: String?

    /// - Parameter running: this node's attribute and level; nil if its sbd does not run as configured.
    init(_ fencing: FencingConfiguration, local: String, running: (proof: String, level: Level)?)
        throws(OperationsError)
    {
        var proofs: [String: String] = [:]
        for node in fencing.cib.onlineMembers {
            proofs[node] = fencing.cib.transientAttributes(of: node)[Self.attribute]
        }
        let recorded: String? = proofs[local]
        proofs[local] = running?.proof
        let isComplete: Bool = fencing.nodes.allSatisfy(fencing.reliesOnSBD)
        awaited = fencing.nodes.filter { proofs[$0] == nil && (!isComplete || $0 == local) }
        guard let running, !isComplete else { return }
        if !awaited.isEmpty, recorded != running.proof { record = running.proof }
        if let other = proofs.sorted(by: <).first(where: { $0.value != running.proof }) {
            throw OperationsError(
                "sbd runs with \(running.proof) on \(local), but with \(other.value) on \(other.key). All nodes need the same disk under the same name, or the same "
                    + "SBD_WATCHDOG_TIMEOUT. Correct that, restart the cluster on that node and run setup there.")
        }
        if awaited.isEmpty { level = running.level }
    }
}

extension FencingConfiguration {
    func reliesOnSBD(_ node: String) -> Bool {
        usableLevels(for: node).joined().contains { $0.isWatchdog || $0.device?.kind == .sbd }
    }
}
