internal import Cluster
internal import HealthModel
internal import LinuxAccess
internal import PowerControl

/// Keeps the identity in a node's fence device with the server that it was enrolled for, which is the device's
/// `system_uuid`. Without that, a server that was replaced under the same name would be fenced through the old one's BMC.
struct DeviceBinding {
    let node: String
    let machine: SystemUUID

    /// Without its identity, a device accepts only a BMC that has this server's UUID.
    func corrections(in cib: CIBReading) -> [(device: String, dropsIdentity: Bool)] {
        ConfiguredDevice.devices(in: cib.tree).compactMap { device in
            let recorded: SystemUUID? = device.text("system_uuid").flatMap { SystemUUID($0) }
            guard device.type == "fence_forewarn", device.targets.count == 1, device.names(node), recorded != machine,
                recorded != nil || device.pin != nil
            else { return nil }
            let isOwn: Bool = device.pin?.systemGUID.flatMap(machine.order) != nil
            return (device.id, recorded != nil && device.pin != nil && !isOwn)
        }
    }

    func apply(in cluster: ClusterAccess, say: (String) -> Void) async throws {
        for (device, dropsIdentity) in corrections(in: try await cluster.read()) {
            // In this order, an interruption leaves a device that still names the other server.
            if dropsIdentity {
                try await cluster.delete(ResourceParameter("bmc_identity", of: device))
                say(
                    "\(device) was enrolled for another server, and no longer accepts that one's BMC. Run forewarn setup on \(node)."
                )
            }
            try await cluster.set(ResourceParameter("system_uuid", of: device), to: machine.description)
        }
    }
}
