import HealthModel

/// How long a condition has held without a break.
struct ConditionTimer: Equatable, Sendable {
    private(set) var since: MonotonicInstant?

    mutating func update(_ holds: Bool, at now: MonotonicInstant) { since = holds ? since ?? now : nil }

    mutating func reset() { since = nil }

    /// nil while it does not hold.
    func age(at now: MonotonicInstant) -> Duration? { since?.age(at: now) }
}
