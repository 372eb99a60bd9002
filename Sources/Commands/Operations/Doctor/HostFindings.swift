internal import Cluster
internal import HealthModel

/// The results of the checks that need root on one node.
struct HostFindings {
    let node: String
    var diagnoses: [Check]
    var guests: GuestChecks = GuestChecks()

    var failures: [Check] { diagnoses.filter { $0.status == .fail } }

    /// For doctor, which lists these diagnoses instead of what the node published earlier.
    func replacingPublished(in cib: CIBReading) throws -> CIBReading {
        guard cib.onlineMembers.contains(node) else { return cib }
        let current: XMLTree = try PreviewEdit.setting(GuestChecks.attribute, to: guests.text, on: node, in: cib)
        return try CIBReading(PreviewEdit.removing(HostFault.attribute, from: node, in: current))
    }

    func publish(in cluster: ClusterAccess) async throws {
        let cib: CIBReading = try await cluster.read()
        // The warning tells the other nodes that this one has Forewarn's agent for guests.
        let faults: [HostFault] = (failures + diagnoses.filter { $0.code == .guestAgent }).compactMap {
            HostFault(check: $0.code, subject: $0.subject)
        }
        try await cluster.publish(GuestChecks.attribute, as: guests.text, of: node, in: cib)
        try await cluster.publish(HostFault.attribute, as: HostFault.text(of: faults), of: node, in: cib)
    }
}
