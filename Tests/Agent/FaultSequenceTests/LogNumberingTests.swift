import HealthModel
import Testing

/// Record IDs, sensor numbers and the log's order do not decide whether an error is new.
@Suite struct LogNumberingTests {
    private enum Change: CaseIterable {
        case sensorsMove, idsShift, logWraps, orderChanges, orderAndIDsChange, clockIsReset
    }

    private static let capacity = 20

    @Test(arguments: 0..<4) func noOldErrorIsNewAndNoNewOneIsMissed(group: UInt64) throws {
        for seed in 1...25 as ClosedRange<UInt64> { try check(seed: group * 25 + seed) }
    }

    @Test func noOldErrorIsNewAndNoNewOneIsMissedInFull() throws {
        for seed in 101...1000 as ClosedRange<UInt64> { try check(seed: seed) }
    }

    @Test func anErrorInTheSameSecondAsTheLastLookOutlastsTheCrash() throws {
        let board = LoggingBoard(guid: "a1", clock: 1_800_000_000, capacity: 9, lastID: 99, datesErasures: true)
        var watch = LogWatch(board)
        try watch.look(times: 2)
        let second = board.clock
        board.log(isError: false)
        try watch.look(times: 1)
        let later = exchange(&board.clock, with: second)
        board.log(isError: true)
        board.clock = later
        try watch.reboot()
        try watch.look(times: 2)
        #expect(watch.wantsPowerOff)
    }

    private func check(seed: UInt64) throws {
        var random = Random(seed: seed)
        func draw(_ count: Int) -> Int { Int(random.next() >> 8) % count }
        let board = LoggingBoard(
            guid: "a1", clock: 1_790_000_000, capacity: Self.capacity, lastID: seed % 2 == 0 ? 40 : 0xFFFE,
            datesErasures: true)
        for _ in 0..<3 + draw(Self.capacity) {
            // Some neighbours are identical.
            board.clock += [0, 1, 86_400][draw(3)]
            board.log(isError: draw(3) == 0, sensor: UInt8(9 + draw(4)))
        }
        board.clock = 1_800_000_000
        var (watch, story) = (LogWatch(board), ["seed \(seed)"])
        let entryLimit = seed % 3 == 0 ? 7 : Int.max
        try watch.look(times: 5, entryLimit: entryLimit)
        watch.clear()
        for step in 0..<6 {
            let (change, outage, hasError) = (Change.allCases[draw(Change.allCases.count)], draw(3), draw(3) == 0)
            story.append("\(change), \(["no", "daemon", "node"][outage]) outage\(hasError ? ", error" : "")")
            watch.wait(seconds: [1, 7200][draw(2)])
            if change == .logWraps { for _ in 0..<draw(Self.capacity) { board.log(isError: false) } }
            // The BMC loses its time, logs under its default date, and is set again before the next look.
            let time = board.clock
            if change == .clockIsReset { board.clock = 946_684_830 + .init(draw(10) * 6 + step) }
            board.log(isError: hasError, sensor: UInt8(9 + draw(4)))
            if change == .clockIsReset { board.clock = time }
            switch change {
            case .sensorsMove: board.moveSensors(from: UInt8(9 + draw(4)))
            case .idsShift: board.numberAnew()
            case .logWraps, .clockIsReset: break
            case .orderChanges, .orderAndIDsChange:
                board.shuffle(using: &random)
                if change == .orderAndIDsChange { board.numberAnew() }
            }
            if outage == 1 { try watch.restartDaemon() }
            if outage == 2 { try watch.reboot() }
            try watch.look(times: 8, entryLimit: entryLimit)
            try #require((watch.health == .red, watch.wantsPowerOff) == (hasError, hasError), "\(story)")
            watch.clear()
        }
    }
}
