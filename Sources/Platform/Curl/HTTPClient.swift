internal import CCurl
package import LinuxAccess

/// Blocking HTTP/1.1 requests, bounded in time and size. Keeps its connection open and follows no redirect.
/// For one thread at a time.
package final class HTTPClient: HTTPSender {
    package struct Request: Sendable {
        package var method: String
        package var url: String
        /// Lines of the form `Name: value`.
        package var headers: [String]
        package var body: [UInt8]?
        /// Basic authentication, sent without waiting for a challenge.
        package var credentials: (username: String, password: Secret)?
        package var proxy: String?
        /// Connects here instead of to the URL's host.
        package var unixSocket: String?
        /// Most bytes to receive, headers included.
        package var limit: Int = 1 << 20

        package init(_ method: String, _ url: String, headers: [String] = [], body: [UInt8]? = nil) {
            self.method = method
            self.url = url
            self.headers = headers
            self.body = body
        }
    }

    package struct Response: Sendable {
        package let status: Int
        /// By lowercase name.
        package let headers: [String: String]
        package let body: [UInt8]

        package init(status: Int, headers: [String: String], body: [UInt8]) {
            self.status = status
            self.headers = headers
            self.body = body
        }
    }

    private let handle: CurlHandle
    private let trust: TLSTrust

    package init(trust: TLSTrust = .system) throws(TransferError) {
        handle = try CurlHandle()
        self.trust = trust
    }

    /// Returns the response, whatever its status.
    package func send(_ request: Request, timeout: Duration) throws(TransferError) -> Response {
        try exchange(request, timeout: timeout, consume: nil)
    }

    /// Passes on each line of the body as it arrives, until `take` returns false. `limit` applies to one line.
    package func stream(_ request: Request, timeout: Duration, lines take: @escaping ([UInt8]) -> Bool)
        throws(TransferError) -> Response
    {
        try exchange(request, timeout: timeout) { body in
            guard let end: Int = body.lastIndex(of: UInt8(ascii: "\n")) else { return true }
            defer { body.removeSubrange(...end) }
            return body[..<end].split(separator: UInt8(ascii: "\n")).allSatisfy { take(Array($0)) }
        }
    }

    private func exchange(_ request: Request, timeout: Duration, consume: ((inout [UInt8]) -> Bool)?)
        throws(TransferError) -> Response
    {
        handle.begin(url: request.url, schemes: ["http", "https"], trust: trust, timeout: timeout)
        handle.set(CURLOPT_HTTP_VERSION, Int(CURL_HTTP_VERSION_1_1))
        handle.set(CURLOPT_USERAGENT, "forewarn")
        handle.set(CURLOPT_CUSTOMREQUEST, request.method)
        handle.set(CURLOPT_HTTPHEADER, request.headers + ["Expect:"])
        if let body = request.body { handle.set(body: body) }
        if let proxy = request.proxy { handle.set(CURLOPT_PROXY, proxy) }
        if let path = request.unixSocket { handle.set(CURLOPT_UNIX_SOCKET_PATH, path) }
        if let credentials = request.credentials {
            handle.set(CURLOPT_USERNAME, credentials.username)
            handle.set(CURLOPT_PASSWORD, credentials.password)
        }
        let reply: CurlHandle.Reply = try handle.perform(limit: request.limit, consume: consume)
        var headers: [String: String] = [:]
        for line in String(decoding: reply.headers, as: UTF8.self).split(whereSeparator: \.isNewline) {
            let parts: [Substring] = line.split(separator: ":", maxSplits: 1)
            if parts.count == 2 { headers[parts[0].lowercased()] = String(parts[1].drop(while: \.isWhitespace)) }
        }
        return Response(status: reply.code, headers: headers, body: reply.body)
    }

    /// The key that an HTTPS server presents, for `TLSTrust.pinnedKey`. Ends after the handshake and sends no request.
    package static func serverKey(of url: String, timeout: Duration) throws(TransferError) -> String {
        let impossible: TLSTrust = .pinnedKey("sha256//\(String(repeating: "A", count: 43))=")
        do {
            _ = try HTTPClient(trust: impossible).send(Request("GET", url), timeout: timeout)
        } catch {
            guard case .keyMismatch(let key?) = error.kind else { throw error }
            return key
        }
        throw TransferError(.configuration, "the server does not use TLS")
    }
}
