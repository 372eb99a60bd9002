internal import LinuxAccess
internal import NIOCore
internal import NIOHTTP1

/// Answers the first request, then closes the connection.
final class Exchange: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart

    private static let headers: HTTPHeaders = [
        "Connection": "close", "Cache-Control": "no-store", "X-Content-Type-Options": "nosniff",
        "Content-Security-Policy": "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
    ]

    private let server: WebServer
    private let liftLimits: @Sendable () -> Void
    private var request: WebRequest?
    private var answer: Task<Void, Never>?

    init(server: WebServer, liftLimits: @escaping @Sendable () -> Void) {
        (self.server, self.liftLimits) = (server, liftLimits)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard answer == nil else { return }
        switch unwrapInboundIn(data) {
        case .head(let head):
            request = WebRequest(
                head: head, peer: head.method == .POST ? peer(context) : nil, client: context.remoteAddress,
                server: context.localAddress)
        case .body(let bytes): request?.body += bytes.readableBytesView
        case .end: if let request { send(on: context.channel) { [server] in await server.respond(request) } }
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        send(on: context.channel) { [server] in
            server.refusal("The request must be plain HTTP of at most \(server.requestLimit) bytes.")
        }
    }

    /// A command that has begun is finished, even if its sender has gone.
    func channelInactive(context: ChannelHandlerContext) {
        if request?.head.method != .POST { answer?.cancel() }
    }

    private func peer(_ context: ChannelHandlerContext) -> PeerCredentials? {
        guard case .unixDomainSocket = context.localAddress else { return nil }
        return try? context.pipeline.syncOperations.withUnsafeTransportIfAvailable(of: CInt.self) {
            try ForeignSocket.peer(of: $0, subject: "the API's socket")
        }
    }

    private func send(on channel: any Channel, _ make: @escaping @Sendable () async -> WebResponse) {
        guard answer == nil else { return }
        answer = Task { [liftLimits, hasBody = request?.head.method != .HEAD] in
            let response: WebResponse = await make()
            var head = HTTPResponseHead(version: .http1_1, status: response.status, headers: Exchange.headers)
            head.headers.add(name: "Content-Type", value: response.type)
            if response.status == .methodNotAllowed { head.headers.add(name: "Allow", value: "GET, HEAD") }
            if response.stream == nil { head.headers.add(name: "Content-Length", value: String(response.body.count)) }
            func write(_ part: HTTPServerResponsePart) { channel.writeAndFlush(part, promise: nil) }
            write(.head(head))
            if let stream: AsyncStream<[UInt8]> = response.stream {
                channel.eventLoop.execute(liftLimits)
                for await piece in stream { write(.body(.byteBuffer(ByteBuffer(bytes: piece)))) }
            } else if hasBody {
                write(.body(.byteBuffer(ByteBuffer(bytes: response.body))))
            }
            channel.writeAndFlush(HTTPServerResponsePart.end(nil)).whenComplete { _ in channel.close(promise: nil) }
        }
    }
}
