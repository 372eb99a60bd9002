internal import Cluster

/// The options that tie a fence device to one BMC.
struct Enrolment: Sendable {
    let device: String
    let options: [String: String]
    /// The BMC's GUID was compared with the machine's UUID, which rules out a mistyped address.
    var isCompared: Bool = false
    var replacesBMC: Bool = false

    /// A power-off time does not carry over to another BMC or transport.
    var outdated: DeviceAttribute? { replacesBMC ? PowerOffTime(device: device, milliseconds: 0).attribute : nil }

    /// The TLS key comes last, so that a device never works with only part of its identity.
    var attributes: [DeviceAttribute] {
        options.sorted { $0.key < $1.key }.map { DeviceAttribute(device: device, name: $0.key, value: $0.value) }
    }

    /// As `name=value` words for a shell.
    var assignments: String {
        attributes.map { DeviceAttribute.quoted("\($0.name)=\($0.value)") }.joined(separator: " ")
    }

    func record(in cluster: ClusterAccess) async throws {
        try await outdated?.delete(in: cluster)
        for attribute in attributes { try await attribute.record(in: cluster) }
    }
}
