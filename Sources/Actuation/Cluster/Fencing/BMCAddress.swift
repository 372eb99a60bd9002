internal import HealthModel
internal import LinuxAccess

/// Where a BMC is, to be compared: the same address may be written in several ways.
package struct BMCAddress: Hashable, Sendable {
    private let host: String
    private let port: UInt16
    /// The path of one of the systems of a Redfish service.
    private let system: [Substring]?

    /// - Parameter port: nil for the standard one.
    package init(host: String, port: UInt16?, system: String? = nil) {
        self.system = system?.lowercased().split(separator: "/")
        self.host = InternetAddress.parse(host).flatMap { InternetAddress.text($0) } ?? host.lowercased()
        self.port = port ?? TransportKind.ipmi.standardPort
    }

    /// The address of a fence device of type `agent`.
    init(host: String, options: [String: String], agent: String) {
        let kind: TransportKind = agent == "fence_redfish" ? .redfish : TransportKind(options: options) ?? .ipmi
        let (host, port) = kind.endpoint(host, port: options["ipport"].flatMap { UInt16($0) })
        self.init(host: host, port: port, system: kind == .redfish ? options["systems_uri"] : nil)
    }

    /// The same whatever the port and the protocol, and for a name and its address where that can be looked up here.
    package var controller: String { InternetAddress.find(host) ?? host }

    /// Whether both are one BMC, also where one has a name and the other an address; nil where a name cannot be looked up here.
    package func isSame(as other: BMCAddress) -> Bool? {
        guard mayShareSystem(with: other) else { return false }
        guard host != other.host else { return true }
        guard let here = InternetAddress.find(host), let there = InternetAddress.find(other.host) else { return nil }
        return here == there
    }

    /// Whether both are one BMC as written. It never waits for a name server.
    func isWrittenLike(_ other: BMCAddress) -> Bool { host == other.host && mayShareSystem(with: other) }

    /// One Redfish service can manage several systems; two addresses are distinct only if both name theirs.
    private func mayShareSystem(with other: BMCAddress) -> Bool {
        port == other.port && (system == nil || other.system == nil || system == other.system)
    }
}
