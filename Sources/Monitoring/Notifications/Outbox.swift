internal import AgentAPI
internal import AgentConfiguration
internal import HealthModel

/// The bounded queue of one channel, and when it is due: grouping, rate limit, reminders and retries.
struct Outbox: Codable, Sendable {
    private enum CodingKeys: CodingKey {
        case pending, dropped, failures, lastError, remindedAt, remindedAtUptime
    }

    static let capacity: Int = 200
    /// After so many attempts, about six minutes, a channel's failure is a problem itself.
    static let failureLimit: Int = 9

    /// Oldest first.
    private(set) var pending: [Notice] = []
    /// Lost to the capacity, or rejected, since the last delivery.
    private(set) var dropped: Int = 0
    /// Consecutive failed attempts.
    private(set) var failures: Int = 0
    private(set) var lastError: String?
    /// Recipients that refused the last message for good. Not stored: a corrected address takes a restart.
    private var refusal: String?
    /// nil for a new channel, which is sent the active problems at once.
    private var remindedAt: Int64?
    private var remindedAtUptime: Int64?
    private var notBefore: MonotonicInstant?
    /// Notices in one message; halved by each rejection, until the queue is empty.
    private var batchLimit: Int = Outbox.capacity

    /// For `forewarn rehearse`.
    private(set) var rehearsal: NotificationsDocument.Delivery?

    /// Why a secret or the hook cannot be used.
    var fileFault: String?

    /// One failed attempt is no fault yet.
    var isBroken: Bool { failures > 1 || fileFault != nil }
    /// Why it does not reach everybody.
    var fault: String? { fileFault ?? (failures > 1 ? lastError : refusal) }

    /// - Returns: whether anything was queued.
    mutating func update(changes: [Notice], active: [Notice], timing: Configuration.Notify, at now: Moment) -> Bool {
        var additions: [Notice] = changes
        let silence: Duration? = remindedAt.map { .seconds(now.clocks.age(of: $0, uptime: remindedAtUptime)) }
        if active.isEmpty || silence ?? timing.repeatInterval >= timing.repeatInterval {
            (remindedAt, remindedAtUptime) = (now.wall, now.uptime)
            let queued: Set<String> = Set((pending + changes).map(\.id))
            for var problem in active where !queued.contains(problem.id) {
                problem.state = .reminder
                additions.append(problem)
            }
        }
        guard !additions.isEmpty else { return false }
        if pending.isEmpty { notBefore = max(notBefore ?? now.instant, now.instant.advanced(by: timing.groupWait)) }
        // A page or a rehearsal does not wait for `min_interval`, only for a channel that is failing.
        if failures == 0,
            additions.contains(where: {
                $0.severity == .critical && [.firing, .event].contains($0.state) || $0.isRehearsal == true
            })
        {
            notBefore = min(notBefore ?? now.instant, now.instant.advanced(by: timing.groupWait))
        }
        enqueue(additions)
        return true
    }

    mutating func enqueue(_ notices: [Notice]) {
        for var notice in notices {
            // A change is relative to what this channel was sent, and it has not been sent the beginning.
            if notice.state == .firing, notice.change != .unobserved,
                let last: Notice = pending.last(where: { $0.id == notice.id }),
                last.state == .firing, last.change == nil || last.change == .flapping,
                last.startedAt == notice.startedAt
            {
                notice.change = last.change
            }
            pending.removeAll {
                $0.id == notice.id
                    && ($0.state == .reminder
                        || ($0.state == notice.state && ($0.severity <= notice.severity || $0.state == .event)))
            }
            pending.append(notice)
            guard pending.count > Self.capacity else { continue }
            // A problem is repeated by a reminder; an event is not.
            pending.remove(at: pending.firstIndex { $0.state != .event } ?? 0)
            dropped += 1
        }
    }

    mutating func discard(where isObsolete: (Notice) -> Bool) { pending.removeAll(where: isObsolete) }

    func isDue(at now: Moment) -> Bool { now.instant >= notBefore ?? now.instant }

    func wait(at now: Moment) -> Duration { notBefore.map(now.instant.age) ?? .zero }

    /// The notices whose text fits into `bytes`, and at least one: critical ones first, and each end after its beginning.
    func batch(bytes: Int, except waiting: Set<String> = []) -> [Notice] {
        var pending: [Notice] = pending.filter { !waiting.contains($0.id) }
        // Real news must not arrive under the title of a rehearsal, so it goes first and alone.
        if pending.contains(where: { $0.isRehearsal != true }) { pending.removeAll { $0.isRehearsal == true } }
        let urgent: Set<String> = Set(pending.filter { $0.severity == .critical }.map(\.id))
        var groups: [String: [Notice]] = Dictionary(grouping: pending, by: \.id)
        let ordered: [Notice] = (pending.filter { urgent.contains($0.id) } + pending).flatMap {
            groups.removeValue(forKey: $0.id) ?? []
        }
        var room: Int = bytes
        let fitting: ArraySlice<Notice> = ordered.prefix(batchLimit).prefix { notice in
            // As long as when it fired: the JSON of a resolved problem still has its evidence.
            var whole: Notice = notice
            whole.endedAt = nil
            room -= whole.text.utf8.count + 2
            return room >= 0
        }
        return Array(ordered.prefix(max(1, fitting.count)))
    }

    mutating func delivered(_ message: Message, refusal: String?, timing: Configuration.Notify, at now: Moment) {
        pending.removeAll(where: message.queued.contains)
        let tests: [Notice] = message.notifications.filter { $0.isRehearsal == true && $0.state != .reminder }
        if !tests.isEmpty {
            rehearsal = NotificationsDocument.Delivery(
                time: now.wall, title: message.title, isEnd: tests.contains { $0.state == .resolved })
        }
        if pending.isEmpty { batchLimit = Self.capacity }
        dropped -= message.dropped
        (failures, lastError, self.refusal) = (0, nil, refusal)
        notBefore = now.instant.advanced(
            by: pending.contains { $0.isRehearsal == true } ? .zero : timing.minimumInterval)
    }

    /// An operator's test counts at once.
    mutating func tested(_ failure: DeliveryFailure?) {
        guard let failure else { return (failures, lastError, refusal, notBefore) = (0, nil, nil, nil) }
        if failure.deferred != nil {
            refusal = failure.reason
        } else {
            (failures, lastError) = (max(2, failures), failure.reason)
        }
    }

    mutating func makeDue() { notBefore = nil }

    mutating func failed(_ message: Message, _ failure: DeliveryFailure, at now: Moment) {
        (failures, lastError) = (failures + 1, failure.reason)
        if failure.isRejection {
            batchLimit = max(1, message.notifications.count / 2)
            // Only after the failure was reported: a wrong `type` is rejected too, and can be corrected.
            if message.notifications.count == 1, failures > Self.failureLimit {
                pending.removeAll(where: message.queued.contains)
                dropped += 1
            }
        }
        notBefore = now.instant.advanced(by: .seconds(max(failure.retryAfter, min(120, 1 << min(failures, 7)))))
    }
}
