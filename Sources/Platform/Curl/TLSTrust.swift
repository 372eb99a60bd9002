/// How a server proves its identity.
package enum TLSTrust: Hashable, Sendable {
    /// A certificate for the host name, signed by one of the system's authorities.
    case system
    /// A certificate for the host name, signed by an authority in this PEM file.
    case caFile(String)
    /// This public key, as `sha256//BASE64`. The certificate's name, issuer and dates are ignored.
    case pinnedKey(String)
    /// No verification.
    case insecure

    /// Whether `text` has the form that `pinnedKey` needs. libcurl would take anything else for a file name.
    package static func isPin(_ text: String) -> Bool {
        text.hasPrefix("sha256//") && text.utf8.count == 52 && text.hasSuffix("=")
            && text.dropLast().allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "+" || $0 == "/") }
    }
}
