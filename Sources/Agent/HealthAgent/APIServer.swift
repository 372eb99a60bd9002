internal import AgentAPI
internal import AgentConfiguration
internal import LinuxAccess
package import Logging
internal import NIOHTTP1
internal import ServiceLifecycle
internal import Synchronization
internal import WebServing

/// HTTP/1.1 on two Unix sockets: one for `forewarn` and scripts, and a read-only one for monitoring.
package struct APIServer: Service {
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
        try await cancelWhenGracefulShutdown {
            async let readers: Void = serveReaders()
            try await serve(on: path, isReadOnly: false, opened: opened)
            await readers
        }
    }

    /// A failure here costs monitoring, and does not stop the daemon.
    private func serveReaders() async {
        let path: String = Configuration.Paths.readOnlySocket(beside: path)
        do {
            try UnixListener.makeWay(for: path)
            try await serve(on: path, isReadOnly: true) {
                do {
                    guard let group: UInt32 = try UserDatabase.gid(named: ReadAccess.group) else { return }
                    try ForeignSocket.setAccess(path: path, mode: 0o660, group: group)
                } catch {
                    logger.error(
                        "forewarn-monitor cannot use the read-only socket: add the daemon's user to the group",
                        metadata: ["group": "\(ReadAccess.group)", "error": "\(error)"])
                }
            }
        } catch {
            logger.error("read-only socket cannot be opened", metadata: ["path": "\(path)", "error": "\(error)"])
        }
    }

    private func serve(on path: String, isReadOnly: Bool, opened: () -> Void) async throws {
        var server: WebServer = WebServer { await routes.respond(to: $0, isReadOnly: isReadOnly) }
        // The monitor's report on its channels is the largest request.
        (server.requestLimit, server.timeout) = (64 * 1024, .seconds(30))
        server.refusal = { APIRoutes.refusal(.badRequest, $0) }
        try await server.run(onSocket: path, listening: opened)
    }

    /// Made under a umask that shuts everybody out; opened when its group is right.
    private func opened() {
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
}
