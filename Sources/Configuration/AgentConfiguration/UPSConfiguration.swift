extension Configuration {
    /// The opt-in probe that reads the node's UPSes from NUT.
    package struct UPS: Equatable, Sendable {
        package let devices: [String]
        package let interval: Duration
        package let minimumRuntime: Duration
        package let resumeCharge: Int

        package var servers: [String] { devices.compactMap(Self.server) }

        /// nil if the probe is not configured.
        init?(_ reader: inout ConfigurationReader) {
            devices = reader.value(UPSKeys.devices)
            interval = reader.value(UPSKeys.interval)
            minimumRuntime = reader.value(UPSKeys.minimumRuntime)
            resumeCharge = reader.value(UPSKeys.resumeCharge)
            reader.require(
                devices.count <= 4, [UPSKeys.devices.path],
                "`devices` takes at most 4: list only those that feed this node.")
            if devices.isEmpty { return nil }
        }

        /// The host in NAME[@HOST[:PORT]]; nil if the text has another form.
        static func server(of device: String) -> String? {
            let parts: [Substring] = device.split(separator: "@", maxSplits: 1, omittingEmptySubsequences: false)
            guard device.utf8.count <= 128, let first = parts[0].first, first != "-",
                parts[0].allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) })
            else { return nil }
            guard parts.count == 2 else { return "localhost" }
            return Endpoint("http://" + parts[1]).flatMap { $0.path.isEmpty ? $0.host : nil }
        }
    }
}

enum UPSKeys {
    static let devices: Key<[String]> = .names("ups", "devices", [], .ups, "Every UPS that feeds this node, at most 4.")
    static let interval: Key<Duration> = .duration(
        "ups", "interval", .seconds(5), .seconds(1)...(.seconds(30)), "Polling interval.")
    static let minimumRuntime: Key<Duration> = .duration(
        "ups", "min_runtime", .seconds(300), .seconds(1)...(.seconds(7200)),
        "Remaining runtime at which the battery counts as nearly empty, unless the UPS says so earlier.")
    static let resumeCharge: Key<Int> = .integer(
        "ups", "resume_charge", 50, 0...100, "Charge in percent before a stopped workload or node is started again.")

    static let all: [KeyDescription] = [
        devices.description, interval.description, minimumRuntime.description, resumeCharge.description,
    ]
}
