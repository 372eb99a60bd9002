internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix

struct WebResponse: Sendable {
    var status: HTTPResponseStatus = .ok
    var type: String
    var body: [UInt8]

    static func refusal(_ status: HTTPResponseStatus, _ message: String) -> WebResponse {
        WebResponse(status: status, type: "text/plain; charset=utf-8", body: Array("\(message)\n".utf8))
    }
}

/// HTTP/1.1 with one request per connection, and limits on its size, its duration and the number of connections.
struct WebServer: Sendable {
    typealias Responder = @Sendable (HTTPRequestHead) async -> WebResponse

    /// Leaves room for the cookies of a login proxy.
    static let requestLimit: Int = 32 * 1024
    var connectionLimit: Int = 128
    var timeout: TimeAmount = .seconds(15)
    let respond: Responder

    /// Serves until cancelled.
    func run(on address: String, listening: (_ port: Int?) -> Void) async throws {
        guard let colon = address.lastIndex(of: ":"), let port = UInt16(address[colon...].dropFirst()) else {
            throw SocketAddressError.failedToParseIPString(address)
        }
        let host: String = address[..<colon].filter { $0 != "[" && $0 != "]" }
        let loop: any EventLoop = MultiThreadedEventLoopGroup.singleton.next()
        let open: NIOLoopBoundBox<[any Channel]> = .makeBoxSendingValue([], eventLoop: loop)
        let listener: any Channel = try await ServerBootstrap(group: loop)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelOption(.allowRemoteHalfClosure, value: true)
            .childChannelInitializer { channel in loop.makeCompletedFuture { try accept(channel, open: open) } }
            .bind(to: SocketAddress(ipAddress: host, port: Int(port))).get()
        listening(listener.localAddress?.port)
        try await withTaskCancellationHandler {
            try await listener.closeFuture.get()
        } onCancel: {
            listener.close(promise: nil)
        }
    }

    private func accept(_ channel: any Channel, open: NIOLoopBoundBox<[any Channel]>) throws {
        // Dropping the oldest connection, not the new one, keeps idle clients from locking others out.
        if open.value.count >= connectionLimit { open.value.removeFirst().close(promise: nil) }
        open.value.append(channel)
        let deadline: Scheduled<Void> = channel.eventLoop.scheduleTask(in: timeout) { channel.close(promise: nil) }
        channel.closeFuture.whenComplete { _ in
            deadline.cancel()
            open.value.removeAll { $0 === channel }
        }
        try channel.pipeline.syncOperations.addHandlers(
            SizeLimit(), HTTPResponseEncoder(), ByteToMessageHandler(HTTPRequestDecoder()), Exchange(respond))
    }
}

private final class SizeLimit: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private var received: Int = 0

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        received += unwrapInboundIn(data).readableBytes
        guard received <= WebServer.requestLimit else { return context.fireErrorCaught(HTTPParserError.headerOverflow) }
        context.fireChannelRead(data)
    }
}

/// Answers the first request, then closes the connection.
private final class Exchange: ChannelInboundHandler {
    typealias InboundIn = HTTPServerRequestPart

    private static let headers: HTTPHeaders = [
        "Connection": "close", "Cache-Control": "no-store", "Allow": "GET, HEAD", "X-Content-Type-Options": "nosniff",
        "Content-Security-Policy": "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
    ]

    private let respond: WebServer.Responder
    private var answer: Task<Void, Never>?

    init(_ respond: @escaping WebServer.Responder) {
        self.respond = respond
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard case .head(let request) = unwrapInboundIn(data) else { return }
        send(on: context.channel, withBody: request.method != .HEAD) { [respond] in await respond(request) }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        send(on: context.channel, withBody: true) {
            .refusal(.badRequest, "The request must be plain HTTP of at most \(WebServer.requestLimit) bytes.")
        }
    }

    func channelInactive(context: ChannelHandlerContext) {
        answer?.cancel()
    }

    private func send(on channel: any Channel, withBody: Bool, _ make: @escaping @Sendable () async -> WebResponse) {
        guard answer == nil else { return }
        answer = Task {
            let response: WebResponse = await make()
            var head = HTTPResponseHead(version: .http1_1, status: response.status, headers: Exchange.headers)
            head.headers.add(name: "Content-Type", value: response.type)
            head.headers.add(name: "Content-Length", value: String(response.body.count))
            let body: ByteBuffer = ByteBuffer(bytes: withBody ? response.body : [])
            channel.write(HTTPServerResponsePart.head(head), promise: nil)
            channel.write(HTTPServerResponsePart.body(.byteBuffer(body)), promise: nil)
            channel.writeAndFlush(HTTPServerResponsePart.end(nil)).whenComplete { _ in channel.close(promise: nil) }
        }
    }
}
