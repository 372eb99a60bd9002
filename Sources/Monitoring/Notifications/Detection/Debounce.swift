internal import HealthModel

/// How long conditions have lasted. One that is not asked about during a poll starts again.
struct Debounce: Sendable {
    private var earlier: [String: Moment] = [:]
    private var current: [String: Moment] = [:]

    mutating func nextPoll() { (earlier, current) = (current, [:]) }

    /// - Returns: when the condition began, in seconds since 1970, once it has lasted for `delay`.
    mutating func settled(_ condition: String, for delay: Duration, at now: Moment) -> Int64? {
        let since: Moment = earlier[condition] ?? now
        current[condition] = since
        return since.instant.age(at: now.instant) >= delay ? since.wall : nil
    }
}
