internal import HealthModel

/// Spaces the logins that a BMC rejects. Some lock an account after three failures in 30 s, and fencing may share this one.
struct RejectedLogins {
    /// The first repetition is not delayed, because a BMC that is starting may reject a good password.
    private static let pauses: [Duration] = [0, 60, 120, 300].map { .seconds($0) }

    private var count: Int = 0
    private var last: (outcome: ProbeOutcome, retryAt: MonotonicInstant)?

    /// What to report in place of another attempt; nil if one is due.
    func standing(at now: MonotonicInstant) -> ProbeOutcome? { last.flatMap { now < $0.retryAt ? $0.outcome : nil } }

    mutating func record(_ outcome: ProbeOutcome, at now: MonotonicInstant) {
        guard [BMCError.Code.authentication, .authenticationKey].contains(where: { $0.rawValue == outcome.code }) else {
            return (count, last) = (0, nil)
        }
        last = (outcome, now.advanced(by: Self.pauses[min(count, Self.pauses.count - 1)]))
        count += 1
    }
}
