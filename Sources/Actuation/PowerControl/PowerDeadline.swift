internal import HealthModel

/// When a power action fails. It moves later for a BMC that answers slowly, but never past `ActionTimeLimit`.
struct PowerDeadline {
    /// The deadline allows for so many of the BMC's slowest answers: the readings that confirm "off", a failure of the
    /// last one, and the login, command and reading that start the wait again.
    private static let answers: Int = 10

    /// The deadline for a BMC that answers at once or not at all.
    private(set) var base: MonotonicInstant
    /// The longest that one request may take.
    let answerTimeout: Duration
    private let latest: MonotonicInstant

    init(from start: MonotonicInstant, timeout: Duration, longest: Duration, answerTimeout: Duration) {
        base = start.advanced(by: timeout)
        latest = start.advanced(by: longest)
        self.answerTimeout = answerTimeout
    }

    mutating func postpone(to instant: MonotonicInstant) {
        base = max(base, instant)
    }

    func instant(at pace: RequestPace?) -> MonotonicInstant {
        min(latest, base.advanced(by: (pace?.slowestAnswer ?? .zero) * Self.answers))
    }
}
