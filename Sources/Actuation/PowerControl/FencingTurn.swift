package import HealthModel

/// The fence agent's option `head_start`.
package enum HeadStart: String, CaseIterable, Sendable {
    /// Has the odd turns. Its `delay` is the margin.
    case never
    /// The chooser: has the even turns, and the very first if this node should survive. Its `delay` is twice the margin.
    case auto
}

/// When one node of a pair may power off the other. It has no clock and does no I/O, so the timing model runs it too.
///
/// Both nodes count turns from the last change of Corosync's membership. A power-off starts only at the beginning of the
/// node's own turn, and so has ended before the next begins. These rules delay or fail a request, and never confirm one.
package struct FencingTurn: Sendable {
    package enum Step: Equatable, Sendable {
        case powerOff
        /// Ask the BMC again then.
        case wait(until: MonotonicInstant)
        /// Fail, so that Pacemaker tries its next level or repeats the request.
        case giveUp
        /// Fail, because the network was at fault and the peer is back.
        case withdraw
    }

    /// What costs time, and is therefore asked only when the answer matters.
    package struct Questions {
        package var presence: ([String]) -> PeerPresence
        /// An operator or a program other than Pacemaker's scheduler wants the power-off.
        package var isWantedByOthers: () -> Bool
        package var now: () -> MonotonicInstant

        package init(
            presence: @escaping ([String]) -> PeerPresence, isWantedByOthers: @escaping () -> Bool,
            now: @escaping () -> MonotonicInstant
        ) {
            (self.presence, self.isWantedByOthers, self.now) = (presence, isWantedByOthers, now)
        }
    }

    package static let pollInterval: Duration = .milliseconds(500)
    /// For so long after the peer's return, a request may date from the split.
    package static let returnTime: Duration = .seconds(10)
    /// A member for so long is in no split: it has failed to stop something, or somebody wants it off.
    private static let settledTime: Duration = .seconds(120)
    /// No BMC is silent for so long only because its server has crashed.
    private static let outageSilence: Duration = .seconds(30)

    package private(set) var memory: TurnMemory
    private let schedule: TurnSchedule
    private let hint: FencingHint?
    private let startedAt: MonotonicInstant
    private var answeredAt: MonotonicInstant
    /// nil until it matters.
    private var isWantedByOthers: Bool?

    /// - Parameters:
    ///   - membership: nil if Corosync does not say. The turns then count from `now`.
    ///   - earlier: what the agent's last run left.
    package init(
        _ schedule: TurnSchedule, hint: FencingHint?, membership: PeerMembership?, earlier: TurnMemory?,
        at now: MonotonicInstant
    ) {
        (self.schedule, self.hint, startedAt, answeredAt) = (schedule, hint, now, now)
        memory = TurnMemory(membership, continuing: earlier, at: now)
    }

    /// How long the next question may wait for the BMC. A slow BMC's allowance must not cover a whole turn.
    package func timeout(at now: MonotonicInstant) -> Duration {
        min(schedule.answerTime, max(TurnSchedule.answerTime, now.age(at: nextTurn(after: now))))
    }

    /// - Parameter membership: as read after the BMC has answered, or the question has timed out.
    package mutating func step(
        askedAt: MonotonicInstant, isAnswered: Bool, membership: PeerMembership?, _ questions: Questions
    ) -> Step {
        let now: MonotonicInstant = questions.now()
        if let membership { memory.note(membership) }
        memory.note(askedAt: askedAt, isAnswered: isAnswered, at: now)
        if isAnswered { answeredAt = now }
        if !isAnswered, !memory.wasPeerUnreachable { memory.wasPeerUnreachable = presence(questions) != .answers }
        if isFromSplit, isWantedByOthers == nil { isWantedByOthers = questions.isWantedByOthers() }
        let isStale: Bool = isFromSplit && isWantedByOthers == false
        if isStale, hint?.mayWithdraw == true { return .withdraw }
        // Such a request has missed the loss, from which the peer's counts.
        let yields: Bool = isStale && !memory.countsFromLoss && memory.origin.age(at: now) < schedule.longestRequest
        let isSettled: Bool = !memory.countsFromLoss && memory.origin.age(at: now) >= Self.settledTime
        if isAnswered, !yields, isSettled || mayPowerOff(questions) { return .powerOff }
        if !isAnswered, !yields, answeredAt.age(at: now) >= schedule.patience, isSettled || mayPassOver(questions) {
            return .giveUp
        }
        let later: MonotonicInstant = questions.now()
        guard startedAt.age(at: later) < schedule.longestWait else { return .giveUp }
        return .wait(until: min(nextTurn(after: later), (isAnswered ? later : askedAt).advanced(by: Self.pollInterval)))
    }

    /// The peer is back, and the request is older than that or queued behind one that is.
    private var isFromSplit: Bool {
        guard memory.peer.isMember else { return false }
        let returnedAt: MonotonicInstant = memory.peer.changedAt
        return memory.countsFromLoss && memory.silence > .zero
            || returnedAt <= startedAt && returnedAt.age(at: startedAt) < Self.returnTime
    }

    private mutating func mayPowerOff(_ questions: Questions) -> Bool {
        guard let turn: Int = ownTurn(at: questions.now()) else { return false }
        if memory.silence > .zero, !memory.isOutage {
            // A silent peer behind a briefly silent BMC has crashed, and shares its port with that BMC. If only the BMC was
            // silent, the peer has seen no outage and does not wait.
            memory.isOutage =
                memory.silence >= Self.outageSilence || memory.wasPeerUnreachable && presence(questions) != .silent
        }
        if memory.isOutage, memory.contact < schedule.waitAfterOutage(isActive: hint?.standing == .active) {
            return false
        }
        return (turn > 0 || takesHeadStart(questions)) && ownTurn(at: questions.now()) == turn
    }

    /// The next level can be silent for longer than a turn, so after the first round it starts only in every third.
    private mutating func mayPassOver(_ questions: Questions) -> Bool {
        // The margin includes the time that a silent BMC is tried.
        let grace: Duration = schedule.hasNextLevel ? min(schedule.patience, TurnSchedule.answerTime) : .zero
        guard let turn: Int = ownTurn(at: questions.now(), grace: grace),
            !schedule.hasNextLevel || turn < 3 || turn.isMultiple(of: 3), turn > 0 || takesHeadStart(questions)
        else { return false }
        memory.spentTurn = turn
        return true
    }

    private mutating func takesHeadStart(_ questions: Questions) -> Bool {
        if hint?.standing == .active || hint?.standing == .standby && presence(questions) == .silent {
            return true
        }
        memory.spentTurn = 0
        return false
    }

    private func presence(_ questions: Questions) -> PeerPresence { questions.presence(hint?.peerAddresses ?? []) }

    private func ownTurn(at now: MonotonicInstant, grace: Duration = .zero) -> Int? {
        schedule.ownTurn(after: memory.origin.age(at: now), grace: grace).flatMap { $0 > memory.spentTurn ? $0 : nil }
    }

    private func nextTurn(after now: MonotonicInstant) -> MonotonicInstant {
        memory.origin.advanced(by: schedule.nextOwnTurn(after: memory.origin.age(at: now)))
    }
}
