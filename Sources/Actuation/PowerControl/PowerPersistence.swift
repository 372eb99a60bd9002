internal import HealthModel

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

extension PowerClock {
    /// - Throws: if the agent was told to end.
    func endIfInterrupted(_ device: String) throws(PowerError) {
        if isInterrupted { throw PowerError(.interrupted, device: device) }
    }
}

extension MonotonicInstant {
    /// From here to `later`; zero if that is past.
    func remaining(until later: MonotonicInstant) -> Duration { age(at: later) }
}
