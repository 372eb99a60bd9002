import HealthModel
import StallWatch
import Testing

/// A reporter and a peer's book, with a drive that hangs and recovers, and messages that are late or lost.
@Suite struct HangProtocolTests {
    private struct Random: RandomNumberGenerator {
        var state: UInt64

        mutating func next() -> UInt64 {
            state &+= 0x9E37_79B9_7F4A_7C15
            let mixed = (state ^ (state >> 30)) &* 0xBF58_476D_1CE4_E5B9
            return mixed ^ (mixed >> 27)
        }
    }

    private static func drive(completed: Int, isBusy: Bool = true) -> RequestCounters.Source {
        { _, file in
            Array(
                (file == "stat" ? " 0 0 0 0 \(completed) 0 0 0 \(isBusy ? 1 : 0) 0 0\n" : "0 \(isBusy ? 1 : 0)\n").utf8)
        }
    }

    /// - Returns: for each power-off, whether the drive had been hung for the limit, without a hold, when the challenge was sent.
    private func powerOffs(seed: UInt64, challenges: Bool) -> [Bool] {
        var (random, reporter, book) = (Random(state: seed), StallReporter(node: 1), StallBook())
        var (completed, completedAt, hangsUntil, deafUntil, isHeld) = (0, 0, 0, 0, false)
        var (toPeer, toNode): ([String], [String]) = ([], [])
        var open: (stall: UInt64, wasTrue: Bool)?
        var results: [Bool] = []
        for second in 0..<900 {
            let now = Duration.seconds(second)
            if second >= hangsUntil {
                (completed, completedAt) = (completed + 1, second)
                if Int.random(in: 0..<10, using: &random) == 0 {
                    hangsUntil = second + .random(in: 60...95, using: &random)
                }
            }
            if Int.random(in: 0..<25, using: &random) == 0 { deafUntil = second + .random(in: 1...40, using: &random) }
            if Int.random(in: 0..<100, using: &random) == 0 { isHeld.toggle() }
            let read = Self.drive(completed: completed)
            _ = reporter.receive(.watch(isHeld ? .held : .given, drives: [["sda"]]), of: 1, at: now, from: read)
            toPeer += [reporter.sample(at: now, from: read)?.text].compactMap(\.self)
            guard second >= deafUntil else { continue }
            toPeer += toNode.compactMap {
                StallMessage($0).flatMap { reporter.receive($0, of: 2, at: now, from: read)?.text }
            }
            for case .stalled(let report)? in toPeer.map(StallMessage.init) { book.heard(report, of: 1, at: now) }
            (toPeer, toNode) = ([], [])
            let isTrue = second - completedAt >= RequestTimes.hangLimit
            if let asked = open {
                guard let verdict = book.confirms(asked.stall, at: now) else { continue }
                if verdict { results.append(asked.wasTrue && !isHeld) }
                open = nil
            } else if let (report, isCurrent) = book.stalls(at: now)[1], isCurrent,
                report.seconds >= RequestTimes.hangLimit, report.consent == .given
            {
                guard challenges else {
                    results.append(isTrue && !isHeld)
                    continue
                }
                open = (report.id, isTrue)
                if Int.random(in: 0..<5, using: &random) > 0 {
                    toNode = [book.challenge(1, at: now).text]
                } else {
                    _ = book.challenge(1, at: now)
                }
            }
        }
        return results
    }

    @Test func onlyADriveThatStillHangsIsPoweredOff() {
        let results = (0..<20).flatMap { powerOffs(seed: $0, challenges: true) }
        #expect(results.count > 50 && !results.contains(false))
        #expect(
            (0..<20).contains { powerOffs(seed: $0, challenges: false).contains(false) },
            "the last report is not enough")
    }

    private func stall(of seconds: Int, after silence: Int = 0, order: (Int) -> StallMessage? = { _ in nil })
        -> StallMessage.Report?
    {
        var (reporter, last) = (StallReporter(node: 1), StallMessage?.none)
        _ = reporter.receive(.watch(.given, drives: [["sda"]]), of: 1, at: .zero, from: Self.drive(completed: 0))
        for second in 0...silence + seconds {
            let read = Self.drive(completed: min(second, silence))
            if let message = order(second) { _ = reporter.receive(message, of: 1, at: .seconds(second), from: read) }
            last = reporter.sample(at: .seconds(second), from: read)
        }
        return if case .stalled(let report) = last { report } else { nil }
    }

    @Test func aDaemonThatHangsWithTheDiskConsentsAndOneThatWasStoppedDoesNot() {
        #expect(stall(of: 600)?.consent == .given)
        #expect(stall(of: 80, after: 200)?.consent == .silent)
    }

    @Test func aStalledDriveStaysWatchedWhenTheDaemonForgetsIt() {
        #expect(stall(of: 80) { $0 == 40 ? .watch(.given, drives: []) : nil }?.seconds == 80)
        #expect(stall(of: 80, after: 50) { $0 == 40 ? .watch(.given, drives: []) : nil } == nil)
    }

    @Test func anotherNodeGivesNoOrdersAndANameStaysInItsFolder() {
        var reporter = StallReporter(node: 1)
        #expect(reporter.receive(.watch(.given, drives: []), of: 2, at: .zero, from: { _, _ in nil }) == nil)
        #expect(StallMessage("watch given ../x sda,sdb ,") == .watch(.given, drives: [["sda", "sdb"]]))
        #expect(["", "watch", "stalled 1 2 a/b given 0", "challenge 1"].allSatisfy { StallMessage($0) == nil })
    }

    @Test func aLateAnswerConfirmsNothing() throws {
        var (reporter, book, read) = (StallReporter(node: 1), StallBook(), Self.drive(completed: 0))
        _ = reporter.receive(.watch(.given, drives: [["sda"]]), of: 1, at: .zero, from: read)
        for second in 0...80 { _ = reporter.sample(at: .seconds(second), from: read) }
        let answer = reporter.receive(book.challenge(1, at: .seconds(80)), of: 2, at: .seconds(80), from: read)
        guard case .stalled(let report) = answer else { throw ClusterError(.badRequest, "no answer") }
        book.heard(report, of: 3, at: .seconds(81))
        #expect(book.confirms(report.id, at: .seconds(81)) == nil, "from another node")
        book.heard(report, of: 1, at: .seconds(81))
        #expect(
            book.confirms(report.id, at: .seconds(81)) == true && book.confirms(report.id, at: .seconds(86)) == false)
        read = Self.drive(completed: 1)
        #expect(reporter.receive(book.challenge(1, at: .seconds(82)), of: 2, at: .seconds(82), from: read) == nil)
    }
}
