extension Configuration {
    /// The opt-in probe that reads storage health from the node's BMC.
    package struct Redfish: Equatable, Sendable {
        package var address: String
        package var port: UInt16
        package var username: String
        package var passwordFile: String
        package var pin: String?
        package var caFile: String?
        package var system: String?
        package var systemUUID: String?
        package var schedule: Schedule
    }
}

extension Configuration.Redfish {
    /// nil if the probe is not configured.
    init?(_ reader: inout ConfigurationReader) {
        let login: [Key<String?>] = [RedfishKeys.address, RedfishKeys.username, RedfishKeys.passwordFile]
        let values: [String] = login.compactMap { reader.value($0) }
        port = UInt16(reader.value(RedfishKeys.port))
        pin = reader.value(RedfishKeys.pin)
        caFile = reader.value(RedfishKeys.caFile)
        system = reader.value(RedfishKeys.system)
        systemUUID = reader.value(RedfishKeys.systemUUID)
        schedule = .init(interval: reader.value(RedfishKeys.interval), deadline: reader.value(RedfishKeys.deadline))
        reader.require(
            values.isEmpty || values.count == login.count, login.map(\.path),
            "[redfish] needs `address`, `username` and `password_file`.")
        reader.require(
            pin == nil || caFile == nil, [RedfishKeys.pin.path, RedfishKeys.caFile.path],
            "Set only one of `tls_pin` and `ca_file`.")
        reader.require(
            pin.map { $0.hasPrefix("sha256//") && $0.utf8.count == 52 } ?? true, [RedfishKeys.pin.path],
            "`tls_pin` must be sha256// and 44 Base64 characters, as `forewarn bmc enrol` prints it.")
        guard values.count == login.count else { return nil }
        (address, username, passwordFile) = (values[0], values[1], values[2])
    }
}

enum RedfishKeys {
    static let address: Key<String?> = .optionalText(
        "redfish", "address", absent: "none", .networkAddress, "This node's BMC.")
    static let port: Key<Int> = .integer("redfish", "port", 443, 1...65535, "HTTPS port.")
    static let username: Key<String?> = .optionalText(
        "redfish", "username", absent: "none", .name, "A read-only account.")
    static let passwordFile: Key<String?> = .optionalText(
        "redfish", "password_file", absent: "none", .absolutePath, "Holds the password.")
    static let pin: Key<String?> = .optionalText("redfish", "tls_pin", absent: "none", .name, "The BMC's public key.")
    static let caFile: Key<String?> = .optionalText(
        "redfish", "ca_file", absent: "the system's", .absolutePath, "Certificate authority.")
    static let system: Key<String?> = .optionalText(
        "redfish", "systems_uri", absent: "the only one", .absolutePath, "The system to read.")
    static let systemUUID: Key<String?> = .optionalText(
        "redfish", "system_uuid", absent: "none", .uuid, "The one server on which the system may have another UUID.")
    static let interval: Key<Duration> = .duration(
        "redfish", "interval", .seconds(300), .seconds(1)...(.seconds(900)), "Time between two readings.")
    static let deadline: Key<Duration> = .duration(
        "redfish", "deadline", .seconds(120), .seconds(1)...(.seconds(600)), "Time limit for one reading.")

    static let all: [KeyDescription] = [
        address.description, port.description, username.description, passwordFile.description, pin.description,
        caFile.description, system.description, systemUUID.description, interval.description, deadline.description,
    ]
}
