internal import HealthModel

/// A power command that is given again when it was accepted and shows no effect.
struct RepeatedCommand: Hashable {
    /// When the BMC last accepted it.
    private(set) var givenAt: MonotonicInstant?
    private var isExpectedToShow = false
    private var left: Int
    private var pauses = Backoff(from: PowerTiming.shortestPoll, to: PowerTiming.longestPoll)

    init(limit: Int = .max) {
        left = limit
    }

    /// Given, or at least sent: an answer that got lost does not mean that nothing was done.
    private(set) var wasGiven = false

    /// Whether it should be given now that the reading shows that it has not taken effect.
    func isDue(at now: MonotonicInstant, slowestAnswer: Duration) -> Bool {
        guard left > 0 else { return false }
        guard let givenAt, isExpectedToShow else { return true }
        // A slow BMC would otherwise get a command after every reading.
        return givenAt.age(at: now) >= PowerTiming.commandInterval + slowestAnswer * 2
    }

    mutating func willGive() {
        wasGiven = true
    }

    mutating func given(at now: MonotonicInstant) {
        givenAt = now
        isExpectedToShow = true
        left -= 1
        pauses.reset()
    }

    /// It was seen to work; should that be undone, it is given again at once.
    mutating func tookEffect() {
        isExpectedToShow = false
    }

    /// The pause until the next reading.
    mutating func poll() -> Duration {
        pauses.advance()
    }
}
