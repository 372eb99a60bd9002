internal import Dispatch
internal import Synchronization

/// Answers the commands of the idle heartbeat through Pacemaker's client library, which saves starting a process.
/// After any failure it runs the command instead, so errors keep their usual text and deadline.
final class DirectRunner: CommandRunner {
    typealias Exchange = @Sendable (DirectRequest, ContinuousClock.Instant) -> XMLTree?

    /// A hung or incompatible daemon is asked directly no more often than this.
    private static let retryInterval: Duration = .seconds(30)

    private let commands: any CommandRunner
    private let patience: Duration
    private let exchange: Exchange
    /// The library blocks, and is not thread-safe.
    private let queue: DispatchQueue = DispatchQueue(label: "forewarn.pacemaker")
    private let retryAt: Mutex<ContinuousClock.Instant> = Mutex(.now)

    init(
        commands: any CommandRunner, patience: Duration = .seconds(2),
        exchange: @escaping Exchange = PacemakerLibrary().ask
    ) {
        self.commands = commands
        self.patience = patience
        self.exchange = exchange
    }

    func run(_ command: PacemakerCommand) async -> CommandResult {
        if let request: DirectRequest = DirectRequest(command), retryAt.withLock({ $0 <= .now }) {
            if let result: CommandResult = await reply(to: request).flatMap(request.result) { return result }
            retryAt.withLock { $0 = .now + Self.retryInterval }
        }
        return await commands.run(command)
    }

    private func reply(to request: DirectRequest) async -> XMLTree? {
        let deadline: ContinuousClock.Instant = .now + patience
        let reply: OneShot<XMLTree?> = OneShot()
        queue.async { [exchange] in reply.fulfil(exchange(request, deadline)) }
        let timer: Task<Void, Never> = Task {
            try? await Task.sleep(until: deadline)
            reply.fulfil(nil)
        }
        defer { timer.cancel() }
        return await reply.value()
    }
}
