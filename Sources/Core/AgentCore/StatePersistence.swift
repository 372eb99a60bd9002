package import HealthModel
internal import HealthPolicy

/// What the driver found in the state file at the start.
package enum StoredState: Sendable {
    case none
    case loaded(AgentState)
    /// `damage` is nil for a failing disk, which is a reason to leave the node rather than to stop acting.
    case unreadable(error: String, damage: StateDamage?)

    package var state: AgentState { if case .loaded(let state) = self { state } else { AgentState() } }
}

/// A state file existed, and this run or an earlier one started without it.
package struct StateDamage: Sendable {
    package var reason: String
    /// A new file replaces it, and records the loss until an operator reloads the daemon.
    package var isWrittenOver: Bool

    package init(reason: String, isWrittenOver: Bool) {
        self.reason = reason
        self.isWrittenOver = isWrittenOver
    }
}

/// Writes the state when it changes, one write at a time. While the state cannot be read or kept at all the move budget
/// cannot be enforced, so only one evacuation per boot is allowed.
package struct StatePersistence: Sendable {
    /// The code of a failed save whose state survives a restart all the same.
    package static let keptUntilReboot: String = "state-kept-until-reboot"

    package let damage: StateDamage?
    /// `AgentState.loss`.
    private(set) var loss: String?
    private(set) var pendingID: RequestID?
    /// On the disk or on its way there; nil if that is not known.
    private var latest: AgentState?
    private var hasQueuedWrite: Bool = false
    private var readError: String?
    private var writeError: String?
    private var isKept: Bool = true
    /// Whether an earlier run published a statement in this boot; nil until the cluster has been read.
    private var hadEarlierRun: Bool?
    private var vetoAlarm: Alarm?

    init(_ stored: StoredState) {
        switch stored {
        case .none: damage = nil
        case .loaded(let state):
            latest = state
            damage = state.loss.map { StateDamage(reason: $0, isWrittenOver: true) }
        case .unreadable(let error, let found): (readError, damage) = (error, found)
        }
        if let damage, damage.isWrittenOver { loss = damage.reason }
    }

    /// The newest state has been written, or that has failed.
    package var isSettled: Bool { pendingID == nil }

    /// The previous run's statement is the only evidence left of it, and must be read before it is overwritten.
    var needsEarlierStatement: Bool { readError != nil && hadEarlierRun == nil }

    mutating func clusterRead(hasStatementOfThisBoot: Bool) {
        hadEarlierRun = hadEarlierRun ?? hasStatementOfThisBoot
    }

    mutating func save(_ state: AgentState, _ out: inout Outbox) {
        guard state != latest else { return }
        latest = state
        if isSettled { pendingID = out.request(.save(state)) } else { hasQueuedWrite = true }
    }

    /// The reply to `pendingID`.
    mutating func received(_ reply: Reply, _ out: inout Outbox) {
        writeError = if case .saved = reply { nil } else { reply.failure.message }
        isKept = writeError == nil || reply.failure.code == Self.keptUntilReboot
        pendingID = hasQueuedWrite ? latest.map { out.request(.save($0)) } : nil
        hasQueuedWrite = false
        if writeError != nil, isSettled { latest = nil }
        if isKept, readError == nil { vetoAlarm = nil }
    }

    mutating func acknowledgeLoss() {
        if damage?.isWrittenOver == true, isKept { readError = nil }
        loss = nil
    }

    /// Why an evacuation must not begin; nil if it may.
    mutating func vetoEvacuation(of node: String, after moves: [DecisionState.Stamp], boot: String) -> String? {
        guard !isKept || readError != nil else { return nil }
        let hasMoved: Bool = moves.contains { $0.boot == boot && $0.node == node && $0.isSeen }
        guard hasMoved || (readError != nil && hadEarlierRun != false) else { return nil }
        let reason: String =
            "The state file is unavailable, and this node \(hasMoved ? "has been" : "may have been")"
            + " evacuated once since it booted"
        vetoAlarm = Alarm(
            .evacuationVetoed, .critical,
            "\(node) is not evacuated. \(reason). Make the state directory writable and restart forewarnd.")
        return reason
    }

    mutating func evacuationNotWanted() { vetoAlarm = nil }

    package var writeAlarm: Alarm? {
        guard let writeError else { return nil }
        let consequence: String =
            readError != nil
            ? " either"
            : isKept
                ? ", so a reboot would lose new holds and latched findings"
                : ", so at most one evacuation is made until the next boot"
        return Alarm(.stateUnwritable, .critical, "The decision state cannot be written\(consequence): \(writeError)")
    }

    /// - Parameter isObserveOnly: that alarm already describes a damaged file.
    func alarms(isObserveOnly: Bool) -> [Alarm?] {
        if let damage, isObserveOnly { return [damage.isWrittenOver ? writeAlarm : nil, vetoAlarm] }
        let unreadable: Alarm? = readError.map {
            Alarm(
                .stateUnreadable, .critical,
                "The decision state could not be read when this agent started, so at most one evacuation is made until the next "
                    + "boot, and any hold is lost: \($0)")
        }
        return [writeAlarm, vetoAlarm, unreadable]
    }
}
