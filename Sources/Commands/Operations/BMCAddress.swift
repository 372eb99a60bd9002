internal import LinuxAccess
internal import PowerControl

/// Where a BMC is, to be compared: the same address may be written in several ways.
struct BMCAddress: Hashable {
    private let host: String
    private let port: UInt16

    /// - Parameter port: nil for the standard one.
    init(host: String, port: UInt16?) {
        self.host = InternetAddress.parse(host).flatMap { InternetAddress.text($0) } ?? host.lowercased()
        self.port = port ?? BMCTarget.standardPort
    }

    /// The same whatever the port and the protocol, and for a name and its address where that can be looked up here.
    var controller: String { InternetAddress.find(host) ?? host }

    /// Whether both are one BMC, also where one has a name and the other an address; nil where a name cannot be looked up here.
    func isSame(as other: BMCAddress) -> Bool? {
        guard self != other else { return true }
        guard port == other.port else { return false }
        guard let here = InternetAddress.find(host), let there = InternetAddress.find(other.host) else { return nil }
        return here == there
    }
}
