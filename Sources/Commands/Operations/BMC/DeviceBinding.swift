internal import Cluster
internal import HealthModel
internal import LinuxAccess
internal import PowerControl

/// Keeps the identity in a node's fence device with the server that it was enrolled for, which is the device's
/// `system_uuid`. Without that, a server that was replaced under the same name would be fenced through the old one's BMC.
struct DeviceBinding {
    let node: String
    let machine: SystemUUID

    private enum State {
        case bound
        /// The identity holds for this server, or there is none, but the device does not say so yet.
        case unrecorded
        case ofAnotherServer
        /// Its BMC has another UUID, and nothing says for which server it was enrolled.
        case unconfirmed
    }

    private func states(in cib: CIBReading) -> [(device: String, state: State)] {
        ConfiguredDevice.devices(in: cib.tree).compactMap { device in
            let recorded: SystemUUID? = device.text("system_uuid").flatMap { SystemUUID($0) }
            guard device.type == "fence_forewarn", device.targets.count == 1, device.names(node),
                recorded != nil || device.pin != nil
            else { return nil }
            guard recorded != machine else { return (device.id, .bound) }
            guard let pin: BMCPin = device.pin, pin.systemGUID.flatMap(machine.order) == nil else {
                return (device.id, .unrecorded)
            }
            return (device.id, recorded != nil ? .ofAnotherServer : pin.systemGUID == nil ? .unrecorded : .unconfirmed)
        }
    }

    func diagnoses(in cib: CIBReading) -> [Check] {
        states(in: cib).filter { [.unconfirmed, .ofAnotherServer].contains($0.state) }.map {
            Check(
                .fail, .enrolment, $0.device,
                "The BMC that is enrolled in \($0.device) does not have the UUID of \(node), so fencing could power off another server. "
                    + "Check the BMC's address, and its identify light.", affects: .crashRecovery,
                run: [
                    ShellCommand(
                        "forewarn bmc enrol \(node.shellWord) --replace --unproven", on: node,
                        note: "if it is the right BMC")
                ])
        }
    }

    /// Without its identity, a device accepts only a BMC that has this server's UUID.
    func apply(in cluster: ClusterAccess, say: (String) -> Void) async throws {
        for (device, state) in states(in: try await cluster.read())
        where [.unrecorded, .ofAnotherServer].contains(state) {
            // In this order, an interruption leaves a device that still names the other server.
            if state == .ofAnotherServer {
                try await cluster.delete(ResourceParameter("bmc_identity", of: device))
                say(
                    "\(device) was enrolled for another server, and no longer accepts that one's BMC. Run forewarn setup on \(node)."
                )
            }
            try await cluster.set(ResourceParameter("system_uuid", of: device), to: machine.description)
        }
    }
}
