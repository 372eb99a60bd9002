import HealthModel
import HealthTestKit
import Testing

@testable import HealthAssessment
@testable import HealthPolicy

/// The real assessor and the shipped dwell, on a simulated clock.
@Suite struct VerdictTrackerTests {
    private struct Server {
        var assessor = Assessor()
        var tracker = VerdictTracker(nil)
        var rule = DecisionConfiguration().dwellRule
        var seconds: Int64 = 0
        var hotSensors = ["CPU Temp"]

        /// - Parameter celsius: nil for a silent probe.
        /// - Returns: the states, without repetitions.
        @discardableResult mutating func run(_ duration: Int64, celsius: Double?) -> [NodeVerdict.State] {
            var states: [NodeVerdict.State] = []
            for _ in 0..<duration / 5 {
                seconds += 5
                let now = MonotonicInstant(nanoseconds: seconds * 1_000_000_000)
                if let celsius {
                    let sensors = hotSensors.reduce(ReportBuilder.nominalSensors()) {
                        $0.with(.temperature($1, celsius))
                    }
                    let log = Reading.selStatus(.status(seconds == 5 ? .first : .unchanged, entries: 0))
                    assessor.received(
                        ProbeReport(
                            probe: "bmc", source: "test", sequence: UInt64(seconds), observedAt: now, wallTime: 0,
                            durationMilliseconds: 1, outcome: .complete, readings: sensors.map(Reading.sensor) + [log]),
                        at: now)
                }
                tracker.observe(assessor.assess(at: now), rule, validFor: .seconds(45), at: now, wall: seconds)
                if states.last != tracker.verdict.state { states.append(tracker.verdict.state) }
            }
            return states
        }
    }

    private func overheated() -> Server {
        var server = Server()
        server.run(60, celsius: 45)
        server.run(60, celsius: 93)
        return server
    }

    @Test func anIncidentLastsUntilItsDwellEnds() {
        var server = overheated()
        let failing = server.tracker.verdict
        #expect(failing.summary == "CPU Temp is failing (temperature.upper-critical)" && failing.failedAt != nil)
        #expect(server.run(590, celsius: 45) == [.evacuate, .recovering])
        #expect(server.tracker.verdict.failedAt == failing.failedAt && server.tracker.verdict.causes == failing.causes)
        #expect(server.run(60, celsius: 45) == [.recovering, .healthy] && server.tracker.verdict.failedAt == nil)
    }

    @Test func aHoveringReadingIsOneIncident() {
        var server = overheated()
        let incident = server.tracker.verdict.failedAt
        let states = (0..<10).flatMap { _ in server.run(300, celsius: 45) + server.run(60, celsius: 93) }
        #expect(
            !states.contains(.healthy) && !states.contains(.degraded) && server.tracker.verdict.failedAt == incident)
    }

    @Test func anotherPartsFailureIsNewOnce() throws {
        var server = overheated()
        let first = try #require(server.tracker.verdict.failedAt)
        server.hotSensors.append("VRM Temp")
        server.run(60, celsius: 93)
        let second = try #require(server.tracker.verdict.failedAt)
        server.run(300, celsius: 45)
        server.run(60, celsius: 93)
        #expect(second > first && server.tracker.verdict.failedAt == second)
    }

    @Test func aSecondIncidentHasALongerDwellWhichClearEnds() {
        var server = overheated()
        server.run(700, celsius: 45)
        server.run(60, celsius: 93)
        #expect(server.run(1700, celsius: 45).last == .recovering)
        server.tracker.cleared()
        #expect(server.run(5, celsius: 45) == [.healthy] && server.tracker.record == nil)
    }

    @Test func aClearDoesNotCoverAFaultThatRemains() {
        var server = overheated()
        server.tracker.cleared()
        server.run(10, celsius: 93)
        #expect(server.run(300, celsius: 45).last == .recovering)
    }

    @Test func neitherARestartNorASilentProbeEndsAnIncident() {
        var server = overheated()
        server.run(400, celsius: 45)
        server.tracker = VerdictTracker(server.tracker.record)
        #expect(server.tracker.verdict.state == .unknown)
        #expect(server.run(400, celsius: 45) == [.recovering])
        #expect(server.run(3600, celsius: nil).last == .unknown)
        #expect(server.run(500, celsius: 45).last == .recovering)
    }

    @Test func aVerdictExpires() {
        let server = overheated()
        #expect(
            [44, 45].map { server.tracker.verdict.current(at: server.seconds + $0).state } == [.evacuate, .unknown])
    }
}
