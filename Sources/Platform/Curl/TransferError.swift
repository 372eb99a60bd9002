internal import CCurl

/// Why a transfer produced no complete response.
package struct TransferError: Error, Equatable, Sendable, CustomStringConvertible {
    package enum Kind: Equatable, Sendable {
        /// libcurl is missing, or the URL, a header or the CA file is unusable. Retrying does not help.
        case configuration
        case unknownHost
        case timeout
        case untrustedCertificate
        /// The server's key is not the pinned one. No request was sent.
        case keyMismatch(found: String?)
        case oversized
        /// Any other connection or protocol failure.
        case connection
    }

    package let kind: Kind
    /// May name the host, but never contains credentials or the URL's path.
    package let description: String

    package init(_ kind: Kind, _ description: String) {
        self.kind = kind
        self.description = description
    }

    init(_ code: CURLcode, message: String = "", serverKey: String? = nil) {
        description = message.isEmpty ? String(cString: ccurl_describe(code)) : message
        kind =
            switch code {
            case CURLE_UNSUPPORTED_PROTOCOL, CURLE_URL_MALFORMAT, CURLE_SSL_CACERT_BADFILE, CURLE_UNKNOWN_OPTION,
                CURLE_NOT_BUILT_IN, CURLE_BAD_FUNCTION_ARGUMENT:
                .configuration
            case CURLE_COULDNT_RESOLVE_HOST: .unknownHost
            case CURLE_OPERATION_TIMEDOUT: .timeout
            case CURLE_PEER_FAILED_VERIFICATION: .untrustedCertificate
            case CURLE_SSL_PINNEDPUBKEYNOTMATCH: .keyMismatch(found: serverKey)
            default: .connection
            }
    }
}
