internal import HealthModel
internal import LinuxAccess
internal import PowerControl

/// A first, read-only login to a BMC over either transport, for `forewarn setup`.
struct BMCContact {
    /// The options to add to the fence device. Never secrets.
    var settings: [String: String]
    var pin: BMCPin
    var power: ChassisPowerState

    /// - Parameters:
    ///   - options: those of fence_forewarn, by their present names.
    ///   - node: the BMC's node, to check the power state against the cluster.
    static func make(options: [String: [UInt8]], node: String? = nil) throws -> BMCContact {
        var device: FenceDevice = try FenceDevice(options: options, action: "monitor")
        var settings: [String: String] = [:]
        try device.trustPresentKey(replaces: false)
        if device.target.redfish == nil {
            let finding: BMCDoctor.Finding = BMCDoctor.examine(device)
            if let found = finding.settings {
                if finding.tries.count > 1 { settings = found.options }
                (device.target.cipherSuite, device.target.workarounds) = (found.cipherSuite, found.workarounds)
            } else if let failure = finding.failure {
                throw failure
            }
        }
        let reading: FenceDevice.Reading = try device.read()
        if let pin = device.pin { try IdentityLock.prove(reading.identity, is: pin, device: device.target.address) }
        guard !reading.identity.isStarting else {
            throw OperationsError("The BMC \(device.target.address) is starting or updating; try again in a minute.")
        }
        try device.refuseReadOnlyAccount()
        if let node { try device.crossCheck(reading.power, of: node) }
        return BMCContact(
            settings: settings.merging(reading.enrolment) { $1 }, pin: reading.identity.pin, power: reading.power)
    }
}
