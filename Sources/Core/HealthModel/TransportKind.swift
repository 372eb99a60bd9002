/// The protocol by which a fence device reaches its BMC.
package enum TransportKind: String, CaseIterable, Sendable {
    case ipmi
    case redfish

    private static let redfishOptions: [String] = [
        "systems_uri", "redfish_uri", "tls_pin", "ssl", "ssl_secure", "ssl_insecure", "ssl_ca_file",
    ]

    /// Without `transport`, any Redfish option selects Redfish, so that a fence_redfish device only changes its type.
    /// An IPMI option prevents that.
    ///
    /// - Returns: nil if `transport` has an unknown value.
    package init?(options: [String: String]) {
        if let name = options["transport"], !name.isEmpty {
            self.init(rawValue: name.lowercased())
        } else {
            let isSet: (String) -> Bool = {
                !["", "0", "no", "off", "false"].contains(options[$0]?.lowercased() ?? "")
            }
            self =
                Self.redfishOptions.contains(where: isSet) && !["lanplus", "cipher"].contains(where: isSet)
                ? .redfish : .ipmi
        }
    }

    package var standardPort: UInt16 { self == .ipmi ? 623 : 443 }

    /// Splits `host:port` and `[IPv6]`, which fence_redfish accepts as `ip`.
    package func endpoint(_ ip: String, port: UInt16?) -> (host: String, port: UInt16) {
        guard self == .redfish else { return (ip, port ?? standardPort) }
        let parts: [Substring] = ip.split(separator: ":", omittingEmptySubsequences: false)
        if parts.count == 2, let own = UInt16(parts[1]) { return (String(parts[0]), own) }
        return (ip.hasPrefix("[") && ip.hasSuffix("]") ? String(ip.dropFirst().dropLast()) : ip, port ?? standardPort)
    }
}
