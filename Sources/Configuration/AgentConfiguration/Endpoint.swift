import LinuxAccess

/// A URL, split as far as is needed to check it. It holds no user or password.
package struct Endpoint: Equatable, Sendable {
    package let scheme: String
    /// Without the brackets of an IPv6 address.
    package let host: String
    package let port: UInt16?
    /// Everything after the port, including a query.
    package let path: String

    package var isLoopback: Bool {
        guard let bytes: [UInt8] = InternetAddress.parse(host) else { return host.lowercased() == "localhost" }
        return bytes.count == 4 ? bytes[0] == 127 : bytes == InternetAddress.parse("::1")
    }

    /// The URL without its path, which may be a secret.
    package var origin: String {
        "\(scheme)://\(host.contains(":") ? "[\(host)]" : host)\(port.map { ":\($0)" } ?? "")"
    }

    package init?(_ text: String) {
        guard text.utf8.allSatisfy({ (0x21...0x7E).contains($0) }), let mark = text.firstRange(of: "://") else {
            return nil
        }
        var authority: Substring = text[mark.upperBound...].prefix { !"/?#".contains($0) }
        scheme = text[..<mark.lowerBound].lowercased()
        path = String(text[authority.endIndex...])
        if !authority.hasSuffix("]"), let colon = authority.lastIndex(of: ":") {
            guard let number: UInt16 = UInt16(authority[colon...].dropFirst()), number > 0 else { return nil }
            (port, authority) = (number, authority[..<colon])
        } else {
            port = nil
        }
        let isBracketed: Bool = authority.hasPrefix("[") && authority.hasSuffix("]")
        host = String(isBracketed ? authority.dropFirst().dropLast() : authority)
        guard InternetAddress.isHost(host), host.contains(":") == isBracketed else { return nil }
    }
}
