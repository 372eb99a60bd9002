internal import Cluster
internal import FoundationEssentials
internal import HealthModel
internal import LinuxAccess
internal import PowerControl

/// What setup found on one node. It waits in the CIB for the runs on the other nodes, and holds no secret.
///
/// Only a node's peer can show that it reaches the node's BMC, and only the node knows the UUID that this BMC must have.
struct NodeReport: Codable, Equatable {
    struct Device: Codable, Equatable {
        /// `FenceTask.basis` at the time of the check.
        let basis: String
        /// The options to set on the fence device, with the identity of the BMC that answered.
        let settings: [String: String]

        private var pin: BMCPin? { settings["bmc_identity"].flatMap { BMCPin($0) } }

        func belongs(to uuid: String?) -> Bool {
            guard let guid = pin?.systemGUID, let machine = uuid.flatMap({ SystemUUID($0) }) else { return false }
            return machine.order(in: guid) != nil
        }

        /// With the server for which the identity holds.
        func settings(for uuid: String?) -> [String: String] {
            pin == nil ? settings : settings.merging(uuid.map { ["system_uuid": $0] } ?? [:]) { $1 }
        }

        func requireOwnership(by node: String, uuid: String?, checkedOn other: String) throws(OperationsError) {
            guard !belongs(to: uuid) else { return }
            let cause: String =
                pin?.systemGUID == nil || uuid.flatMap({ SystemUUID($0) }) == nil
                ? "cannot be compared with that server, because one of the two has no UUID."
                : "does not have that server's UUID, so it may control another server. If its address is wrong, run setup on "
                    + "\(other) with the right one."
            throw OperationsError(
                "The BMC given for \(node) \(cause) If its identify light shows that it is the right BMC, add --unproven."
            )
        }
    }

    /// The node's DMI system UUID.
    let uuid: String?
    /// The device with which this node would fence its peer; nil if that needs no change.
    var peerDevice: Device?
    /// In a larger cluster: the same for each peer, by its name.
    var devices: [String: Device]?

    static func noteName(of node: String) -> String { "forewarn-checked-\(node)" }

    static func authors(in cib: CIBReading) -> [String] {
        let prefix: String = noteName(of: "")
        return cib.options.keys.filter { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) }
    }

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
