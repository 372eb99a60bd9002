internal import AgentAPI
internal import Cluster
internal import FoundationEssentials
internal import Glibc
internal import HealthModel
internal import LinuxAccess
internal import PowerControl

/// Reads a fenced node's event log with the login of its fence device. If a BMC is enrolled, any other is refused.
package struct CrashLogReader {
    private let fencedAt: Int64
    /// For the probe's settings and the password. Only this user can read it.
    private let directory: String = "/run/forewarn-crash-log-\(getpid())"

    static func report(fencedAt: Int64, through device: () throws -> FenceDevice) async -> CrashReport {
        do {
            return try await CrashLogReader(fencedAt: fencedAt).read(device()).report
        } catch {
            return CrashReport(
                fencedAt: fencedAt, .unknown,
                Printable.clean("Its BMC's event log could not be read. \(error)", limit: 400))
        }
    }

    /// Takes the fence agent's options from standard input, and prints the report as JSON.
    package static func printReport(fencedAt: Int64) async throws {
        try Hardening.apply()
        let report: CrashReport = await report(fencedAt: fencedAt, through: FenceDevice.fromStandardInput)
        StandardStream.output.line(String(decoding: try JSONEncoder().encode(report), as: UTF8.self))
    }

    private func read(_ device: FenceDevice) async throws -> CrashLog {
        guard device.target.redfish == nil else {
            return CrashLog(redfish: try device.readRedfishLogs(), fencedAt: fencedAt, now: Int64(WallClock.now()))
        }
        let identity: BMCIdentity = try device.read().identity
        if let pin: BMCPin = device.pin { try IdentityLock.prove(identity, is: pin, device: device.target.address) }
        return CrashLog(try await probe(device.target, guid: identity.pin.systemGUID), fencedAt: fencedAt)
    }

    /// The BMC probe names each entry's part from the sensor records, as it does for this node's own log.
    private func probe(_ target: BMCTarget, guid: [UInt8]?) async throws -> ProbeReport {
        func store(_ name: String, _ content: [UInt8]) throws -> JSONValue {
            try PrivateFile.replace("\(directory)/\(name)", with: content)
            return .string("\(directory)/\(name)")
        }
        try PrivateFile.makeDirectory(directory)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        var settings: [String: JSONValue] = [
            "driver": "lan", "address": .string(target.address), "username": .string(target.username),
            "password_file": try store("password", target.password.withUnsafeBytes { Array($0) }),
            "cipher_suite": .integer(Int64(target.cipherSuite)),
            "workaround_flags": .array(target.workarounds.map { .string($0.rawValue) }),
            "sdr_cache_directory": .string(directory),
        ]
        settings["k_g_file"] = try target.key.map { try store("key", $0.withUnsafeBytes { Array($0) }) }
        settings["guid"] = guid.map { .string($0.map { String(Int($0) + 0x100, radix: 16).dropFirst() }.joined()) }
        // It is meant to be another server's BMC.
        settings["system_uuid"] = SystemUUID.read().map { .string($0.description) }
        // These JSON values are TOML values too.
        let encoder: JSONEncoder = JSONEncoder()
        encoder.outputFormatting = .withoutEscapingSlashes
        let lines: [String] = try settings.map {
            "\($0) = \(String(decoding: try encoder.encode($1), as: UTF8.self))\n"
        }
        _ = try store("probe.toml", Array(("[bmc]\n" + lines.joined()).utf8))
        let result: CommandResult = await SystemProgram.run(
            ["forewarn-probe", "bmc", "--once", "--config", "\(directory)/probe.toml"], deadline: .seconds(300))
        guard let report = try? JSONDecoder().decode(ProbeReport.self, from: Data(result.output)) else {
            throw OperationsError("forewarn-probe failed (\(result.complaint)).")
        }
        return report
    }
}
