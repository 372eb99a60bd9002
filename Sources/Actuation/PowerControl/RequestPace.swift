internal import HealthModel

/// Measures how long a BMC takes to answer, and derives each request's timeout from that and the action's deadline.
package final class RequestPace {
    let clock: any PowerClock
    /// Of the action in progress.
    var deadline: PowerDeadline?
    /// An error status is an answer too. A request without an answer does not count, so a dead BMC gains no time.
    private(set) var slowestAnswer: Duration = .zero
    private(set) var lastSentAt: MonotonicInstant?
    /// The deadline left the last request less time than the BMC may need, so its timeout says nothing about the BMC.
    private(set) var wasCutShort: Bool = false

    init(clock: any PowerClock) {
        self.clock = clock
    }

    /// Half of the remaining time, so that a request that hangs is tried again, but not less than the BMC needs.
    ///
    /// - Returns: nil without a deadline.
    func nextTimeout() -> Duration? {
        guard let deadline else { return nil }
        let remaining: Duration = clock.now().remaining(until: deadline.instant(at: self))
        let needed: Duration = min(deadline.answerTimeout, max(slowestAnswer * 2, PowerTiming.shortestBudget))
        wasCutShort = remaining < needed
        return min(remaining, deadline.answerTimeout, max(remaining / 2, deadline.answerTimeout / 2, needed))
    }

    /// - Parameter request: throws if there is no answer.
    func time<Answer, Failure>(_ request: () throws(Failure) -> Answer) throws(Failure) -> Answer {
        let sentAt: MonotonicInstant = clock.now()
        lastSentAt = sentAt
        let answer: Answer = try request()
        slowestAnswer = max(slowestAnswer, sentAt.age(at: clock.now()))
        return answer
    }
}
