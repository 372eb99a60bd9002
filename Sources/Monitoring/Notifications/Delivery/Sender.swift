internal import AgentConfiguration
internal import Curl
internal import FoundationEssentials
internal import HealthModel
internal import LinuxAccess

/// Delivers messages on one channel. libcurl blocks, so each sender has its own queue. Secrets are read for each attempt.
actor Sender {
    private static let timeout: Duration = .seconds(30)

    nonisolated let channel: Configuration.Channel
    private let executor: QueueExecutor = QueueExecutor(label: "forewarn.notify")
    /// Seconds by which the receiver's clock is ahead of ours.
    private var clockOffset: Int64 = 0

    nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }
    private var trust: TLSTrust { channel.caFile.map(TLSTrust.caFile) ?? .system }

    init(_ channel: Configuration.Channel) {
        self.channel = channel
    }

    /// - Parameter recipients: of a mail; nil for all.
    /// - Returns: nil if the receiver accepted it.
    func send(_ message: Message, to recipients: [String]? = nil) async -> DeliveryFailure? {
        do {
            switch channel.kind {
            case .mail: try mail(message, to: recipients ?? channel.to)
            case .hook: try await runHook(message)
            case .webhook: try post(Self.json(message))
            case .alertmanager: try alert(message)
            case .slack: try post(Self.json(ChatFormat.slack(message)))
            case .teams: try post(Self.json(ChatFormat.teams(message)))
            case .heartbeat: try post(nil, headers: [])
            case .ntfy:
                let headers: [String] = [
                    "Content-Type: text/plain; charset=utf-8",
                    "Title: \(MailFormat.headerWords(message.title).joined(separator: " "))",
                    "Priority: \(message.severity == "critical" ? "high" : "default")",
                ]
                try post(String(decoding: message.text.utf8.prefix(4000), as: UTF8.self), headers: headers)
            }
            return nil
        } catch let error as TransferError where error.kind == .untrustedCertificate {
            return DeliveryFailure(
                reason: "\(error). Use the name in the server's certificate, and set ca_file for a private CA.")
        } catch {
            return error as? DeliveryFailure ?? DeliveryFailure(reason: "\(error)")
        }
    }

    /// Why no delivery could succeed, as far as local files show it.
    func fileFault() -> String? {
        do {
            if channel.kind == .hook {
                return TrustedProgram.objection(to: channel.command ?? "").map { "The hook would not be run: \($0)." }
            }
            if channel.kind == .mail { try SMTPClient.requireSupport() }
            _ = try (endpoint(), credentials(), channel.tokenFile.map { try Self.word(in: $0, key: "token_file") })
            return nil
        } catch {
            return (error as? DeliveryFailure)?.reason ?? "\(error)"
        }
    }

    private func mail(_ message: Message, to recipients: [String]) throws {
        let endpoint: Endpoint = try endpoint()
        let from: String = channel.from ?? ""
        var client: SMTPClient = SMTPClient(url: endpoint.origin + endpoint.path, trust: trust)
        // A local relay rarely has a certificate that can be verified.
        client.requiresTLS = !channel.allowsPlaintext && (!endpoint.isLoopback || channel.caFile != nil)
        client.credentials = try credentials()
        client.retriesWithTLS = endpoint.isLoopback
        let refusals: [SMTPClient.Refusal] = try client.send(
            MailFormat.bytes(message, from: from, to: channel.to, at: Moment.now.wall), from: from, to: recipients,
            timeout: Self.timeout)
        guard !refusals.isEmpty else { return }
        throw DeliveryFailure(
            reason: refusals.map(\.description).joined(separator: "; "),
            deferred: refusals.filter(\.isTemporary).map(\.address),
            refusal: refusals.first { !$0.isTemporary }?.description)
    }

    /// Alertmanager compares times with its own clock, so a response that shows a new offset is followed by a correction.
    private func alert(_ message: Message) throws {
        let assumed: Int64 = clockOffset
        func attempt() throws {
            try post(Self.json(AlertmanagerAlert.all(in: message, at: Moment.now.wall + clockOffset)))
        }
        let first: Result<Void, any Error> = Result(catching: attempt)
        if clockOffset == assumed { try first.get() } else { try attempt() }
    }

    /// Without a body it is a GET.
    private func post(_ body: String?, headers: [String] = ["Content-Type: application/json"]) throws {
        let endpoint: Endpoint = try endpoint()
        var url: String = endpoint.origin + endpoint.path
        if channel.kind == .alertmanager, !url.contains("/api/v2/alerts") {
            url += (url.hasSuffix("/") ? "" : "/") + "api/v2/alerts"
        }
        var request: HTTPClient.Request = HTTPClient.Request(
            body == nil ? "GET" : "POST", url, headers: headers, body: body.map { Array($0.utf8) })
        request.credentials = try credentials()
        request.proxy = channel.proxy
        if let path: String = channel.tokenFile {
            request.headers.append("Authorization: Bearer \(try Self.word(in: path, key: "token_file"))")
        }
        let response: HTTPClient.Response = try HTTPClient(trust: trust).send(request, timeout: Self.timeout)
        let (status, now): (Int, Int64) = (response.status, Moment.now.wall)
        let times: ResponseTimes = ResponseTimes(response.headers, at: now)
        if abs(times.date - now - clockOffset) > 10 { clockOffset = times.date - now }
        // The response is not quoted: error pages repeat the URL, which may be a secret.
        let remedy: String
        switch status {
        case 200..<300: return
        case 300..<400: remedy = "redirects are not followed, so configure the final URL"
        case 401, 403: remedy = "check the credentials"
        case 429, 500...: remedy = "check the receiver's log"
        default: remedy = "check the URL and the channel's type"
        }
        throw DeliveryFailure(
            reason: "\(endpoint.origin) answered HTTP \(status): \(remedy).", isRejection: [400, 413].contains(status),
            retryAfter: times.retryAfter)
    }

    private func runHook(_ message: Message) async throws {
        let command: String = channel.command ?? ""
        if let objection: String = TrustedProgram.objection(to: command) {
            throw DeliveryFailure(reason: "The hook was not run: \(objection).")
        }
        let variables: [String: String] = [
            "FOREWARN_TITLE": message.title, "FOREWARN_TEXT": message.text, "FOREWARN_SEVERITY": message.severity,
            "FOREWARN_JSON": try Self.json(message),
        ]
        let (end, complaint): (ChildEnd, String) = await ChildProcess.runWithComplaint(
            command, [], deadline: Self.timeout, environment: ChildProcess.environment.merging(variables) { $1 })
        let cause: String
        switch end {
        case .exited(0, _): return
        case .exited(let code, _): cause = "exited with \(code)"
        case .signalled(let signal): cause = "was killed by signal \(signal)"
        case .overlong: cause = "wrote more than 1 MiB"
        case .notStarted(let reason): cause = "did not start: \(reason)"
        case .silent: cause = "did not finish within \(Self.timeout.components.seconds) s"
        }
        throw DeliveryFailure(reason: "\(command) \(cause)", output: complaint)
    }

    private func endpoint() throws -> Endpoint {
        let url: String? = try channel.urlFile.map { try Self.word(in: $0, key: "url_file") } ?? channel.url
        guard let endpoint: Endpoint = url.flatMap(Endpoint.init) else {
            throw DeliveryFailure(reason: "The first line of url_file must be a URL without a user or password.")
        }
        if let problem: String = channel.problem(with: endpoint) { throw DeliveryFailure(reason: problem) }
        return endpoint
    }

    private func credentials() throws -> (username: String, password: Secret)? {
        guard let username: String = channel.username, let path: String = channel.passwordFile else { return nil }
        return (username, try Self.secret(in: path, key: "password_file"))
    }

    /// A URL or token, without the blanks or byte order mark that pasting leaves.
    private static func word(in path: String, key: String) throws -> String {
        try secret(in: path, key: key).withUnsafeBytes { String(decoding: $0, as: UTF8.self) }
            .filter { !$0.isWhitespace && $0 != "\u{FEFF}" }
    }

    private static func secret(in path: String, key: String) throws -> Secret {
        do throws(SecretFileError) {
            return try SecretFile.read(path)
        } catch {
            if error.underlying?.isPermissionDenied == true {
                throw DeliveryFailure(
                    reason:
                        "The service cannot read \(key): run chown forewarn-monitor \(path), and check the directories above it."
                )
            }
            var named: SecretFileError = error
            named.option = key
            throw named
        }
    }

    private static func json(_ value: some Encodable) throws -> String {
        let encoder: JSONEncoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return String(decoding: try encoder.encode(value), as: UTF8.self)
    }
}
