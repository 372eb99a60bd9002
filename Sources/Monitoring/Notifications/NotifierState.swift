internal import AgentAPI
internal import AgentConfiguration
internal import HealthModel

/// Everything that the notifier remembers, without any I/O. It is stored as a whole, so nothing is ever marked as seen
/// without being queued.
struct NotifierState: Codable, Sendable {
    typealias Poll = Result<(status: StatusDocument, ledger: LedgerDocument), APIError>

    private enum CodingKeys: CodingKey {
        case node, outboxes, problems, peers, events, server, mutedUntil, mutedUntilUptime, muteSummary, uptime, cluster
    }

    private(set) var node: String
    private(set) var cluster: String?
    private(set) var server: Part?
    /// By channel name, and by `backlogName` for a mail recipient that is temporarily refused.
    private(set) var outboxes: [String: Outbox] = [:]
    private var problems: ProblemTracker = ProblemTracker()
    private var peers: PeerMemory = PeerMemory()
    private var events: EventTracker
    /// Kept here too, because the daemon may be stopped for the same maintenance.
    private var mutedUntil: Int64?
    private var mutedUntilUptime: Int64?
    private var uptime: SummedUptime?
    private var muteSummary: MuteSummary = MuteSummary()
    /// The notice ids of muted parts.
    private var mutedParts: Set<String> = []
    private var isDaemonUp: Bool = false
    /// The newest answer of the daemon, from which a message is written when it is sent.
    private var latest: (status: StatusDocument, ledger: LedgerDocument)?
    /// Channels that carry notifications.
    private var notifying: [String] = []

    init(node: String, at now: Moment) {
        self.node = node
        events = EventTracker(startingAt: now.wall)
    }

    /// The notified hardware problems that are no longer open. Their outcome is among the daemon's past problems.
    func closed(in status: StatusDocument) -> Set<String> {
        Set(problems.active.values.filter { $0.kind == .finding }.map(\.id))
            .subtracting(status.openProblems.map { Notice.id(.finding, key: $0.id) })
    }

    /// - Returns: whether the state has to be stored.
    mutating func update(_ poll: Poll, _ configuration: Configuration, at moment: Moment) -> Bool {
        let before: (EventTracker, PeerMemory, [String: ProblemTracker.Course], Int64?) = (
            events, peers, problems.courses, mutedUntilUptime
        )
        var now: Moment = moment
        uptime = uptime ?? SummedUptime(boot: now.boot, at: now.instant)
        uptime?.advance(to: now.instant, boot: now.boot)
        now.uptime = uptime?.seconds ?? 0
        events.read(wall: now.wall)
        let names: [String] = configuration.channels.flatMap(\.outboxNames)
        outboxes = outboxes.filter { names.contains($0.key) }
        let status: StatusDocument? = try? poll.get().status
        isDaemonUp = status != nil
        latest = try? poll.get()
        follow(mute: status == nil ? mutedUntil : status?.notifications?.mute?.until, at: now)
        if let status {
            // A daemon that has never read its cluster does not know the node's name.
            if status.cluster.reachable || status.standalone == true { node = status.node }
            (server, cluster) = (status.server, status.cluster.name)
            let keys: [String] = (status.notifications?.partMutes ?? []).flatMap { $0.components ?? [] }
            let repeating: [String] = status.openProblems.filter { keys.contains($0.repeats ?? "") }.map(\.id)
            mutedParts = Set(
                (keys + repeating).flatMap { [$0, "advisory/\($0)"] }.map { Notice.id(.finding, key: $0) })
        }
        notifying = configuration.channels.filter { $0.kind != .heartbeat }.map(\.name)
        var summary: MuteSummary = muteSummary
        let afterMute: Notice? = status.flatMap {
            summary.update(
                $0, isMuted: { isMuted(at: now) || mutedParts.contains($0) }, active: problems.active, at: now.wall)
        }
        let hasSummaryChanged: Bool = summary != muteSummary
        muteSummary = summary
        // The first poll after a mute finds whatever has changed during it.
        let changes: [Notice] =
            isMuted(at: now)
            ? [] : changes(in: poll, delay: configuration.notify.alarmDelay, at: now) + [afterMute].compactMap(\.self)
        let active: [Notice] = problems.active.values.filter { $0.state != .event && !mutedParts.contains($0.id) }
            .sorted { $0.id < $1.id }
        var isChanged: Bool =
            !changes.isEmpty || hasSummaryChanged || before != (events, peers, problems.courses, mutedUntilUptime)
        let isSilent: Bool = isMuted(at: now)
        if isSilent || !problems.courses.isEmpty || !problems.active.isEmpty {
            isChanged = uptime?.takeWrite(isMuted: isSilent) == true || isChanged
        }
        for name in outboxes.keys where outboxes[name]?.pending.isEmpty == false {
            let obsolete: [Notice] = outboxes[name]?.pending.filter { current($0) == nil } ?? []
            outboxes[name]?.discard(where: obsolete.contains)
        }
        for channel in configuration.channels {
            let isQueued: Bool = outboxes[channel.name, default: Outbox()].update(
                changes: changes.filter(channel.takes).map(withServer),
                active: active.filter(channel.takes).map(withServer),
                timing: channel.timing(configuration.notify), at: now)
            isChanged = isChanged || isQueued
        }
        return isChanged
    }

    private mutating func changes(in poll: Poll, delay: Duration, at now: Moment) -> [Notice] {
        switch poll {
        case .success((var status, let ledger)):
            status.node = node
            let earlier: PeerMemory = peers
            peers.update(status)
            var found: Problems = Problems(status, peers: peers, isBlockSent: events.isBlockSent, at: now.wall)
            found.present += failingChannels(at: now)
            // A part's mute does not cover its first critical fault.
            let critical: [Notice] = found.present.filter {
                $0.severity == .critical && problems.active[$0.id]?.severity != .critical
            }
            found.hide(mutedParts.subtracting(critical.map(\.id)))
            let changes: [Notice] = problems.update(found, delay: delay, at: now)
            return changes + events.update(ledger, status, peers: earlier, active: problems.active, uptime: now.uptime)
        case .failure(let error):
            var found: Problems = Problems(daemonError: error.message, node: node, at: now.wall)
            found.present += failingChannels(at: now)
            return problems.update(found, delay: delay, at: now)
        }
    }

    /// - Parameter until: as the daemon last showed it. It moves when the clock is set back.
    private mutating func follow(mute until: Int64?, at now: Moment) {
        typealias Mute = NotificationsDocument.Mute
        guard let until else { return (mutedUntil, mutedUntilUptime) = (nil, nil) }
        if mutedUntilUptime == nil || (until &- (mutedUntil ?? 0)).magnitude > Mute.rounding {
            mutedUntilUptime = Mute.uptime(of: until, at: now.clocks)
        }
        mutedUntil = until
        if !isMuted(at: now) { mutedUntilUptime = min(mutedUntilUptime ?? 0, now.uptime) }
    }

    private func isMuted(at now: Moment) -> Bool {
        guard let mutedUntil else { return false }
        return Clocks(wall: now.wall, uptime: uptime?.seconds ?? 0).age(
            of: mutedUntil, uptime: mutedUntilUptime ?? .max) < 0
    }

    private func withServer(_ notice: Notice) -> Notice {
        var named: Notice = notice
        if notice.node == node { named.server = server }
        return named
    }

    // MARK: - When to poll

    /// Time alone may bring a notice or a delivery soon.
    var isBusy: Bool {
        !isDaemonUp || problems.isSettling || outboxes.values.contains { !$0.pending.isEmpty || $0.failures > 0 }
    }

    /// For an unchanged status. Reminders and the end of a mute are due by the clock.
    var longestPollPause: Duration {
        problems.active.isEmpty && mutedUntil == nil && mutedParts.isEmpty ? .seconds(60) : .zero
    }

    /// How long to wait for a change.
    func secondsToNextTask(_ configuration: Configuration, at now: Moment) -> Int {
        var waits: [Int] = configuration.channels.filter { $0.kind == .heartbeat }.map {
            Int(outboxes[$0.name]?.wait(at: now).components.seconds ?? 0) + 1
        }
        if let mutedUntil { waits.append(max(1, Int(clamping: mutedUntil &- now.wall))) }
        if !problems.active.isEmpty { waits.append(Int(configuration.notify.repeatInterval.components.seconds / 4)) }
        return waits.min() ?? StatusWait.longest
    }

    // MARK: - Delivery

    /// The channel for the recipients that keep up, and one copy for each that has a backlog.
    func lanes(of channel: Configuration.Channel) -> [Configuration.Channel] {
        let behind: [String] = channel.to.filter { outboxes[channel.backlogName($0)] != nil }
        var main: Configuration.Channel = channel
        if behind != channel.to { main.to.removeAll(where: behind.contains) }
        return [main]
            + behind.map { address in
                var lane: Configuration.Channel = channel
                (lane.name, lane.to) = (channel.backlogName(address), [address])
                return lane
            }
    }

    func due(on lane: Configuration.Channel, at now: Moment) -> Message? {
        guard let outbox: Outbox = outboxes[lane.name], outbox.isDue(at: now) else { return nil }
        // Its absence is the only way left to say that nobody can be notified.
        let canNotify: Bool = notifying.isEmpty || notifying.contains { outboxes[$0]?.isBroken != true }
        if lane.kind == .heartbeat { return isDaemonUp && canNotify ? Message([], sender: node, dropped: 0) : nil }
        // Alertmanager would resolve an alert that is not refreshed.
        guard !outbox.pending.isEmpty, !isMuted(at: now) || lane.kind == .alertmanager else { return nil }
        let queued: [Notice] = outbox.batch(
            bytes: lane.batchBytes, except: lane.kind == .alertmanager ? [] : problems.unsettled)
        guard !queued.isEmpty else { return nil }
        var message: Message = Message(
            queued.map { current($0) ?? $0 }, sender: node, cluster: cluster, dropped: outbox.dropped,
            limit: lane.textBytes)
        message.queued = queued
        return message
    }

    /// What a queued notice says now; nil if it no longer holds and nothing else would correct it.
    private func current(_ queued: Notice) -> Notice? {
        if [.evacuation, .fencing].contains(queued.kind), let latest, latest.status.cluster.reachable {
            var status: StatusDocument = latest.status
            status.node = node
            return EventTracker.current(queued, latest.ledger, status, peers)
        }
        // The end of an earlier loss of protection is no longer true.
        if queued.state == .resolved, ProtectionProblems.isLoss(queued.id), problems.active[queued.id] != nil {
            return nil
        }
        guard queued.state != .resolved, let active: Notice = problems.active[queued.id],
            active.startedAt == queued.startedAt
        else { return queued }
        return queued.rewritten(as: active)
    }

    mutating func finish(
        _ message: Message, on lane: Configuration.Channel, failure: DeliveryFailure?, _ configuration: Configuration,
        at now: Moment
    ) {
        if let failure, failure.deferred == nil {
            outboxes[lane.name]?.failed(message, failure, at: now)
            return
        }
        outboxes[lane.name]?.delivered(
            message, refusal: failure?.refusal, timing: lane.timing(configuration.notify), at: now)
        guard let channel: Configuration.Channel = configuration.channels.first(where: { $0.name == lane.name }) else {
            if outboxes[lane.name]?.pending.isEmpty == true { outboxes[lane.name] = nil }
            return
        }
        for address in channel.to.filter({ !lane.to.contains($0) }) + (failure?.deferred ?? []) {
            outboxes[channel.backlogName(address), default: Outbox()].enqueue(message.queued)
        }
    }

    mutating func tested(_ channel: String, failure: DeliveryFailure?) {
        outboxes[channel, default: Outbox()].tested(failure)
    }

    mutating func checkedFiles(of channel: String, fault: String?) {
        outboxes[channel, default: Outbox()].fileFault = fault
    }

    mutating func makeDue() {
        for name in outboxes.keys { outboxes[name]?.makeDue() }
    }

    func health(of channel: Configuration.Channel) -> NotificationsDocument.Channel {
        let all: [Outbox] = channel.outboxNames.compactMap { outboxes[$0] }
        var health: NotificationsDocument.Channel = NotificationsDocument.Channel(
            name: channel.name, failures: all.map(\.failures).max() ?? 0,
            queued: all.reduce(0) { $0 + $1.pending.count },
            error: all.compactMap(\.fault).first, isHeartbeat: channel.kind == .heartbeat)
        health.rehearsal = outboxes[channel.name]?.rehearsal
        return health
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
    var outboxNames: [String] { [name] + to.map(backlogName) }

    fileprivate func backlogName(_ address: String) -> String { "\(name) to \(address)" }

    /// A hook's environment variable holds 128 KiB.
    fileprivate var batchBytes: Int { kind == .hook ? 20_000 : .max }

    /// Discord's Slack endpoint takes 2,000 characters, ntfy turns more than 4 KiB into an attachment, and Teams takes 28 KB.
    fileprivate var textBytes: Int { [.slack: 1800, .ntfy: 3500, .teams: 5000, .mail: 200_000][kind] ?? 21_000 }

    fileprivate func takes(_ notice: Notice) -> Bool {
        kind != .heartbeat && notice.severity >= Notice.Severity(rawValue: minimumSeverity.rawValue) ?? .warning
    }

    /// Alertmanager groups and repeats by itself, and needs its alerts refreshed.
    fileprivate func timing(_ configured: Configuration.Notify) -> Configuration.Notify {
        var timing: Configuration.Notify = configured
        if kind == .heartbeat { timing.minimumInterval = configured.heartbeatInterval }
        if kind == .alertmanager {
            (timing.groupWait, timing.minimumInterval, timing.repeatInterval) = (.zero, .zero, .seconds(60))
        }
        return timing
    }
}
