import HealthModel

/// Decides when the automatic rejoin starts, and keeps its record true while the service does not run.
struct RejoinTrigger: Sendable {
    struct Input {
        /// The databases that have an automatic need here.
        var needs: [String]
        var areCopiesRepaired: Bool
        /// The node is healthy, in mode `act`, and neither held nor drained.
        var isPermitted: Bool
        /// By `forewarn recover`.
        var isRequested: Bool
        var record: RejoinRecord?
    }

    /// systemd starts a service within this time.
    static let startLimit: Duration = .seconds(30)

    /// The record with which the service was last started, and since when it has left that unchanged.
    private var started: (record: RejoinRecord, at: MonotonicInstant)?
    /// The needs for which the service was last started. It leaves no record if it finds nothing to repair.
    private var examined: [String] = []

    /// Call only while the service neither runs nor is about to.
    /// - Returns: the record to publish. The service is to be started if that is `due`.
    mutating func next(_ input: Input, at now: MonotonicInstant) -> RejoinRecord? {
        let earlier: (record: RejoinRecord, at: MonotonicInstant)? = started.take()
        let record: RejoinRecord? = decide(input)
        guard let record, record.state == .due else { return record }
        // The service counts its own attempts, which it cannot do if it dies at its start.
        let since: MonotonicInstant = earlier.flatMap { $0.record == input.record ? $0.at : nil } ?? now
        guard since.age(at: now) <= Self.startLimit else {
            return RejoinRecord(
                .failed, "forewarn-rejoin.service fails at its start. See journalctl -u forewarn-rejoin.")
        }
        started = (record, since)
        return record
    }

    mutating func startFailed() { examined = [] }

    private mutating func decide(_ input: Input) -> RejoinRecord? {
        if input.isRequested { return RejoinRecord(.due) }
        if input.areCopiesRepaired || !input.isPermitted { examined = [] }
        guard !input.areCopiesRepaired else { return nil }
        if let record = input.record {
            guard record.isUnderWay else { return record }
            guard record.attempts < RejoinRecord.attemptLimit else {
                return RejoinRecord(.failed, attempts: record.attempts, record.text)
            }
        }
        guard input.isPermitted, !input.needs.isEmpty, input.record != nil || input.needs != examined else {
            return nil
        }
        examined = input.needs
        return RejoinRecord(.due, attempts: input.record?.attempts ?? 0, input.record?.text ?? "")
    }
}
