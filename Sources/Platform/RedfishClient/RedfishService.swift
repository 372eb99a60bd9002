package import Curl
package import LinuxAccess

/// The address of a Redfish service and how to log in to it.
package struct RedfishService: Sendable {
    package static let standardRoot: String = "/redfish/v1"

    package let origin: String
    let username: String
    let password: Secret
    let trust: TLSTrust
    let root: String

    package init(
        host: String, port: UInt16, username: String, password: Secret, trust: TLSTrust, root: String = standardRoot
    ) {
        origin = "https://\(host.contains(":") ? "[\(host)]" : host.lowercased()):\(port)"
        self.username = username
        self.password = password
        self.trust = trust
        self.root = root
    }

    /// The path that a link names. Credentials go with every request, so a link to any other server is refused.
    func path(of link: String) throws(RedfishError) -> String {
        let origins: [String] = [origin] + (origin.hasSuffix(":443") ? [String(origin.dropLast(4))] : [])
        let path: Substring = link.dropFirst(origins.first { link.lowercased().hasPrefix($0 + "/") }?.count ?? 0)
        guard path.hasPrefix("/"), !path.hasPrefix("//"), path.utf8.allSatisfy({ (0x20..<0x7F).contains($0) }) else {
            throw .foreignLink(Printable.clean(link, limit: 128))
        }
        return path.split(separator: " ").joined(separator: "%20")
    }
}
