internal import LinuxAccess
internal import PowerControl

/// Where a BMC is, to be compared: the same address may be written in several ways.
struct BMCAddress: Hashable {
    private let host: String
    private let port: UInt16
    /// The path of one of the systems of a Redfish service.
    private let system: [Substring]?

    /// - Parameter port: nil for the standard one.
    init(host: String, port: UInt16?, system: String? = nil) {
        self.system = system?.lowercased().split(separator: "/")
        self.host = InternetAddress.parse(host).flatMap { InternetAddress.text($0) } ?? host.lowercased()
        self.port = port ?? BMCTarget.standardPort
    }

    /// The address of a fence device of type `agent`.
    init(host: String, options: [String: String], agent: String) {
        let kind: TransportKind = agent == "fence_redfish" ? .redfish : TransportKind(options: options) ?? .ipmi
        let (host, port) = kind.endpoint(host, port: options["ipport"].flatMap { UInt16($0) })
        self.init(host: host, port: port, system: kind == .redfish ? options["systems_uri"] : nil)
    }

    /// The same whatever the port and the protocol, and for a name and its address where that can be looked up here.
    var controller: String { InternetAddress.find(host) ?? host }

    /// Whether both are one BMC, also where one has a name and the other an address; nil where a name cannot be looked up here.
    func isSame(as other: BMCAddress) -> Bool? {
        guard port == other.port else { return false }
        if let system, let theirs = other.system, system != theirs { return false }
        guard host != other.host else { return true }
        guard let here = InternetAddress.find(host), let there = InternetAddress.find(other.host) else { return nil }
        return here == there
    }
}
