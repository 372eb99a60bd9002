internal import AgentAPI
internal import AgentConfiguration
internal import HealthModel

/// Everything that the notifier remembers, without any I/O. It is stored as a whole, so nothing is ever marked as seen
/// without being queued.
struct NotifierState: Codable, Sendable {
    typealias Poll = Result<(status: StatusDocument, ledger: LedgerDocument), APIError>

    private(set) var node: String
    /// By channel name.
    var outboxes: [String: Outbox] = [:]
    private var problems: ProblemTracker = ProblemTracker()
    private var peers: PeerMemory = PeerMemory()
    private var events: EventTracker

    init(node: String, at now: Moment) {
        self.node = node
        events = EventTracker(startingAt: now.wall)
    }

    /// - Returns: whether the state has to be stored.
    mutating func update(_ poll: Poll, _ configuration: Configuration, at now: Moment) -> Bool {
        let before: (EventTracker, PeerMemory) = (events, peers)
        var happened: [Notice] = []
        var found: Problems
        switch poll {
        case .success((var status, let ledger)):
            // A daemon that has never read its cluster does not know the node's name.
            if status.cluster.reachable || status.standalone == true { node = status.node }
            status.node = node
            happened = events.update(ledger, status, peers: peers, active: Set(problems.active.keys))
            peers.update(status)
            found = Problems(status, peers: peers, at: now.wall)
        case .failure(let error):
            found = Problems(daemonError: error.message, node: node, at: now.wall)
        }
        outboxes = outboxes.filter { name, _ in configuration.channels.contains { $0.name == name } }
        found.present += failingChannels(at: now)
        let changes: [Notice] = problems.update(found, delay: configuration.notify.alarmDelay, at: now) + happened
        let active: [Notice] = problems.active.values.sorted { $0.id < $1.id }
        var isChanged: Bool = !changes.isEmpty || before != (events, peers)
        for channel in configuration.channels {
            let isQueued: Bool = outboxes[channel.name, default: Outbox()].update(
                changes: changes.filter(channel.takes), active: active.filter(channel.takes),
                timing: channel.timing(configuration.notify), at: now)
            isChanged = isChanged || isQueued
        }
        return isChanged
    }

    func due(on channel: Configuration.Channel, at now: Moment) -> Message? {
        guard let outbox: Outbox = outboxes[channel.name] else { return nil }
        let notices: [Notice] = outbox.due(bytes: channel.messageBytes, at: now)
        return notices.isEmpty ? nil : Message(notices, sender: node, dropped: outbox.dropped)
    }

    private func failingChannels(at now: Moment) -> [Notice] {
        outboxes.filter { $0.value.failures >= Outbox.failureLimit }.map { name, outbox in
            Notice(
                .channel, key: name, .warning, node: node, component: name,
                summary: "notification channel \(name) is failing", evidence: [outbox.lastError ?? ""],
                action: "Its messages are queued and retried.", advice: "Run forewarn notify test on \(node).",
                at: now.wall)
        }
    }
}

extension Configuration.Channel {
    /// ntfy turns more than 4 KiB into an attachment, and a hook's environment variable holds 128 KiB.
    fileprivate var messageBytes: Int { kind == .ntfy ? 3500 : 20_000 }

    fileprivate func takes(_ notice: Notice) -> Bool { minimumSeverity == .warning || notice.severity == .critical }

    /// Alertmanager groups and repeats by itself, and needs its alerts refreshed.
    func timing(_ configured: Configuration.Notify) -> Configuration.Notify {
        guard kind == .alertmanager else { return configured }
        var timing: Configuration.Notify = configured
        (timing.groupWait, timing.minimumInterval, timing.repeatInterval) = (.zero, .zero, .seconds(60))
        return timing
    }
}
