internal import HealthModel

/// What Pacemaker's records say about the places of one guest, for a decision on a start that libvirt is about to make.
package struct GuestPlacement {
    private let id: String
    private let guest: Guest?
    private let primitive: Resource?
    private let cib: CIBReading

    package init(of id: String, in cib: CIBReading) {
        (self.id, self.cib) = (id, cib)
        primitive = cib.resources[id]
        guest = GuestReading(cib: cib, resources: []).configured.first { $0.id == id }
    }

    /// It is a single guest of the local QEMU driver. The instances of a clone are meant to run side by side.
    package var isExclusive: Bool {
        guest?.isQEMU == true && primitive?.isInstance != true
    }

    package var isDisabled: Bool {
        primitive?.isDisabled == true
    }

    package func uri(of node: String) -> String { guest?.uri(of: node) ?? "" }

    /// Pacemaker counts it as running there, and is not doing anything to it.
    package func isSettled(on node: String) -> Bool {
        cib.wasLastActive(id, on: node) == true && cib.lastOperation(of: id, on: node)?["op-status"] != "-1"
    }

    /// The other nodes that may run it, also those that have left the cluster. A fencing erases a node's records.
    /// - Parameter isOrdered: Pacemaker starts it, and so has probed or fenced every node that could run it.
    package func rivals(of node: String, isOrdered: Bool) -> [String] {
        nodes.filter { other in
            guard let last: XMLTree = cib.lastOperation(of: id, on: other) else {
                return !isOrdered && cib.memberNames.contains(other)
            }
            // "Not installed" means libvirt under the stock agent. Under Forewarn's, only the agent may be missing.
            return last["rc-code"] != "5" || isOrdered && primitive?.agent.provider == DatabaseKind.guardProvider
        }.filter { $0 != node }
    }

    /// With remote nodes.
    private var nodes: [String] {
        (cib.memberNames + (cib.tree.child("status")?.children ?? []).compactMap { $0["uname"] }).removingDuplicates
    }

    package func isReported(on node: String) -> Bool {
        StrayWatch.reported(in: cib.transientAttributes(of: node))?[id] != nil
    }

    /// Pacemaker has ordered a migration to the node, and has not finished with its source. After a failure, that lasts until
    /// the failure is cleared.
    package func isMigrating(to node: String) -> Bool { migration(to: node) != nil }

    /// The same, while the resource agent runs.
    package func isBeingMigrated(to node: String) -> Bool { migration(to: node)?["op-status"] == "-1" }

    private func migration(to node: String) -> XMLTree? {
        nodes.compactMap { cib.lastOperation(of: id, on: $0) }.first {
            $0["operation"] == "migrate_to" && $0["migrate_target"] ?? node == node
        }
    }

    /// Whether the CIB shows a migration while it runs.
    package var recordsMigrations: Bool {
        PacemakerBoolean.holds(
            OperationSettings("migrate_to", of: primitive, in: cib).value("record-pending") ?? "true")
    }
}
