internal import Cluster
internal import FoundationEssentials

/// What setup found on one node. It waits in the CIB for the run on the other node, and holds no secret.
///
/// Only a node's peer can show that it reaches the node's BMC, and only the node knows the UUID that this BMC must have.
struct NodeReport: Codable, Equatable {
    struct Device: Codable, Equatable {
        /// `FenceTask.basis` at the time of the check.
        let basis: String
        /// The options to set on the fence device, with the identity of the BMC that answered.
        let settings: [String: String]
    }

    /// The node's DMI system UUID.
    let uuid: String?
    /// The device with which this node would fence its peer; nil if that needs no change.
    let peerDevice: Device?

    static func noteName(of node: String) -> String { "forewarn-checked-\(node)" }

    static func read(of node: String, in cib: CIBReading) -> NodeReport? {
        cib.options[noteName(of: node)].flatMap { Data(base64Encoded: $0) }
            .flatMap { try? JSONDecoder().decode(NodeReport.self, from: $0) }
    }

    func note() throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return try encoder.encode(self).base64EncodedString()
    }
}
