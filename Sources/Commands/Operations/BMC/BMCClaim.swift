internal import Cluster
internal import PowerControl

/// A reason to take a BMC for that of another node than the one that somebody names: fencing would cut the wrong power.
struct BMCClaim {
    /// Whose it is.
    let node: String
    /// A whole sentence.
    let reason: String

    /// The first claim that another node's fence device has on a BMC.
    ///
    /// - Parameters:
    ///   - node: the one for which the BMC is asked.
    ///   - pin: who answered.
    static func find(
        besides node: String, among devices: [ConfiguredDevice], address: BMCAddress, pin: BMCPin
    ) -> BMCClaim? {
        for device in devices {
            for other in device.targets where other.lowercased() != node.lowercased() {
                if device.address(for: other)?.isSame(as: address) == true {
                    return BMCClaim(
                        node: other, reason: "The fence device \(device.id) of \(other) has the same address.")
                }
                // Two boards of one model without numbers are not one.
                if let guid = pin.systemGUID, device.pin?.systemGUID == guid {
                    return BMCClaim(
                        node: other,
                        reason:
                            "It is enrolled for \(other), with the fence device \(device.id); if the maker gave two boards"
                            + " one GUID, give both devices bmc_identity=\(pin): the cluster fences with that, and"
                            + " this command, which cannot tell them apart, still refuses.")
                }
            }
        }
        return nil
    }

    /// The fence devices of other nodes whose BMC may be this one: they name a host that cannot be looked up here.
    static func untold(
        besides node: String, among devices: [ConfiguredDevice], address: BMCAddress
    ) -> [String] {
        devices.filter { device in
            device.targets.contains { other in
                guard other.lowercased() != node.lowercased(), let theirs = device.address(for: other) else {
                    return false
                }
                return theirs.isSame(as: address) == nil
            }
        }.map(\.id)
    }
}
