internal import HealthModel

/// How long conditions have lasted. One that is not asked about during a poll starts again.
struct Debounce: Sendable {
    private var earlier: [String: Moment] = [:]
    private var current: [String: Moment] = [:]

    /// One of this poll's conditions has not lasted long enough yet.
    private(set) var isWaiting: Bool = false

    mutating func nextPoll() { (earlier, current, isWaiting) = (current, [:], false) }

    /// - Returns: when the condition began, in seconds since 1970, once it has lasted for `delay`.
    mutating func settled(_ condition: String, for delay: Duration, at now: Moment) -> Int64? {
        let since: Moment = earlier[condition] ?? now
        current[condition] = since
        guard since.instant.age(at: now.instant) < delay else { return since.wall }
        isWaiting = true
        return nil
    }
}
