internal import HealthModel

/// What precedes the next request to a BMC.
enum PowerPause: Hashable {
    /// For the first request.
    case none
    case until(MonotonicInstant, inNewSession: Bool)
    case retry(PowerError, in: Duration)
}

/// The clock and the deadline at one event.
struct PowerTime {
    var now: MonotonicInstant
    var deadline: MonotonicInstant
    /// Zero unless the transport measures it.
    var slowestAnswer: Duration = .zero
    /// The deadline left the last request less time than the BMC may need.
    var wasCutShort: Bool = false

    /// A response after the deadline does not count, whatever it says.
    var isLate: Bool { now > deadline }
}

/// Decides which failures are retried, after which pause, and which one is reported at the deadline.
struct PowerRetries: Hashable {
    private let awaited: Set<PowerError.Code>
    private var backoff: Backoff = Backoff(from: PowerTiming.shortestBackoff, to: PowerTiming.longestBackoff)
    private var isAnswered: Bool = false
    /// nil if the BMC has answered since.
    private(set) var lastFailure: PowerError?

    /// - Parameter awaited: refusals that are retried too, slowly.
    init(awaiting awaited: Set<PowerError.Code> = []) {
        self.awaited = awaited
    }

    mutating func answered() {
        lastFailure = nil
        isAnswered = true
        backoff.reset()
    }

    /// - Returns: nil if the failure is final.
    mutating func failed(_ error: PowerError, at time: PowerTime) -> PowerPause? {
        guard error.isTransient || awaited.contains(error.code) else { return nil }
        // The last moments leave no time for an answer, so what was found before is the cause.
        if !(time.wasCutShort && error.code == .timeout && (isAnswered || lastFailure != nil)) { lastFailure = error }
        return .retry(error, in: error.isTransient ? backoff.advance() : PowerTiming.longestBackoff)
    }
}
