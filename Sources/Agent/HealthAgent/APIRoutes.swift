internal import AgentAPI
internal import FoundationEssentials
internal import HTTPTypes
internal import Hummingbird
internal import LinuxAccess
internal import NIOCore

/// The API's answers. Reading is for everybody who can connect; changing is for whom the rule permits.
struct APIRoutes: Sendable {
    /// Bytes of a request's body.
    static let bodyLimit = 4096

    let loop: AgentRuntime
    let desk: OperatorDesk
    let rule: AccessRule
    let summary: @Sendable () async -> ConfigurationSummary
    private let monitorUser: UInt32? = try? UserDatabase.uid(named: "forewarn-monitor")

    func router() -> Router<AgentRequestContext> {
        let router = Router(context: AgentRequestContext.self)
        router.get("/v1/status") { _, _ in APIRoutes.answer(await loop.status()) }
        router.get("/v1/explain") { request, _ in await explain(request) }
        router.get("/v1/sensors") { _, _ in APIRoutes.answer(await loop.sensors()) }
        router.get("/v1/journal") { _, _ in APIRoutes.answer(RecentJournalDocument(entries: await loop.recentJournal()))
        }
        router.get("/v1/inventory") { _, _ in APIRoutes.answer(await loop.inventory()) }
        router.get("/v1/events") { _, _ in APIRoutes.answer(await loop.events()) }
        router.get("/metrics") { _, _ in await metrics() }
        router.get("/v1/config-summary") { _, _ in APIRoutes.answer(await summary().document) }
        router.get("/v1/ledger") { _, _ in APIRoutes.answer(await loop.ledgerDocument()) }
        for verb in OperatorVerb.allCases {
            router.post("/v1/\(verb.rawValue)") { request, context in
                await authorised(request, context) { order(verb, $0, owner: $1) }
            }
        }
        for name in ["mute", "unmute"] {
            router.post("/v1/\(name)") { request, context in
                await authorised(request, context) { wanted, owner in
                    APIRoutes.answer(await loop.mute(name == "mute" ? wanted : nil, on: wanted.node, owner: owner))
                }
            }
        }
        router.post(RouterPath(NotificationsDocument.reportPath)) { await channels($0, $1) }
        return router
    }

    // MARK: - Questions

    private func metrics() async -> Response {
        let text: String = await Metrics(status: loop.status(), sensors: loop.sensors()).text
        return Response(
            status: .ok, headers: [.contentType: Metrics.contentType],
            body: ResponseBody(byteBuffer: ByteBuffer(string: text)))
    }

    private func explain(_ request: Request) async -> Response {
        var time: Double?
        if let text = request.uri.queryParameters["at"] {
            time = Double(text)
            guard time?.isFinite == true else {
                return APIRoutes.refusal(.badRequest, "at takes seconds since 1970, such as 1769860805")
            }
        }
        switch await loop.explain(at: time, node: request.uri.queryParameters["node"].map(String.init)) {
        case .now(let document): return APIRoutes.answer(document)
        case .past(let document): return APIRoutes.answer(document)
        case .peer(let document): return APIRoutes.answer(document)
        case .refused(let sentence): return APIRoutes.refusal(.notFound, sentence)
        }
    }

    // MARK: - Orders

    /// The monitor's report is only displayed. Other readers must not hide a failing channel with one of their own.
    private func channels(_ request: Request, _ context: AgentRequestContext) async -> Response {
        guard let peer = await context.peer(), peer.uid == monitorUser || rule.permits(peer) else {
            return APIRoutes.refusal(.forbidden, "Only forewarn-monitor reports its channels")
        }
        guard let body = try? await request.body.collect(upTo: 16 * APIRoutes.bodyLimit),
            let channels = try? JSONDecoder().decode(
                [NotificationsDocument.Channel].self, from: Data(body.readableBytesView))
        else { return APIRoutes.refusal(.badRequest, "The body must be a JSON list of channels") }
        await loop.channelsReported(channels)
        return Response(status: .ok)
    }

    private func authorised(
        _ request: Request, _ context: AgentRequestContext, _ act: (OperatorRequest, _ owner: String) async -> Response
    ) async -> Response {
        guard let peer = await context.peer(), rule.permits(peer) else {
            return APIRoutes.refusal(
                .forbidden,
                "Only root and members of group \(rule.adminGroupName) may do this: use sudo, or join the group")
        }
        guard let body = try? await request.body.collect(upTo: APIRoutes.bodyLimit),
            let wanted = try? JSONDecoder().decode(OperatorRequest.self, from: Data(body.readableBytesView))
        else {
            return APIRoutes.refusal(
                .badRequest,
                "The body must be a JSON object of at most \(APIRoutes.bodyLimit) bytes. Required: node. Optional: reason, "
                    + "duration, dryRun, timeout, allowStop, skipChecks, component")
        }
        if let defect = wanted.defect { return APIRoutes.refusal(.badRequest, defect) }
        return await act(wanted, UserDatabase.name(ofUser: peer.uid) ?? "uid-\(peer.uid)")
    }

    private func order(_ verb: OperatorVerb, _ wanted: OperatorRequest, owner: String) -> Response {
        let (lines, incoming) = AsyncStream.makeStream(of: ProgressLine.self)
        let taken = desk.take {
            await loop.command(verb, wanted, owner: owner) { incoming.yield($0) }
            incoming.finish()
        }
        guard taken else {
            return APIRoutes.refusal(.serviceUnavailable, "Too many commands are waiting. Check forewarn status")
        }
        return Response(
            status: .ok, headers: [.contentType: "application/x-ndjson"],
            body: ResponseBody { writer in
                for await line in lines { try await writer.write(APIRoutes.json(line, newline: true)) }
                try await writer.finish(nil)
            })
    }

    // MARK: - Answers

    private static func answer(_ document: some Encodable) -> Response {
        Response(
            status: .ok, headers: [.contentType: "application/json"],
            body: ResponseBody(byteBuffer: json(document, newline: true)))
    }

    private static func refusal(_ status: HTTPResponse.Status, _ sentence: String) -> Response {
        Response(
            status: status, headers: [.contentType: "application/json"],
            body: ResponseBody(byteBuffer: json(ErrorDocument(error: sentence), newline: true)))
    }

    private static func json(_ document: some Encodable, newline: Bool) -> ByteBuffer {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        // Only a number that is not finite cannot be encoded, and no document holds one.
        let bytes = (try? encoder.encode(document)).map { [UInt8]($0) } ?? Array("{}".utf8)
        return ByteBuffer(bytes: bytes + (newline ? [0x0A] : []))
    }
}
