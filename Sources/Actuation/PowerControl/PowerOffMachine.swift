internal import HealthModel

/// Decides each step of one power-off, and when it is confirmed (invariant I4). It has no clock and does no I/O:
/// `PowerLink.run` performs each step and returns the result as an event.
struct PowerOffMachine: Hashable {
    struct Reading: Hashable {
        var state: ChassisPowerState
        /// The state is at least as new as this.
        var sentAt: MonotonicInstant
        var receivedAt: MonotonicInstant
        /// Each session has its own number.
        var session: Int
        /// The request was repeated, so an earlier response may be lost.
        var mayHideAnother: Bool = false
        var unknownReason: String?
    }

    enum Event {
        case connected
        case reading(Reading)
        case isStarting(Bool)
        case accepted
        case failure(PowerError)
        case deadline
    }

    enum Request: Hashable {
        /// Wait, and have a session open. Answered by `connected` or `deadline`.
        case connect(after: PowerPause)
        /// Answered by `reading`. `isVerified` is false if an "off" will not be relied on.
        case read(isVerified: Bool)
        /// Answered by `isStarting`.
        case askIfStarting
        /// Answered by `accepted`.
        case cut
    }

    enum Step {
        /// Any request can also be answered by `failure`.
        case request(Request)
        case confirmed(PowerController.MeasuredOff)
        case failed(PowerError)
    }

    private enum Awaited: Hashable {
        case session
        case reading
        case startAnswer(about: Reading)
        case commandAnswer(Occasion)
    }

    /// What the chassis read when the command was given.
    private enum Occasion {
        case notOff
        case off
        case refutedOff
    }

    static let firstStep: Step = .request(.connect(after: .none))
    static let contradiction: String = "it reads on right after \"off\", without a power-on command"

    private let device: String
    private let startedAt: MonotonicInstant
    private let isToBeCut: Bool
    private let isDisproved: Bool
    private let powerWait: Duration

    private var awaited: Awaited = .session
    private var confirmation: PowerConfirmation = PowerConfirmation()
    private var cache: CachedPowerGuard?
    private var start: StartingBMCGuard
    private var command: RepeatedCommand = RepeatedCommand()
    // A BMC that lost its mains with the node answers before it knows its users. An unknown name locks no account.
    private var retries: PowerRetries = PowerRetries(awaiting: [.usernameRejected, .notFound])
    private(set) var hasReadOn: Bool
    /// No "off" counts before the BMC has answered a command. A cached or refuted one has stricter rules for that.
    private var needsOrder: Bool

    // These only describe the result.
    private var firstOffAt: MonotonicInstant?
    private var lastState: ChassisPowerState?
    private var reason: String?

    /// - Parameters:
    ///   - isToBeCut: an earlier "off" was refuted, so the command is given even if the chassis reads off.
    ///   - isDisproved: this BMC has read "off" beside its running node.
    init(device: String, timing: PowerTiming, isToBeCut: Bool, isDisproved: Bool, startedAt: MonotonicInstant) {
        self.device = device
        self.startedAt = startedAt
        self.isToBeCut = isToBeCut
        self.isDisproved = isDisproved
        // The readings of a refuted BMC do not show when the power goes, so it gets the time that the slowest need.
        powerWait = isToBeCut ? max(timing.powerWait, PowerTiming.longestCut) : timing.powerWait
        cache = timing.cacheTime.map { CachedPowerGuard(cacheTime: $0) }
        start = StartingBMCGuard(powerWait: powerWait)
        hasReadOn = isToBeCut
        needsOrder = timing.cacheTime == nil && !isToBeCut
    }

    /// The deadline must be no earlier than this, to leave time for the confirmation after a wait for the cache.
    var earliestDeadline: MonotonicInstant? { cache?.waitEnd?.advanced(by: PowerTiming.confirmationTime) }

    mutating func handle(_ event: Event, at time: PowerTime) -> Step {
        switch (awaited, event) {
        case (.session, .connected):
            if let settled, time.now < settled { return readAgain(notBefore: settled, at: time) }
            awaited = .reading
            return .request(.read(isVerified: cache?.needsCommand != true))
        case (.reading, .reading(let reading)):
            return received(reading, at: time)
        case (.startAnswer(let reading), .isStarting(let isStarting)):
            start.answered(isStarting, beside: reading.state)
            return judge(reading, at: time)
        case (.startAnswer(let reading), .failure) where reading.state == .on:
            // A BMC that ignores this question is still told to power off.
            start.answered(false, beside: .on)
            return judge(reading, at: time)
        case (.commandAnswer(.off), .accepted):
            return ordered(waiting: powerWait, at: time)
        case (.commandAnswer(.off), .failure(let error)) where error.code == .commandRejected:
            return ordered(waiting: .zero, at: time)
        case (.commandAnswer(let occasion), .accepted):
            return accepted(occasion, at: time)
        case (_, .failure(let error)):
            return failed(explained(error), at: time)
        case (_, .deadline):
            return .failed(overdue)
        case (_, .connected), (_, .reading), (_, .isStarting), (_, .accepted):
            return .failed(PowerError(.system, device: device, detail: "a response arrived without a request"))
        }
    }

    // MARK: - Readings

    /// After a refuted "off", no reading counts before this. A failed session does not shorten the wait.
    private var settled: MonotonicInstant? { isToBeCut ? command.givenAt?.advanced(by: powerWait) : nil }

    private mutating func received(_ reading: Reading, at time: PowerTime) -> Step {
        if let settled, reading.sentAt < settled { return readAgain(notBefore: settled, at: time) }
        lastState = reading.state
        hasReadOn = hasReadOn || reading.state == .on
        // No command either: in a split, it could end the only node that is able to fence.
        if reading.state == .off, !hasReadOn, isDisproved { return .failed(BMCCrossCheck.refusal(device)) }
        guard start.needsAnswer(about: reading.state, at: reading.receivedAt) else { return judge(reading, at: time) }
        awaited = .startAnswer(about: reading)
        return .request(.askIfStarting)
    }

    /// An "off" counts only if neither guard doubts it. `PowerConfirmation` then decides whether enough have been read.
    private mutating func judge(_ reading: Reading, at time: PowerTime) -> Step {
        let needsCommand: Bool = cache?.needsCommand == true
        var state: ChassisPowerState = start.isDoubted ? .unknown : reading.state
        reason = reading.unknownReason
        firstOffAt = state == .off && !needsCommand ? firstOffAt ?? reading.receivedAt : nil
        if cache?.doubts(state, at: reading.sentAt) == true {
            reason = "that may be a cached state; see power_cache_time"
            if let cache, !needsCommand {
                let duration: Duration = reading.sentAt.age(at: reading.receivedAt)
                return readAgain(notBefore: cache.nextReading(after: reading.receivedAt, taking: duration), at: time)
            }
            state = .unknown
        }
        if state == .off, needsOrder { return cut(.off) }
        switch confirmation.observed(
            state, sentAt: reading.sentAt, receivedAt: reading.receivedAt, session: reading.session,
            mayHideAnother: reading.mayHideAnother)
        {
        case .confirmed where isToBeCut && command.givenAt == nil:
            return cut(.refutedOff)
        case .confirmed:
            return confirm(reading, at: time)
        case .readAgain(let instant):
            command.tookEffect()
            return readAgain(notBefore: instant, inNewSession: true, at: time)
        case .notOff where needsCommand || command.isDue(at: reading.receivedAt, slowestAnswer: time.slowestAnswer):
            return cut(.notOff)
        case .notOff:
            return readAgain(notBefore: reading.receivedAt.advanced(by: command.poll()), at: time)
        }
    }

    private mutating func readAgain(notBefore instant: MonotonicInstant, inNewSession: Bool = false, at time: PowerTime)
        -> Step
    {
        guard !time.isLate else { return .failed(overdue) }
        retries.answered()
        awaited = .session
        return .request(.connect(after: .until(instant, inNewSession: inNewSession)))
    }

    /// The only place that reports success.
    private func confirm(_ reading: Reading, at time: PowerTime) -> Step {
        guard !time.isLate else { return .failed(overdue) }
        return .confirmed(
            PowerController.MeasuredOff(
                outcome: cache?.hasSeenOn ?? command.wasGiven ? .poweredOff : .alreadyOff,
                untilOff: startedAt.age(at: firstOffAt ?? reading.receivedAt),
                untilConfirmed: startedAt.age(at: reading.receivedAt)))
    }

    // MARK: - The command

    private mutating func cut(_ occasion: Occasion) -> Step {
        if occasion != .off { command.willGive() }
        // A change from "on" shows that the command has arrived, even if its answer is lost.
        if lastState == .on { needsOrder = false }
        awaited = .commandAnswer(occasion)
        return .request(.cut)
    }

    /// Many BMCs reject the command for a chassis that is off.
    private mutating func ordered(waiting pause: Duration, at time: PowerTime) -> Step {
        needsOrder = false
        return readAgain(notBefore: time.now.advanced(by: pause), at: time)
    }

    private mutating func accepted(_ occasion: Occasion, at time: PowerTime) -> Step {
        needsOrder = false
        let pause: Duration = command.givenAt == nil ? powerWait : .zero
        command.given(at: time.now)
        if occasion == .refutedOff { forgetReadings() } else { cache?.commandAccepted() }
        return readAgain(notBefore: time.now.advanced(by: pause), at: time)
    }

    // MARK: - Failures

    private func explained(_ error: PowerError) -> PowerError {
        guard case .commandAnswer(let occasion) = awaited, error.code != .interrupted else { return error }
        // A BMC that wrongly reads off and takes no command has cut nothing.
        if occasion == .refutedOff { return PowerError(.notConfirmed, device: device, detail: Self.contradiction) }
        // An unclear state explains a rejection better than the BMC does.
        guard error.code == .commandRejected, let reason else { return error }
        return PowerError(error.code, device: device, detail: "\(error.detail); \(reason)")
    }

    private mutating func failed(_ error: PowerError, at time: PowerTime) -> Step {
        forgetReadings()
        cache?.failed(error)
        start.failed(error)
        guard let pause: PowerPause = retries.failed(error, at: time) else { return .failed(error) }
        awaited = .session
        return .request(.connect(after: pause))
    }

    private mutating func forgetReadings() {
        confirmation.failed()
        firstOffAt = nil
    }

    private var overdue: PowerError {
        if let error: PowerError = retries.lastFailure { return error }
        if start.isDoubted { return PowerError(.notConfirmed, device: device, detail: StartingBMCGuard.doubt) }
        return PowerError(wanted: .off, lastRead: lastState, reason: reason, device: device)
    }
}
