internal import HealthModel

/// Switches one chassis on and off through its BMC, and believes only what it reads back.
package struct PowerController {
    /// How off came about; in both cases it was read twice (`PowerConfirmation`).
    package enum OffOutcome: Hashable, Sendable {
        case alreadyOff
        case poweredOff
    }

    /// A confirmed power-off.
    package struct MeasuredOff: Sendable {
        package let outcome: OffOutcome
        /// From the start to the first of the uninterrupted readings of "off" that led to the confirmation.
        package let untilOff: Duration
        package let untilConfirmed: Duration
    }

    /// How on came about.
    package enum OnOutcome: Hashable, Sendable {
        case alreadyOn
        case poweredOn
    }

    /// A reboot after its off part was confirmed.
    package struct RebootOutcome: Equatable, Sendable {
        /// Why the chassis could not be brought back on; it is fenced all the same.
        package let powerUpFailure: PowerError?
    }

    private let device: String
    private let transport: any PowerTransport
    private let clock: any PowerClock
    private let timing: PowerTiming
    private let note: (String) -> Void
    /// nil for a caller that does not rely on an "off".
    var crossCheck: BMCCrossCheck?
    /// Is told of each confirmed power-off, also that of a reboot.
    var didPowerOff: (MeasuredOff) -> Void = { _ in }

    /// - Parameters:
    ///   - device: the BMC's name, for sentences.
    ///   - note: takes a line about every step, for a person who asked for it.
    package init(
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
    package func status(isToBeBelieved: Bool = true) throws(PowerError) -> ChassisPowerState {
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
        return try link(statusDeadline(), allowance: timing.loginAllowance).poll {
            (session, _) throws(PowerError) in
            let state = try session.readPower()
            note("chassis power reads \(state.rawValue)")
            reason = session.unknownPowerReason
            isDoubted = false
            if state == .off, isToBeBelieved { isDoubted = try session.isStarting() }
            guard state == .unknown || isDoubted else { return .done(state) }
            return .again(notBefore: clock.now().advanced(by: PowerTiming.longestPoll))
        } overdue: {
            PowerError(
                .notConfirmed, device: device,
                detail: isDoubted ? StartingBMCGuard.doubt : reason ?? "it does not say whether the power is on or off")
        }
    }

    /// Cuts the power and proves it (invariant I4).
    ///
    /// - Throws: `PowerError` whenever off was not confirmed before the deadline, for whatever reason.
    package func off() throws(PowerError) -> OffOutcome {
        try measureOff().outcome
    }

    /// As `off`, with the times that it took.
    package func measureOff() throws(PowerError) -> MeasuredOff {
        try off(by: offDeadline(), isToBeCut: false)
    }

    /// - Parameter isToBeCut: the power-down is given also where the chassis reads off already, because that was refuted.
    private func off(by deadline: PowerDeadline, isToBeCut: Bool) throws(PowerError) -> MeasuredOff {
        var machine: PowerOffMachine = PowerOffMachine(
            device: device, timing: timing, isToBeCut: isToBeCut, isDisproved: crossCheck?.isDisproved == true,
            startedAt: clock.now())
        let result: MeasuredOff = try link(deadline).run(&machine)
        // A change from "on" needs no witness, so the usual fencing never waits for the cluster.
        let state: ChassisPowerState = try crossChecked(machine.hasReadOn ? .on : .off, isToBeBelieved: true)
        guard machine.hasReadOn || state == .off else { return try off(by: deadline, isToBeCut: true) }
        didPowerOff(result)
        return result
    }

    /// Switches the power on and reads it back once.
    ///
    /// - Throws: `PowerError` when on was not read before the deadline.
    package func on() throws(PowerError) -> OnOutcome {
        var isOnUntold = false
        let timeout: Duration = timing.powerTimeout + timing.powerWait
        return try on(by: deadline(in: timeout, atMost: timeout), isOnUntold: &isOnUntold)
    }

    /// Off as `off`, then on; the off part decides.
    ///
    /// - Throws: `PowerError` when off was not confirmed; the power-up is not even tried then.
    package func reboot() throws(PowerError) -> RebootOutcome {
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
            .notConfirmed, device: device, detail: PowerOffMachine.contradiction
        )
    }
}

// MARK: - Parts

extension PowerController {
    /// - Parameter isOnUntold: whether it read on before a power-up was given, also if that came after the deadline.
    private func on(by deadline: PowerDeadline, allowance: Duration = .zero, isOnUntold: inout Bool) throws(PowerError)
        -> OnOutcome
    {
        isOnUntold = false
        var command = RepeatedCommand(limit: 1 + timing.powerUpRetries)
        var lastState: ChassisPowerState?
        return try link(deadline, allowance: allowance).poll {
            (session, number) throws(PowerError) in
            let state = try session.readUnverifiedPower()
            lastState = state
            note("chassis power reads \(state.rawValue) (session \(number))")
            isOnUntold = state == .on && !command.wasGiven
            if state == .on { return .done(command.wasGiven ? .poweredOn : .alreadyOn) }
            let now = clock.now()
            guard command.isDue(at: now, slowestAnswer: transport.pace?.slowestAnswer ?? .zero) else {
                return .again(notBefore: now.advanced(by: command.poll()))
            }
            try clock.endIfInterrupted(device)
            let pause: Duration = command.givenAt == nil ? timing.powerWait : .zero
            command.willGive()
            try session.powerUp()
            note("power-up accepted")
            command.given(at: clock.now())
            return .again(notBefore: clock.now().advanced(by: pause))
        } overdue: {
            PowerError(wanted: .on, lastRead: lastState, device: device)
        }
    }

    private func link(_ deadline: PowerDeadline, allowance: Duration = .zero) -> PowerLink {
        PowerLink(
            device: device, transport: transport, clock: clock, timing: timing, limit: deadline,
            loginAllowance: allowance, note: note)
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
}
