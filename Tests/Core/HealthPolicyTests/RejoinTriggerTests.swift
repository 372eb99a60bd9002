import HealthModel
import Testing

@testable import HealthPolicy

@Suite struct RejoinTriggerTests {
    private let start = MonotonicInstant(nanoseconds: 0)

    private enum Event: CaseIterable {
        case fails, isInterrupted, asks, findsNothing, restartsActuator
    }

    /// Every sequence of six events, on a copy that never comes back.
    @Test func attemptsAreBoundedAndAQuestionIsAskedOnce() {
        for number in 0..<15_625 {
            var trigger = RejoinTrigger()
            var input = RejoinTrigger.Input(
                needs: ["pg"], areCopiesRepaired: false, isPermitted: true, isRequested: false, record: nil)
            var (rest, attempts, questions, restarts, starts) = (number, 0, 0, 0, 0)
            for _ in 0..<6 {
                let event = Event.allCases[rest % 5]
                rest /= 5
                guard event != .restartsActuator else {
                    (trigger, restarts) = (RejoinTrigger(), restarts + 1)
                    continue
                }
                input.record = trigger.next(input, at: start)
                guard let record = input.record, record.state == .due else { continue }
                starts += 1
                switch event {
                case .asks: (input.record, questions) = (RejoinRecord(.asks, "Discard?"), questions + 1)
                case .findsNothing: (input.record, attempts) = (nil, 0)
                default:
                    attempts += 1
                    input.record = RejoinRecord(event == .fails ? .due : .running, attempts: record.attempts + 1)
                }
                #expect(attempts <= RejoinRecord.attemptLimit)
            }
            #expect(questions <= 1 && starts <= RejoinRecord.attemptLimit * (1 + restarts))
        }
    }

    /// The program cannot be run, or dies before it reaches the cluster. `attempts` have failed in the ordinary way.
    @Test(arguments: [false, true], 0...2)
    func aServiceThatEndsWithoutAWordIsRepeatedOnlyForAWhile(isRequested: Bool, attempts: Int) {
        var trigger = RejoinTrigger()
        var input = RejoinTrigger.Input(
            needs: ["pg"], areCopiesRepaired: false, isPermitted: true, isRequested: isRequested, record: nil)
        for attempt in 0..<attempts {
            _ = trigger.next(input, at: start.advanced(by: .seconds(100 * attempt)))
            input.record = RejoinRecord(.due, attempts: attempt + 1, "No space left.")
        }
        var states: [RejoinRecord.State?] = []
        for second in stride(from: 300, to: 360, by: 10) {
            input.record = trigger.next(input, at: start.advanced(by: .seconds(second)))
            states.append(input.record?.state)
            if input.record?.state == .failed { input.isRequested = false }
        }
        #expect(states == [.due, .due, .due, .due, .failed, .failed])
        #expect(input.record?.text.contains("journalctl -u forewarn-rejoin") == true)
        input.isRequested = true
        #expect(trigger.next(input, at: start.advanced(by: .seconds(400))) == RejoinRecord(.due))
    }

    /// The service asks its question and ends, while the actuator still holds an older reading.
    @Test(arguments: [RejoinRecord(.due), RejoinRecord(.running, attempts: 3)])
    func aRecordThatWasReadBeforeTheServiceEndedIsNotJudged(stale: RejoinRecord) {
        var trigger = ServiceEnd()
        func isFinal(_ record: RejoinRecord, readAt second: Int) -> Bool {
            trigger.isFinal(
                recordIsUnderWay: record.isUnderWay, readAt: start.advanced(by: .seconds(second)),
                at: start.advanced(by: .seconds(second + 1)))
        }
        #expect([0, 1, 3].map { isFinal(stale, readAt: $0) } == [false, false, true])
        #expect(!isFinal(stale, readAt: 10))
        #expect(isFinal(RejoinRecord(.asks, "Discard?"), readAt: 11))
        #expect(!trigger.awaitsReading(at: start.advanced(by: .seconds(60))))
    }

    @Test func itWaitsForPermissionButNotWhenAsked() {
        var trigger = RejoinTrigger()
        var input = RejoinTrigger.Input(
            needs: ["pg"], areCopiesRepaired: false, isPermitted: false, isRequested: false, record: nil)
        #expect(trigger.next(input, at: start) == nil)
        input.record = RejoinRecord(.due, attempts: 1)
        #expect(trigger.next(input, at: start) == nil)
        input.isRequested = true
        #expect(trigger.next(input, at: start) == RejoinRecord(.due))
        (input.isRequested, input.isPermitted, input.record) = (false, true, nil)
        #expect(trigger.next(input, at: start) == RejoinRecord(.due))
        (input.needs, input.areCopiesRepaired, input.record) = ([], true, RejoinRecord(.failed, attempts: 3))
        #expect(trigger.next(input, at: start) == nil)
    }

    @Test(arguments: ["", "due", "due x", "gone 1", "due -1", "due 99999999999999999999"])
    func anAttributeThatIsNoRecordIsIgnored(text: String) {
        #expect(RejoinRecord(attributeValue: text) == nil)
        let question = RejoinRecord(.asks, "pg: node-a  was not switched over cleanly.")
        #expect(RejoinRecord(attributeValue: question.attributeValue) == question)
    }
}
