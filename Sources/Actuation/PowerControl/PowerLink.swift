internal import HealthModel

/// The I/O of one power action: its sessions, waits and deadline. It judges no reading.
final class PowerLink {
    /// What `poll` does after a step.
    enum Next<Result> {
        case done(Result)
        case again(notBefore: MonotonicInstant)
    }

    private let device: String
    private let transport: any PowerTransport
    private let clock: any PowerClock
    private let timing: PowerTiming
    private let note: (String) -> Void
    private var limit: PowerDeadline { didSet { transport.pace?.deadline = limit } }
    private var loginAllowance: Duration
    private var open: (session: any PowerSession, budget: Duration)?
    private var sessionNumber: Int = 0
    private var isShortOfTime: Bool = false

    /// - Parameter loginAllowance: the first successful login postpones the deadline by its duration, up to this.
    init(
        device: String, transport: any PowerTransport, clock: any PowerClock, timing: PowerTiming, limit: PowerDeadline,
        loginAllowance: Duration, note: @escaping (String) -> Void
    ) {
        self.device = device
        self.transport = transport
        self.clock = clock
        self.timing = timing
        self.limit = limit
        self.loginAllowance = loginAllowance
        self.note = note
        transport.pace?.deadline = limit
    }

    /// Performs the machine's requests until it has a result.
    func run(_ machine: inout PowerOffMachine) throws(PowerError) -> PowerController.MeasuredOff {
        defer { end() }
        var step: PowerOffMachine.Step = PowerOffMachine.firstStep
        while true {
            switch step {
            case .confirmed(let result): return result
            case .failed(let error): throw error
            case .request(let request):
                if case .connect = request, let instant = machine.earliestDeadline { limit.postpone(to: instant) }
                let event: PowerOffMachine.Event
                do { event = try perform(request) } catch { event = .failure(error) }
                step = machine.handle(event, at: time)
            }
        }
    }

    /// Repeats `step` until it is done or the deadline has come. For readings and power-ons, which confirm no fencing.
    ///
    /// - Parameters:
    ///   - step: is given a session and its number.
    ///   - overdue: the error when the deadline comes although the BMC answers.
    func poll<Result>(step: (any PowerSession, Int) throws(PowerError) -> Next<Result>, overdue: () -> PowerError)
        throws(PowerError) -> Result
    {
        defer { end() }
        var retries: PowerRetries = PowerRetries()
        var pause: PowerPause = .none
        while true {
            do {
                guard try connect(after: pause) else { break }
                let next: Next<Result> = try step(session(), sessionNumber)
                guard !time.isLate else { break }
                retries.answered()
                switch next {
                case .done(let result): return result
                case .again(let instant): pause = .until(instant, inNewSession: false)
                }
            } catch {
                guard let next: PowerPause = retries.failed(error, at: time) else { throw error }
                pause = next
            }
        }
        throw retries.lastFailure ?? overdue()
    }

    private func perform(_ request: PowerOffMachine.Request) throws(PowerError) -> PowerOffMachine.Event {
        switch request {
        case .connect(let pause):
            return try connect(after: pause) ? .connected : .deadline
        case .read(let isVerified):
            return .reading(try read(session(), isVerified: isVerified))
        case .askIfStarting:
            let isStarting: Bool = try session().isStarting()
            if isStarting { note("it says that it is starting or being updated") }
            return .isStarting(isStarting)
        case .cut:
            // No command follows a signal that came since the reading.
            try clock.endIfInterrupted(device)
            try session().powerDown()
            note("power-down accepted")
            return .accepted
        }
    }

    private func read(_ session: any PowerSession, isVerified: Bool) throws(PowerError) -> PowerOffMachine.Reading {
        let askedAt: MonotonicInstant = clock.now()
        let state: ChassisPowerState = try isVerified ? session.readPower() : session.readUnverifiedPower()
        let (sentAt, receivedAt): (MonotonicInstant, MonotonicInstant) = (session.readingSentAt ?? askedAt, clock.now())
        let wasRepeated: Bool = sentAt.age(at: receivedAt) >= session.repeatsAfter
        note("chassis power reads \(state.rawValue) (session \(sessionNumber))")
        if wasRepeated { note("the request was repeated: an earlier response may be lost") }
        return PowerOffMachine.Reading(
            state: state, sentAt: sentAt, receivedAt: receivedAt, session: sessionNumber, mayHideAnother: wasRepeated,
            unknownReason: session.unknownPowerReason)
    }

    // MARK: - Sessions

    /// - Returns: true with an open session, or false at the deadline.
    private func connect(after pause: PowerPause) throws(PowerError) -> Bool {
        var notBefore: MonotonicInstant = clock.now()
        switch pause {
        case .none: break
        case .until(let instant, let inNewSession):
            if inNewSession { close() }
            notBefore = instant
        case .retry(let error, let duration):
            // A rejection is an orderly answer, and a new session may cost a login.
            if error.code != .commandRejected { close() }
            note("\(error.description) Trying again in \(duration.wholeMilliseconds) ms.")
            wait(until: clock.now().advanced(by: duration))
        }
        guard pause == .none || hasTime else { return false }
        let wouldExpire: Bool = open.map { clock.now().remaining(until: notBefore) > idleLimit($0.budget) } ?? false
        if wouldExpire { close() }
        // Opening a paced session reads the power, which would be outdated after the pause. Others log in during it.
        if wouldExpire || transport.pace != nil {
            wait(until: notBefore)
            guard hasTime else { return false }
        }
        try clock.endIfInterrupted(device)
        try logIn()
        wait(until: notBefore)
        try clock.endIfInterrupted(device)
        return hasTime
    }

    /// Keeps the open session, unless a call of it could wait past the deadline.
    private func logIn() throws(PowerError) {
        let loginAt: MonotonicInstant = clock.now()
        let remaining: Duration = loginAt.remaining(until: deadline)
        isShortOfTime = remaining < PowerTiming.shortestBudget
        if let open, transport.pace != nil || open.budget <= remaining { return }
        close()
        let budget: Duration = timing.budget(remaining: remaining)
        open = (try transport.openSession(budget: budget), budget)
        sessionNumber += 1
        limit.postpone(to: limit.base.advanced(by: min(loginAllowance, loginAt.age(at: clock.now()))))
        loginAllowance = .zero
    }

    private func session() throws(PowerError) -> any PowerSession {
        guard let open else { throw PowerError(.system, device: device, detail: "no session is open") }
        return open.session
    }

    /// A Redfish session may be idle for at least 30 s (DSP0268, SessionTimeout).
    private func idleLimit(_ budget: Duration) -> Duration {
        transport.pace == nil ? max(budget / 2, .seconds(0.5)) : .seconds(20)
    }

    private func close() {
        open.take()?.session.close()
    }

    private func end() {
        close()
        transport.pace?.deadline = nil
    }

    // MARK: - Time

    private var deadline: MonotonicInstant { limit.instant(at: transport.pace) }
    private var hasTime: Bool { clock.now() < deadline }

    private var time: PowerTime {
        PowerTime(
            now: clock.now(), deadline: deadline, slowestAnswer: transport.pace?.slowestAnswer ?? .zero,
            wasCutShort: transport.pace?.wasCutShort ?? isShortOfTime)
    }

    /// No longer than to the deadline.
    private func wait(until instant: MonotonicInstant) {
        let end: MonotonicInstant = min(instant, deadline)
        if clock.now() < end { clock.sleep(until: end) }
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
