import Testing

@testable import Notifications

@Suite struct ResponseTimesTests {
    @Test(arguments: [
        ("Sun, 06 Nov 1994 08:50:07 GMT", 30), ("Sunday, 06-Nov-94 08:50:07 GMT", 30), ("Sun Nov  6 08:50:07 1994", 30),
        ("120", 120), ("soon", 0), ("Sun, 06 Nov 2994 08:50:07 GMT", 3600),
    ])
    func aWaitIsMeasuredOnTheReceiversClock(retryAfter: String, wait: Int64) {
        let times: ResponseTimes = ResponseTimes(
            ["date": "Sun, 06 Nov 1994 08:49:37 GMT", "retry-after": retryAfter], at: 5)
        #expect(times.date == 784_111_777)
        #expect(times.retryAfter == wait)
    }
}
