internal import AgentAPI
package import AgentConfiguration
internal import HealthModel
internal import LinuxAccess

/// Polls the daemon, stores the queue and starts deliveries. Delivery is at least once, and no channel waits for another.
package actor Notifier {
    private static let pollInterval: Duration = .seconds(2)
    private static let shutdownTime: Duration = .seconds(5)

    private let configuration: Configuration
    private let senders: [Sender]
    private let file: StateFile
    private let log: @Sendable (String) -> Void
    private var state: NotifierState
    private var sending: Set<String> = []
    private var isUnsaved: Bool = false
    private var writer: Task<Void, Never>?

    package init(_ configuration: Configuration, log: @escaping @Sendable (String) -> Void) {
        self.configuration = configuration
        self.log = log
        senders = configuration.channels.map(Sender.init)
        file = StateFile(directory: configuration.monitor.stateDirectory, log: log)
        let host: String? = configuration.node.name ?? KernelFile.line("/proc/sys/kernel/hostname")
        state = file.load() ?? NotifierState(node: host ?? "localhost", at: .now)
    }

    /// Runs until cancelled. A delivery that is cut short by the end of the process is repeated at the next start.
    package func run() async {
        guard !senders.isEmpty else { return log("No [[channel]] is configured, so nobody is notified.") }
        for (name, outbox) in state.outboxes where !senders.contains(where: { $0.channel.name == name }) {
            log("Channel \(name) is no longer configured: \(outbox.pending.count) queued notifications are dropped.")
        }
        let daemon: APIClient = APIClient(
            socket: Configuration.Paths.readOnlySocket(beside: configuration.paths.apiSocket))
        while !Task.isCancelled {
            let poll: NotifierState.Poll = await Self.poll(daemon)
            guard !Task.isCancelled else { break }
            handle(poll, at: .now)
            try? await Task.sleep(for: Self.pollInterval)
        }
        // In a task that is not cancelled.
        await Task { await flush(within: Self.shutdownTime, at: .now) }.value
    }

    /// Sends and stores what is queued without waiting for its turn: the node may be shutting down because of it.
    func flush(within limit: Duration, at now: Moment) async {
        for name in state.outboxes.keys { state.outboxes[name]?.makeDue() }
        _ = deliver(at: now)
        let deadline: MonotonicInstant = MonotonicClock.now().advanced(by: limit)
        while writer != nil || !sending.isEmpty, MonotonicClock.now() < deadline {
            try? await Task.sleep(for: .milliseconds(20))
        }
    }

    /// - Returns: the deliveries that it started.
    @discardableResult
    func handle(_ poll: NotifierState.Poll, at now: Moment) -> [Task<Void, Never>] {
        if state.update(poll, configuration, at: now) || isUnsaved { save() }
        return deliver(at: now)
    }

    private func deliver(at now: Moment) -> [Task<Void, Never>] {
        senders.compactMap { sender in
            guard let message: Message = state.due(on: sender.channel, at: now),
                sending.insert(sender.channel.name).inserted
            else { return nil }
            return Task { finish(message, on: sender.channel, error: await sender.send(message), at: now) }
        }
    }

    /// Sends a test message on every channel at once, past the queue.
    func test() async -> [ChannelTest.Outcome] {
        let notice: Notice = Notice(
            .test, key: "test", .warning, node: state.node, summary: "test notification",
            advice: "Nothing. An operator ran forewarn notify test.", at: Moment.now.wall)
        let message: Message = Message([notice], sender: state.node, dropped: 0)
        var outcomes: [ChannelTest.Outcome] = []
        for (name, attempt) in senders.map({ sender in (sender.channel.name, Task { await sender.send(message) }) }) {
            outcomes.append(
                ChannelTest.Outcome(
                    channel: name, error: await attempt.value?.description,
                    queued: state.outboxes[name]?.pending.count ?? 0))
        }
        return outcomes
    }

    private static func poll(_ daemon: APIClient) async -> NotifierState.Poll {
        do throws(APIError) {
            // The ledger first, so that the status describes the cluster after each of its entries.
            let ledger: LedgerDocument = try APIClient.decode(LedgerDocument.self, await daemon.get("/v1/ledger"))
            return .success((try await daemon.status(), ledger))
        } catch {
            return .failure(error)
        }
    }

    private func finish(_ message: Message, on channel: Configuration.Channel, error: DeliveryFailure?, at now: Moment)
    {
        sending.remove(channel.name)
        if let error {
            state.outboxes[channel.name]?.failed(message, error, at: now)
        } else {
            state.outboxes[channel.name]?.delivered(message, timing: channel.timing(configuration.notify), at: now)
        }
        save()
        if let error {
            log("Channel \(channel.name) failed and will be retried: \(error)")
        } else if message.notifications.contains(where: { $0.state != .reminder }) {
            log("Channel \(channel.name) delivered: \(message.title)")
        }
    }

    /// Stores the newest state in the background. After a failure the next poll tries again.
    private func save() {
        isUnsaved = true
        guard writer == nil else { return }
        writer = Task {
            var isStored: Bool = true
            while isUnsaved, isStored {
                isUnsaved = false
                isStored = await file.save(state)
            }
            (isUnsaved, writer) = (!isStored, nil)
        }
    }
}
