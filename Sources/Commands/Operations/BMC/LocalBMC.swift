internal import AgentConfiguration
internal import Glibc
internal import LinuxAccess
internal import PowerControl

/// This server's BMC, reached as the BMC probe is configured to.
struct LocalBMC {
    var configurationPath: String = Configuration.defaultPath
    /// Over LAN, instead of the probe's account.
    var account: (username: String, passwordFile: String)?

    func open(asAdministrator: Bool = false) throws -> IPMIChannel {
        guard configurationPath != Configuration.defaultPath || FileName.exists(configurationPath) else {
            return try IPMIChannel(devicePath: "/dev/ipmi0")
        }
        let settings: Configuration.BMC = try Configuration.load(path: configurationPath).bmc
        switch settings.connection {
        case .openipmi(let device): return try IPMIChannel(devicePath: device)
        case .lan(let lan):
            var target: BMCTarget = BMCTarget(
                host: lan.address, username: account?.username ?? lan.username ?? "",
                password: try (account?.passwordFile ?? lan.passwordFile).map(Self.secret) ?? Secret(bytes: []))
            target.key = try lan.keyFile.map(Self.secret)
            target.cipherSuite = UInt8(clamping: lan.cipherSuite)
            target.workarounds = Set(settings.workaroundFlags.compactMap(WorkaroundFlag.init))
            target.privilege =
                asAdministrator
                ? .administrator : BMCTarget.Privilege(rawValue: lan.privilege.rawValue) ?? .administrator
            let session: any PowerSession = try LANPowerTransport(target: target).openSession(
                budget: settings.sessionTimeout)
            if let guid = lan.guid, try !session.readIdentity().pin.description.hasPrefix(guid.lowercased()) {
                throw OperationsError(
                    "The BMC at \(lan.address) does not have the bmc.guid of \(configurationPath), so it is another server's. Check bmc.address."
                )
            }
            if let machine: SystemUUID = SystemUUID.expectedOfBMC(confirmedOn: lan.systemUUID),
                try session.readIdentity().pin.systemGUID.map(machine.excludes) == true
            {
                throw OperationsError(
                    "The BMC at \(lan.address) does not have this server's UUID. \(machine.adviceOnAnotherBMC(in: "bmc"))"
                )
            }
            return IPMIChannel(session, name: lan.address)
        }
    }

    /// systemd shows a credential only to its service.
    private static func secret(_ path: String) throws -> Secret {
        let stored: String = "/etc/credstore/\(path.split(separator: "/").last ?? "")"
        if path.hasPrefix("/run/credentials/"), FileName.exists(stored) { return try SecretFile.read(stored) }
        // The probe's own file belongs to its user, not to root.
        var status: stat = stat()
        guard lstat(path, &status) == 0, status.st_uid != 0, status.st_mode & 0o077 == 0,
            var bytes = try PrivateFile.read(path, limit: SecretFile.sizeLimit)
        else { return try SecretFile.read(path) }
        defer { bytes.withUnsafeMutableBytes(Secret.wipe) }
        return Secret(bytes: bytes.prefix { $0 != 0x0A })
    }
}
