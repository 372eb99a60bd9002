internal import AgentAPI
package import AgentConfiguration
internal import FoundationEssentials
internal import HealthModel
package import LinuxAccess

/// Both ends of `forewarn notify test`. The running service sends the messages, so that the test covers its user, its
/// sandbox and its access to the secrets.
package enum ChannelTest {
    struct Outcome: Codable, Equatable, Sendable {
        let channel: String
        let error: String?
        let queued: Int
    }

    private struct Reply: Codable {
        var outcomes: [Outcome] = []
        var problem: String?
    }

    package static let defaultConfiguration: String = Configuration.defaultPath
    private static let request: String = "test"

    package static func socket(_ configuration: Configuration) -> String {
        configuration.monitor.stateDirectory + "/test.sock"
    }

    /// Answers requests until cancelled.
    package static func serve(_ listener: UnixListener, notifier: Notifier, running: Configuration, path: String) async
    {
        while let connection: UnixConnection = try? await listener.accept() {
            let line: [UInt8]? = try? await connection.nextLine(
                deadline: MonotonicClock.now().advanced(by: .seconds(5)))
            guard line == Array(request.utf8) else { continue }
            let reply: Reply = await reply(notifier, running: running, path: path)
            try? await connection.send(line: [UInt8](JSONEncoder().encode(reply)))
        }
    }

    private static func reply(_ notifier: Notifier, running: Configuration, path: String) async -> Reply {
        let file: Configuration? = try? Configuration.load(path: path)
        guard file?.channels == running.channels, file?.notify == running.notify else {
            return Reply(
                problem:
                    "forewarn-monitor has not loaded the changes to \(path): run systemctl restart forewarn-monitor.")
        }
        var reply: Reply = Reply(outcomes: await notifier.test())
        // The operator's next command may be doctor, which asks the daemon.
        await notifier.reportChannels()
        do {
            _ = try await APIClient(socket: Configuration.Paths.readOnlySocket(beside: running.paths.apiSocket))
                .status()
        } catch {
            reply.problem = "forewarn-monitor cannot read the daemon, so it would miss faults. \(error)"
        }
        return reply
    }

    /// Asks the service and prints one line for each channel.
    ///
    /// - Returns: the exit code: 0, 1 if anything failed, 69 without the service, 78 for an unusable configuration.
    package static func run(configurationPath path: String) async -> Int32 {
        func fail(_ code: Int32, _ message: String) -> Int32 {
            StandardStream.error.line(message)
            return code
        }
        let reply: Reply
        do {
            let configuration: Configuration = try Configuration.load(path: path)
            guard !configuration.channels.isEmpty else {
                return fail(
                    78, "\(path) has no [[channel]]: add one, as /usr/share/doc/forewarn/guide/notifications.md shows.")
            }
            let connection: UnixConnection = try await UnixConnection.connect(path: socket(configuration))
            try await connection.send(line: request)
            let line: [UInt8]? = try await connection.nextLine(
                deadline: MonotonicClock.now().advanced(by: .seconds(90)))
            reply = try JSONDecoder().decode(Reply.self, from: Data(line ?? []))
        } catch let error as ConfigurationError {
            return fail(78, error.description)
        } catch let error as UnixSocketError where error.underlying?.isPermissionDenied == true {
            return fail(1, "Only root may send test notifications: use sudo.")
        } catch {
            return fail(69, "forewarn-monitor does not answer: systemctl status forewarn-monitor shows why.")
        }
        for outcome in reply.outcomes {
            let result: String = outcome.error.map { "FAILED: \($0)" } ?? "delivered"
            let queued: String = outcome.queued > 0 ? " (\(outcome.queued) queued)" : ""
            StandardStream.output.line(Printable.clean("\(outcome.channel): \(result)\(queued)", limit: 1000))
        }
        if reply.outcomes.contains(where: { $0.error != nil }) {
            StandardStream.output.line(
                "Correct that and test again. A channel counts as failing until it delivers, and a heartbeat stops while all do."
            )
        }
        if let problem: String = reply.problem { return fail(1, Printable.clean(problem, limit: 1000)) }
        return reply.outcomes.allSatisfy { $0.error == nil } ? 0 : 1
    }
}
