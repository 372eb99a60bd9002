internal import AgentAPI
internal import AgentConfiguration
internal import HTTPTypes
internal import Hummingbird
internal import HummingbirdCore
internal import LinuxAccess
package import Logging
internal import NIOCore
internal import NIOHTTP1
internal import NIOPosix
internal import ServiceLifecycle
internal import Synchronization

/// HTTP/1.1 on two Unix sockets: one for `forewarn` and scripts, and a read-only one for monitoring.
package struct APIServer: Service {
    /// Its members may connect to the read-only socket.
    private static let readerGroup: String = "forewarn-read"
    /// Keeps readers from using up the daemon's descriptors.
    private static let readerConnections: Int = 32

    /// Whether clients can connect.
    package final class Readiness: Sendable {
        private let reached = Atomic<Bool>(false)

        package init() {}

        package var isReached: Bool { reached.load(ordering: .acquiring) }

        func reach() { reached.store(true, ordering: .releasing) }
    }

    let path: String
    let routes: APIRoutes
    let readiness: Readiness
    let logger: Logger

    package init(
        path: String, loop: AgentRuntime, desk: OperatorDesk, rule: AccessRule,
        summary: @escaping @Sendable () async -> ConfigurationSummary, readiness: Readiness, logger: Logger
    ) {
        self.path = path
        self.readiness = readiness
        self.logger = logger
        routes = APIRoutes(loop: loop, desk: desk, rule: rule, summary: summary)
    }

    package func run() async throws {
        async let readers: Void = serveReaders()
        try await serve(on: path, isReadOnly: false) { await opened() }
        await readers
    }

    /// A failure here costs monitoring, and does not stop the daemon.
    private func serveReaders() async {
        let path: String = Configuration.Paths.readOnlySocket(beside: path)
        do {
            try UnixListener.makeWay(for: path)
            try await serve(on: path, isReadOnly: true) {
                do {
                    guard let group: UInt32 = try UserDatabase.gid(named: Self.readerGroup) else { return }
                    try ForeignSocket.setAccess(path: path, mode: 0o660, group: group)
                } catch {
                    logger.error(
                        "forewarn-monitor cannot use the read-only socket: add the daemon's user to the group",
                        metadata: ["group": "\(Self.readerGroup)", "error": "\(error)"])
                }
            }
        } catch {
            logger.error("read-only socket cannot be opened", metadata: ["path": "\(path)", "error": "\(error)"])
        }
    }

    /// The server without Hummingbird's `Application`, which wakes every second to make the Date header that only a cache would
    /// read.
    private func serve(on path: String, isReadOnly: Bool, opened: @escaping @Sendable () async -> Void) async throws {
        let responder = routes.router().buildResponder()
        let logger = quiet
        let server = try HTTPServerBuilder.http1(configuration: .init(idleTimeout: .seconds(30))).buildServer(
            configuration: ServerConfiguration(
                address: .unixDomainSocket(path: path), backlog: 64,
                availableConnectionsDelegate: isReadOnly ? MaximumAvailableConnections(Self.readerConnections) : nil),
            eventLoopGroup: MultiThreadedEventLoopGroup.singleton, logger: logger
        ) { (request, writer: consuming ResponseWriter, channel) in
            let context = AgentRequestContext(source: ApplicationRequestContextSource(channel: channel, logger: logger))
            let response: Response
            do {
                response =
                    isReadOnly && request.method != .get && request.uri.path != NotificationsDocument.reportPath
                    ? Self.readOnlyRefusal : try await responder.respond(to: request, context: context)
            } catch let error as HTTPParserError {
                // The server answers it with 400 and closes the connection.
                throw error
            } catch {
                response = Response(status: .internalServerError)
            }
            try await writer.write(response: response.head, body: response.body)
        } onServerRunning: { _ in
            await opened()
        }
        try await server.run()
    }

    private static var readOnlyRefusal: Response {
        let body: String = #"{"error":"This socket is read-only: send commands to the API socket"}"# + "\n"
        return Response(
            status: .forbidden, headers: [.contentType: "application/json"],
            body: ResponseBody(byteBuffer: ByteBuffer(string: body)))
    }

    /// Made under a umask that shuts everybody out; opened when its group is right.
    private func opened() async {
        let group = routes.rule.adminGroup
        do {
            try ForeignSocket.setAccess(path: path, mode: group == nil ? 0o600 : 0o660, group: group)
        } catch {
            logger.error(
                "API socket is open to this user and root only: is the service a member of the group? (SupplementaryGroups= in its unit)",
                metadata: ["group": "\(routes.rule.adminGroupName)", "error": "\(error)"])
        }
        readiness.reach()
        routes.loop.signal.fire()
    }

    /// The web framework's own words are for those who look for them.
    private var quiet: Logger {
        var logger = logger
        logger.logLevel = max(logger.logLevel, .warning)
        return logger
    }
}
