internal import HealthModel

/// When a node writes its conditions, and with what.
enum ConditionPlan {
    /// - Parameter trouble: why the daemon cannot be read; nil if it can.
    /// - Returns: nil if those that are published will do.
    static func step(_ verdict: NodeVerdict, trouble: String?, published: [HardwareCondition], at now: Int64)
        -> [HardwareCondition]?
    {
        let current: NodeVerdict = verdict.current(at: now)
        let message: String = (current.state == .unknown ? trouble : nil) ?? current.summary
        // A hold is for a reboot too, so it stands while the daemon is away.
        let wasOnHold: Bool = published.contains { $0.type == HardwareCondition.onHold && $0.status == "True" }
        let isOnHold: Bool = trouble == nil ? verdict.blockedBy == .hold : wasOnHold
        var isDue: Bool = false
        let conditions: [HardwareCondition] = HardwareCondition.types.map { type in
            var next: HardwareCondition =
                type == HardwareCondition.onHold
                ? HardwareCondition(isOnHold: isOnHold, at: now)
                : HardwareCondition(type, current, message: message, at: now)
            let last: HardwareCondition? = published.first { $0.type == type && $0.status == next.status }
            next.changedAt = (type == HardwareCondition.failing ? current.failedAt : nil) ?? last?.changedAt ?? now
            isDue =
                isDue || last?.reason != next.reason || last?.message != next.message
                || last?.changedAt != next.changedAt
                || abs(now - (last?.writtenAt ?? 0)) >= HardwareCondition.heartbeat
            return next
        }
        return isDue ? conditions : nil
    }
}
