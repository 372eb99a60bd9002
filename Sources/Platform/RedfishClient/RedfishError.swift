package import Curl

/// Why a Redfish request failed.
package enum RedfishError: Error, Equatable, Sendable, CustomStringConvertible {
    case transfer(TransferError)
    /// An HTTP status other than success, with the request and the BMC's explanation.
    case status(Int, String)
    /// The response is not usable Redfish.
    case invalid(String)
    /// A link or redirect that is not followed.
    case foreignLink(String)
    case severalSystems([String])

    package var status: Int? { if case .status(let code, _) = self { code } else { nil } }

    package var description: String {
        switch self {
        case .transfer(let error):
            if case .keyMismatch(let key?) = error.kind { "its TLS key is now \(key)" } else { error.description }
        case .status(let code, let text): "HTTP \(code) for \(text)"
        case .invalid(let text): text
        case .foreignLink(let link): "a link or redirect to \(link) was not followed, as it is not a path on this BMC"
        case .severalSystems(let paths):
            "it manages \(paths.count) systems; set systems_uri to one of \(paths.prefix(8).joined(separator: ", "))"
        }
    }
}
