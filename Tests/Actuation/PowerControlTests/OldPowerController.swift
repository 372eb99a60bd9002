import HealthModel

@testable import PowerControl

/// Switches one chassis on and off through its BMC, and believes only what it reads back.
struct OldPowerController {
    typealias OffOutcome = PowerController.OffOutcome
    typealias MeasuredOff = PowerController.MeasuredOff
    typealias OnOutcome = PowerController.OnOutcome
    typealias RebootOutcome = PowerController.RebootOutcome

    private let device: String
    private let transport: any PowerTransport
    private let clock: any PowerClock
    private let timing: PowerTiming
    private let note: (String) -> Void
    /// nil for a caller that does not rely on an "off".
    var crossCheck: BMCCrossCheck?

    /// - Parameters:
    ///   - device: the BMC's name, for sentences.
    ///   - note: takes a line about every step, for a person who asked for it.
    init(
        device: String, transport: any PowerTransport, clock: any PowerClock, timing: PowerTiming,
        note: @escaping (String) -> Void = { _ in }
    ) {
        self.device = device
        self.transport = transport
        self.clock = clock
        self.timing = timing
        self.note = note
    }

    /// Reads the chassis power; `.on` or `.off`.
    ///
    /// - Parameter isToBeBelieved: false for who asks only whether the BMC can be asked: an "off" of one that is starting
    ///   counts as well.
    /// - Throws: `PowerError` when that cannot be read within the login timeout.
    func status(isToBeBelieved: Bool = true) throws(PowerError) -> ChassisPowerState {
        try crossChecked(readStatus(isToBeBelieved: isToBeBelieved), isToBeBelieved: isToBeBelieved)
    }

    /// - Returns: the newest reading.
    /// - Throws: if the cluster disproves an "off".
    func crossChecked(_ state: ChassisPowerState, isToBeBelieved: Bool) throws(PowerError) -> ChassisPowerState {
        try crossCheck?.judge(state, device: device, clock: clock) { () throws(PowerError) in
            try readStatus(isToBeBelieved: isToBeBelieved)
        } ?? state
    }

    private func readStatus(isToBeBelieved: Bool) throws(PowerError) -> ChassisPowerState {
        var isDoubted = false
        var reason: String?
        return try persistence(statusDeadline(), allowance: timing.loginAllowance).run {
            (session, _) throws(PowerError) in
            let state = try session.readPower()
            note("chassis power reads \(state.rawValue)")
            reason = session.unknownPowerReason
            isDoubted = false
            if state == .off, isToBeBelieved { isDoubted = try session.isStarting() }
            guard state == .unknown || isDoubted else { return .done(state) }
            return .again(notBefore: clock.now().advanced(by: PowerTiming.longestPoll), inNewSession: false)
        } failed: { _ in
        } overdue: {
            PowerError(
                .notConfirmed, device: device,
                detail: isDoubted ? Self.doubt : reason ?? "it does not say whether the power is on or off")
        }
    }

    /// Cuts the power and proves it (invariant I4).
    ///
    /// - Throws: `PowerError` whenever off was not confirmed before the deadline, for whatever reason.
    func off() throws(PowerError) -> OffOutcome {
        try measureOff().outcome
    }

    /// As `off`, with the times that it took.
    func measureOff() throws(PowerError) -> MeasuredOff {
        try off(by: offDeadline(), isToBeCut: false)
    }

    /// - Parameter isToBeCut: the power-down is given also where the chassis reads off already, because that was refuted.
    private func off(by deadline: PowerDeadline, isToBeCut: Bool) throws(PowerError) -> MeasuredOff {
        var hasReadOn: Bool = isToBeCut
        let result: MeasuredOff = try confirmOff(by: deadline, isToBeCut: isToBeCut, hasReadOn: &hasReadOn)
        // A change from "on" needs no witness, so the usual fencing never waits for the cluster.
        let state: ChassisPowerState = try crossChecked(hasReadOn ? .on : .off, isToBeBelieved: true)
        return hasReadOn || state == .off ? result : try off(by: deadline, isToBeCut: true)
    }

    private func confirmOff(by deadline: PowerDeadline, isToBeCut: Bool, hasReadOn: inout Bool) throws(PowerError)
        -> MeasuredOff
    {
        let startedAt: MonotonicInstant = clock.now()
        var firstOffAt: MonotonicInstant?
        var confirmation = PowerConfirmation()
        var command = OldRepeatedCommand()
        var cache: CachedPowerGuard? = timing.cacheTime.map { CachedPowerGuard(cacheTime: $0) }
        var reason: String?
        var lastState: ChassisPowerState?
        // Some say for ever that they are starting, and know the power all the same: those that said it beside "on" too, and
        // have answered ever since, so that they did not restart in between.
        var startsWhileOn: Bool?
        var answeredAt: MonotonicInstant?
        var isDoubted = false
        // What such a BMC says is no sign of when the power goes, so that it gets the time that the slowest need.
        let powerWait = isToBeCut ? max(timing.powerWait, PowerTiming.longestCut) : timing.powerWait
        var persistence = persistence(deadline)
        // One that lost its mains together with the node answers before it knows its users; no account is locked by a name.
        persistence.awaited = [.usernameRejected, .notFound]
        persistence.laterDeadline = { cache?.waitEnd?.advanced(by: PowerTiming.confirmationTime) }
        return try persistence.run { (session, number) throws(PowerError) in
            let askedAt: MonotonicInstant = clock.now()
            // A session that failed in between does not shorten the wait.
            let settled: MonotonicInstant? = isToBeCut ? command.givenAt?.advanced(by: powerWait) : nil
            if let settled, askedAt < settled { return .again(notBefore: settled, inNewSession: false) }
            let needsCommand: Bool = cache?.needsCommand == true
            var state = try needsCommand ? session.readUnverifiedPower() : session.readPower()
            let sentAt: MonotonicInstant = session.readingSentAt ?? askedAt
            if let settled, sentAt < settled { return .again(notBefore: settled, inNewSession: false) }
            let receivedAt = clock.now()
            lastState = state
            note("chassis power reads \(state.rawValue) (session \(number))")
            hasReadOn = hasReadOn || state == .on
            // No command either: in a split, it could end the only node that is able to fence.
            if state == .off, !hasReadOn, crossCheck?.isDisproved == true { throw BMCCrossCheck.refusal(device) }
            // No BMC restarts in less, and a slow one needs most of it for a new session.
            if let answeredAt, answeredAt.age(at: receivedAt) > .seconds(5) + powerWait { startsWhileOn = nil }
            answeredAt = receivedAt
            // Whoever does not answer that is switched off all the same.
            if state == .on, startsWhileOn == nil { startsWhileOn = (try? session.isStarting()) ?? false }
            isDoubted = false
            if state == .off, startsWhileOn != true { isDoubted = try session.isStarting() }
            if isDoubted {
                note(Self.doubt)
                state = .unknown
            }
            reason = session.unknownPowerReason
            firstOffAt = state == .off && !needsCommand ? firstOffAt ?? receivedAt : nil
            if cache?.doubts(state, at: sentAt) == true {
                reason = "that may be a cached state; see power_cache_time"
                if let cache, !needsCommand {
                    let next: MonotonicInstant = cache.nextReading(
                        after: receivedAt, taking: sentAt.age(at: receivedAt))
                    return .again(notBefore: next, inNewSession: false)
                }
                state = .unknown
            }
            let mayHide = sentAt.age(at: receivedAt) >= session.repeatsAfter
            if mayHide { note("the request was repeated: an earlier response may be lost") }
            switch confirmation.observed(
                state, sentAt: sentAt, receivedAt: receivedAt, session: number, mayHideAnother: mayHide)
            {
            case .confirmed:
                guard isToBeCut, command.givenAt == nil else {
                    return .done(
                        MeasuredOff(
                            outcome: cache?.hasSeenOn ?? command.wasGiven ? .poweredOff : .alreadyOff,
                            untilOff: startedAt.age(at: firstOffAt ?? receivedAt),
                            untilConfirmed: startedAt.age(at: receivedAt)))
                }
                do throws(PowerError) {
                    try cut(session, &command)
                } catch {
                    // Who calls it off and takes no command has cut nothing.
                    guard error.code != .interrupted else { throw error }
                    throw PowerError(.notConfirmed, device: device, detail: Self.contradiction)
                }
                confirmation.failed()
                firstOffAt = nil
                return .again(notBefore: clock.now().advanced(by: powerWait), inNewSession: false)
            case .readAgain(let instant):
                command.tookEffect()
                return .again(notBefore: instant, inNewSession: true)
            case .notOff:
                guard needsCommand || command.isDue(at: receivedAt, pace: transport.pace) else {
                    return .again(notBefore: receivedAt.advanced(by: command.poll()), inNewSession: false)
                }
                let pause: Duration = command.givenAt == nil ? powerWait : .zero
                do throws(PowerError) {
                    try cut(session, &command)
                } catch {
                    // An unclear state explains a rejection better than the BMC does.
                    guard error.code == .commandRejected, let reason else { throw error }
                    throw PowerError(error.code, device: device, detail: "\(error.detail); \(reason)")
                }
                cache?.commandAccepted()
                return .again(notBefore: clock.now().advanced(by: pause), inNewSession: false)
            }
        } failed: { error in
            cache?.failed(error)
            confirmation.failed()
            firstOffAt = nil
            // An error code is an answer, and normal while the chassis changes.
            if error.code != .bmcError, error.code != .busy { startsWhileOn = nil }
        } overdue: {
            isDoubted
                ? PowerError(.notConfirmed, device: device, detail: Self.doubt)
                : overdue(wanted: .off, lastState, reason)
        }
    }

    private func cut(_ session: any PowerSession, _ command: inout OldRepeatedCommand) throws(PowerError) {
        // Told to end since the power was read: no command follows.
        try clock.endIfInterrupted(device)
        command.willGive()
        try session.powerDown()
        note("power-down accepted")
        command.given(at: clock.now())
    }

    /// Switches the power on and reads it back once.
    ///
    /// - Throws: `PowerError` when on was not read before the deadline.
    func on() throws(PowerError) -> OnOutcome {
        var isOnUntold = false
        let timeout: Duration = timing.powerTimeout + timing.powerWait
        return try on(by: deadline(in: timeout, atMost: timeout), isOnUntold: &isOnUntold)
    }

    /// Off as `off`, then on; the off part decides.
    ///
    /// - Throws: `PowerError` when off was not confirmed; the power-up is not even tried then.
    func reboot() throws(PowerError) -> RebootOutcome {
        let deadline: PowerDeadline = offDeadline()
        var isRefuted = false
        for _ in 0..<2 {
            let remaining = clock.now().remaining(until: deadline.instant(at: transport.pace))
            guard !isRefuted || remaining > PowerTiming.shortestBudget else { break }
            _ = try off(by: deadline, isToBeCut: isRefuted)
            note("off is confirmed, powering up")
            var failure: PowerError?
            do throws(PowerError) {
                _ = try on(
                    by: statusDeadline(plus: timing.powerWait), allowance: timing.loginAllowance, isOnUntold: &isRefuted
                )
            } catch {
                failure = error
            }
            guard isRefuted else { return RebootOutcome(powerUpFailure: failure) }
            note("it reads on, and no power-on was sent: it was never off, or does not stay off")
        }
        throw PowerError(
            .notConfirmed, device: device, detail: Self.contradiction
        )
    }
}

// MARK: - Parts

extension OldPowerController {
    private static let contradiction = "it reads on right after \"off\", without a power-on command"
    /// It may not have found out yet how the chassis is.
    private static let doubt =
        "it says \"off\" while it is starting or being updated, which is not trusted; restart the BMC if that does not end"

    /// - Parameter isOnUntold: whether it read on before a power-up was given, also if that came after the deadline.
    private func on(by deadline: PowerDeadline, allowance: Duration = .zero, isOnUntold: inout Bool) throws(PowerError)
        -> OnOutcome
    {
        isOnUntold = false
        var command = OldRepeatedCommand(limit: 1 + timing.powerUpRetries)
        var lastState: ChassisPowerState?
        return try persistence(deadline, allowance: allowance).run {
            (session, number) throws(PowerError) in
            let state = try session.readUnverifiedPower()
            lastState = state
            note("chassis power reads \(state.rawValue) (session \(number))")
            isOnUntold = state == .on && !command.wasGiven
            if state == .on { return .done(command.wasGiven ? .poweredOn : .alreadyOn) }
            let now = clock.now()
            guard command.isDue(at: now, pace: transport.pace) else {
                return .again(notBefore: now.advanced(by: command.poll()), inNewSession: false)
            }
            try clock.endIfInterrupted(device)
            let pause: Duration = command.givenAt == nil ? timing.powerWait : .zero
            command.willGive()
            try session.powerUp()
            note("power-up accepted")
            command.given(at: clock.now())
            return .again(notBefore: clock.now().advanced(by: pause), inNewSession: false)
        } failed: { _ in
        } overdue: {
            overdue(wanted: .on, lastState)
        }
    }

    private func persistence(_ deadline: PowerDeadline, allowance: Duration = .zero) -> PowerPersistence {
        PowerPersistence(
            device: device, transport: transport, clock: clock, timing: timing, limit: deadline, note: note,
            loginAllowance: allowance)
    }

    private func offDeadline() -> PowerDeadline {
        deadline(in: timing.powerTimeout + timing.powerWait, atMost: timing.longestOff)
    }

    private func statusDeadline(plus pause: Duration = .zero) -> PowerDeadline {
        deadline(in: timing.loginTimeout + pause, atMost: timing.longestStatus + pause)
    }

    private func deadline(in timeout: Duration, atMost longest: Duration) -> PowerDeadline {
        PowerDeadline(from: clock.now(), timeout: timeout, longest: longest, answerTimeout: timing.loginTimeout)
    }

    private func overdue(wanted: ChassisPowerState, _ last: ChassisPowerState?, _ reason: String? = nil) -> PowerError {
        let read = last.map { "it last read \($0.rawValue)" } ?? "it was never read"
        return PowerError(
            .notConfirmed, device: device,
            detail: "wanted \(wanted.rawValue), \(read)" + (reason.map { ": \($0)" } ?? ""))
    }
}

/// A power command that is given again when it was accepted and shows no effect.
private struct OldRepeatedCommand {
    /// When the BMC last accepted it.
    private(set) var givenAt: MonotonicInstant?
    private var isExpectedToShow = false
    private var left: Int
    private var pauses = Backoff(from: PowerTiming.shortestPoll, to: PowerTiming.longestPoll)

    init(limit: Int = .max) {
        left = limit
    }

    /// Given, or at least sent: an answer that got lost does not mean that nothing was done.
    private(set) var wasGiven = false

    /// Whether it should be given now that the reading shows that it has not taken effect.
    func isDue(at now: MonotonicInstant, pace: RequestPace?) -> Bool {
        guard left > 0 else { return false }
        guard let givenAt, isExpectedToShow else { return true }
        // A slow BMC would otherwise get a command after every reading.
        return givenAt.age(at: now) >= PowerTiming.commandInterval + (pace?.slowestAnswer ?? .zero) * 2
    }

    mutating func willGive() {
        wasGiven = true
    }

    mutating func given(at now: MonotonicInstant) {
        givenAt = now
        isExpectedToShow = true
        left -= 1
        pauses.reset()
    }

    /// It was seen to work; should that be undone, it is given again at once.
    mutating func tookEffect() {
        isExpectedToShow = false
    }

    /// The pause until the next reading.
    mutating func poll() -> Duration {
        pauses.advance()
    }
}

/// Keeps at it until it is done or the deadline has come: opens sessions, closes them on every path, and tries again,
/// with a growing pause, after what may pass.
struct PowerPersistence {
    /// What to do after a step in a session.
    enum Next<Result> {
        case done(Result)
        /// Another step, not before this instant, in the same session or in a new one.
        case again(notBefore: MonotonicInstant, inNewSession: Bool)
    }

    let device: String
    let transport: any PowerTransport
    let clock: any PowerClock
    let timing: PowerTiming
    let limit: PowerDeadline
    let note: (String) -> Void
    /// Refusals that are tried again too, without haste.
    var awaited: Set<PowerError.Code> = []
    /// The first successful login postpones the deadline by its duration, up to this.
    var loginAllowance: Duration = .zero
    /// Asked after each step; may postpone the deadline.
    var laterDeadline: () -> MonotonicInstant? = { nil }

    private struct Open {
        let session: any PowerSession
        let number: Int
        let budget: Duration
    }

    /// - Parameters:
    ///   - step: is given a session and its number; other sessions have other numbers.
    ///   - failed: is told of every failure that is tried again.
    ///   - overdue: the error when the deadline comes although the BMC answers.
    func run<Result>(
        step: (any PowerSession, Int) throws(PowerError) -> Next<Result>, failed: (PowerError) -> Void,
        overdue: () -> PowerError
    ) throws(PowerError) -> Result {
        let pace: RequestPace? = transport.pace
        var limit: PowerDeadline = limit { didSet { pace?.deadline = limit } }
        var deadline: MonotonicInstant { limit.instant(at: pace) }
        pace?.deadline = limit
        defer { pace?.deadline = nil }
        var allowance: Duration = loginAllowance
        var open: Open?
        defer { open?.session.close() }
        var lastFailure: PowerError?
        var isAnswered = false
        var isShort = false
        var notBefore = clock.now()
        var sessions = 0
        var backoff = Backoff(from: PowerTiming.shortestBackoff, to: PowerTiming.longestBackoff)
        while true {
            do {
                // A session would expire during a long pause.
                let isLong: Bool = open.map { clock.now().remaining(until: notBefore) > idleLimit($0) } ?? false
                if isLong { close(&open) }
                // Opening a paced session reads the power, which would be outdated after the pause.
                if isLong || pace != nil {
                    wait(until: min(notBefore, deadline))
                    guard clock.now() < deadline else { break }
                }
                try clock.endIfInterrupted(device)
                isShort = clock.now().remaining(until: deadline) < PowerTiming.shortestBudget
                let loginAt: MonotonicInstant = clock.now()
                let current = try session(&open, &sessions, deadline: deadline)
                limit.postpone(to: limit.base.advanced(by: min(allowance, loginAt.age(at: clock.now()))))
                allowance = .zero
                wait(until: min(notBefore, deadline))
                try clock.endIfInterrupted(device)
                guard clock.now() < deadline else { break }
                let next = try step(current.session, current.number)
                // What came in after the deadline does not count, whatever it says.
                guard clock.now() <= deadline else { break }
                if let later = laterDeadline() { limit.postpone(to: later) }
                lastFailure = nil
                isAnswered = true
                backoff.reset()
                switch next {
                case .done(let result): return result
                case .again(let instant, let inNewSession):
                    notBefore = instant
                    if inNewSession { close(&open) }
                }
            } catch {
                // A rejection is an orderly answer, and a new session may cost a login.
                if error.code != .commandRejected { close(&open) }
                isShort = pace?.wasCutShort ?? isShort
                failed(error)
                guard error.isTransient || awaited.contains(error.code) else { throw error }
                // In the last moments there is no time for an answer; what was found before is the cause.
                if !(isShort && error.code == .timeout && (isAnswered || lastFailure != nil)) { lastFailure = error }
                let pause = error.isTransient ? backoff.advance() : PowerTiming.longestBackoff
                note("\(error.description) Trying again in \(pause.wholeMilliseconds) ms.")
                wait(until: min(clock.now().advanced(by: pause), deadline))
                notBefore = clock.now()
            }
            guard clock.now() < deadline else { break }
        }
        throw lastFailure ?? overdue()
    }

    /// The open session, or a new one: also when the open one may wait longer than there is time left.
    private func session(_ open: inout Open?, _ sessions: inout Int, deadline: MonotonicInstant) throws(PowerError)
        -> Open
    {
        let remaining = clock.now().remaining(until: deadline)
        if let current = open {
            guard transport.pace == nil, current.budget > remaining else { return current }
            close(&open)
        }
        let budget = timing.budget(remaining: remaining)
        let session = try transport.openSession(budget: budget)
        sessions += 1
        let opened = Open(session: session, number: sessions, budget: budget)
        open = opened
        return opened
    }

    /// A Redfish session may be idle for at least 30 s (DSP0268, SessionTimeout).
    private func idleLimit(_ open: Open) -> Duration {
        transport.pace == nil ? max(open.budget / 2, .seconds(0.5)) : .seconds(20)
    }

    private func close(_ open: inout Open?) {
        open?.session.close()
        open = nil
    }

    private func wait(until end: MonotonicInstant) {
        guard clock.now() < end else { return }
        clock.sleep(until: end)
    }
}
