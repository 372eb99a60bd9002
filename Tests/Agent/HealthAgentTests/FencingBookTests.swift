import AgentAPI
import AgentCore
import HealthAgent
import HealthModel
import Testing

/// When a peer's fence devices are tried again, and when their failure is an alarm.
@Suite struct FencingBookTests {
    private static let start = MonotonicInstant(nanoseconds: 1_000_000_000_000)

    private func test(_ seconds: Int, _ failure: String? = nil) -> FencingTest {
        FencingTest(
            target: "node-b", testedAt: Self.start.advanced(by: .seconds(seconds)),
            ways: [FencingTest.Way(device: "fence-b", level: nil, failure: failure)])
    }

    @Test func whatWasNeverTriedIsDueNowAndWhatWorksSeldom() {
        var book = FencingBook()
        #expect(book.due("node-b", at: Self.start) == Self.start)
        book.took(test(0))
        #expect(book.due("node-b", at: Self.start) == Self.start.advanced(by: FencingBook.interval))
    }

    @Test func aWrongPasswordIsAnAlarmAtTheSecondTryAndOverAtTheFirstThatWorks() throws {
        var book = FencingBook()
        book.took(test(0))
        book.took(test(300, "wrong password"))
        #expect(book.alarm(for: "node-b", of: "node-a") == nil)
        #expect(
            book.due("node-b", at: Self.start) == Self.start.advanced(by: .seconds(300) + FencingBook.closeInterval))
        // The same answer given twice is one test.
        book.took(test(300, "wrong password"))
        #expect(book.alarm(for: "node-b", of: "node-a") == nil)
        book.took(test(360, "wrong password"))
        let alarm = try #require(book.alarm(for: "node-b", of: "node-a"))
        #expect(alarm.contains("node-a cannot fence node-b") && alarm.contains("fence-b: wrong password"))
        book.took(test(420))
        #expect(book.alarm(for: "node-b", of: "node-a") == nil)
        // For a while it is looked at closely.
        #expect(
            book.due("node-b", at: Self.start) == Self.start.advanced(by: .seconds(420) + FencingBook.closeInterval))
        for seconds in [480, 540] { book.took(test(seconds)) }
        #expect(book.due("node-b", at: Self.start) == Self.start.advanced(by: .seconds(540) + FencingBook.interval))
    }

    /// The power strip beside the BMC was dead for months, and nobody knew until the mains failed.
    @Test func aSecondWayThatNoLongerWorksIsAnAlarm() {
        var book = FencingBook()
        func took(_ seconds: Int, _ failure: String?) -> String? {
            var test = test(seconds)
            test.ways[0].level = 1
            test.ways.append(FencingTest.Way(device: "strip-b", level: 2, failure: failure))
            book.took(test)
            #expect(book.unable.isEmpty)
            return book.alarm(for: "node-b", of: "node-a")
        }
        #expect(took(0, "no answer") == nil)
        #expect(took(60, "no answer")?.contains("strip-b: no answer") == true)
        #expect(took(120, nil) == nil)
    }

    @Test func aRemovedNodeIsForgotten() throws {
        var book = FencingBook()
        let ways = [FencingTest.Way(device: "fence-b", level: nil, failure: "no answer")]
        for seconds in [0, 60] {
            book.took(FencingTest(target: "node-b", testedAt: Self.start.advanced(by: .seconds(seconds)), ways: ways))
        }
        #expect(try #require(book.alarm(for: "node-b", of: "node-a")).contains("no answer"))
        book.keep(["node-c"])
        #expect(book.tests.isEmpty)
        #expect(book.alarm(for: "node-b", of: "node-a") == nil)
    }

    @Test func theStatusSaysItAsAnAnswerToTheQuestion() {
        let now = Self.start.advanced(by: .seconds(180))
        #expect(
            FencingTestText.line(FencingTestDocument(test(0), at: now))
                == "fencing   test of node-b passed (fence-b; no fallback device), 3 min ago"
        )
        #expect(
            FencingTestText.line(FencingTestDocument(test(0, "No answer."), at: now))
                == "fencing   test of node-b FAILED (fence-b does not work: No answer.), "
                + "3 min ago")
    }

    @Test func theStatusDoesNotPassAWatchdogForTried() {
        var test = test(0, "No answer.")
        test.ways.append(FencingTest.Way(device: "watchdog", level: nil, failure: nil))
        let line = FencingTestText.line(FencingTestDocument(test, at: Self.start))
        #expect(line.contains("as configured and not tried; fence-b does not work"))
    }

    @Test func theStatusSaysWhatWasNotProved() {
        var unproved = test(0)
        unproved.ways[0].lacksIdentity = true
        #expect(FencingTestText.line(FencingTestDocument(unproved, at: Self.start)).hasSuffix("bmc enrol node-b"))
    }
}
