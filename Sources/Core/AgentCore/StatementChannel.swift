internal import HealthModel
internal import HealthPolicy

/// Writes our statement, one at a time. There is no queue: each is composed when the channel is free, so an older
/// statement can never overwrite an announcement.
struct StatementChannel: Sendable {
    private enum Heartbeat: Equatable {
        case idle
        case due
        case stating
        case checkingRevision(RequestID, since: MonotonicInstant)
    }

    /// What was last read back, without sequence number, reason and dwell; nil after a failure.
    private(set) var confirmed: PeerStatement?
    private(set) var alarm: Alarm?
    private var pending: (id: RequestID, statement: PeerStatement, since: MonotonicInstant)?
    private var sequence: UInt64 = 0
    private var heartbeat: Heartbeat = .idle

    var pendingID: RequestID? { pending?.id }
    var isFree: Bool { pending == nil }
    var wait: ActuatorWait? { pending.map { ActuatorWait(task: "to publish the node status", since: $0.since) } }

    var isHeartbeatRunning: Bool { heartbeat != .idle }
    var isHeartbeatDue: Bool { heartbeat == .due }
    /// The last statement served as a heartbeat, which still has to look at the cluster.
    var carriedHeartbeat: Bool { heartbeat == .stating }

    /// When the heartbeat asked for the CIB's revision; nil unless `id` is that request.
    func revisionRequested(as id: RequestID) -> MonotonicInstant? {
        if case .checkingRevision(id, let since) = heartbeat { since } else { nil }
    }

    mutating func heartbeatBegan() { heartbeat = .due }

    mutating func checkRevision(at now: MonotonicInstant, _ out: inout Outbox) {
        heartbeat = .checkingRevision(out.request(.revision), since: now)
    }

    mutating func endHeartbeat(_ out: inout Outbox) {
        heartbeat = .idle
        out.add(.wakeSoon)
    }

    /// Any statement also serves as the heartbeat that is due.
    mutating func send(
        _ statement: PeerStatement, why: String?, dwell: Duration?, for action: Action?, at now: MonotonicInstant,
        _ out: inout Outbox
    ) -> RequestID {
        if heartbeat == .due { heartbeat = .stating }
        // Based on the clock, so that it grows across restarts within a boot.
        sequence = max(sequence + 1, UInt64(max(0, now.nanoseconds / 1_000_000)))
        var numbered: PeerStatement = statement
        (numbered.seq, numbered.why) = (sequence, why)
        numbered.dwell = dwell.map { UInt32(clamping: $0.components.seconds) }
        let id: RequestID = out.request(.state(numbered.bounded, action))
        pending = (id, statement, now)
        return id
    }

    /// The reply to `pendingID`.
    mutating func received(_ reply: Reply, at now: MonotonicInstant) -> ActionOutcome {
        defer { pending = nil }
        guard case .statements(let all) = reply else {
            let message: String = reply.failure.message
            confirmed = nil
            alarm = Alarm(.heartbeatFailed, .critical, "This node cannot send its status to the peer: \(message)")
            return ActionOutcome(status: .unconfirmed, message: message, finishedAt: now)
        }
        (confirmed, alarm) = (pending?.statement, nil)
        return ActionOutcome(
            status: .confirmed, message: "published and read back (\(all.count) node(s) reporting)", finishedAt: now)
    }
}
