internal import Cluster

/// How long a fence device took from its start to the first reading of "off" that was then confirmed. The fencing delays
/// are derived from it: in a split, what matters is when the victim stops, not when its peer is sure of that.
package struct PowerOffTime: Sendable {
    static let attributeName: String = "forewarn-power-off-ms"

    let device: String
    let milliseconds: Int

    /// A meta attribute, so that setting it does not restart the device.
    var attribute: DeviceAttribute {
        DeviceAttribute(device: device, name: Self.attributeName, value: String(milliseconds), isMeta: true)
    }

    /// Stores the time unless a longer one is stored, and returns the longer.
    func record(in cluster: ClusterAccess) async throws -> Int {
        if let stored = try? await Int(cluster.value(of: attribute.parameter)), stored >= milliseconds {
            return stored
        }
        try await attribute.record(in: cluster)
        return milliseconds
    }
}
