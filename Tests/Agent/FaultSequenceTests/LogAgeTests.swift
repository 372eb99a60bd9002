import HealthModel
import Testing

/// Whatever happens to a BMC, its log and its clock, only an error that is really new powers the node off.
@Suite struct LogAgeTests {
    private enum Step: String, CaseIterable {
        case nothing, harmlessEntry, logIsCleared, logWraps, clockSteps, clockIsUnset, nodeClockSteps, logIsHidden
        case usedBoard, hoursPass
    }

    private enum Outage: String, CaseIterable {
        case none, daemon, node
    }

    private static let day: Int = 86_400
    private static let capacity: Int = 12

    /// Its log holds errors of up to three years ago, under a clock that is right, wrong or unset.
    private func usedBoard(at wall: Int64, _ random: inout Random) -> LoggingBoard {
        let clock: Int = [Int(wall), Int(wall) + 8 * 3600, 1_200_000_000, 1200 * Self.day][Int(random.next() % 4)]
        let board: LoggingBoard = LoggingBoard(
            guid: String(random.next(), radix: 16), clock: 0, capacity: Self.capacity,
            lastID: Bool.random(using: &random) ? 16 : 0xFFFE, datesErasures: Bool.random(using: &random))
        let ages: [Int] = (0..<random.next() % 6).map { _ in Int.random(in: 30...1100, using: &random) * Self.day }
        for age in ages.sorted(by: >) {
            board.clock = UInt32(clock - age)
            board.log(isError: random.next() % 3 != 0)
        }
        board.clock = UInt32(clock)
        return board
    }

    private func take(_ step: Step, _ watch: inout LogWatch, _ random: inout Random) {
        let board: LoggingBoard = watch.board
        switch step {
        case .nothing: break
        case .harmlessEntry: board.log(isError: false)
        case .logIsCleared: board.clear()
        case .logWraps: for _ in 0..<Self.capacity { board.log(isError: false) }
        case .clockSteps:
            board.clock = UInt32(watch.wall + [-7200, 600, -400_000_000, 90_000_000][Int(random.next() % 4)])
        case .clockIsUnset: board.clock = UInt32.random(in: 1...1000, using: &random)
        case .nodeClockSteps: watch.wall += [-7200, 7200, -90_000_000][Int(random.next() % 3)]
        case .logIsHidden: board.isHidingLog = true
        case .usedBoard: watch.board = usedBoard(at: watch.wall, &random)
        case .hoursPass: watch.wait(seconds: 5 * 3600)
        }
    }

    @Test(arguments: 0..<4) func onlyANewErrorPowersOff(group: UInt64) throws {
        for seed in 1...25 as ClosedRange<UInt64> { try check(seed: group * 25 + seed) }
    }

    @Test func onlyANewErrorPowersOffInFull() throws {
        for seed in 101...1000 as ClosedRange<UInt64> { try check(seed: seed) }
    }

    private func check(seed: UInt64) throws {
        var random: Random = Random(seed: seed)
        var watch: LogWatch = LogWatch(usedBoard(at: 1_800_000_000, &random))
        let entryLimit: Int = seed % 3 == 0 ? 5 : .max
        var story: [String] = ["seed \(seed)"]
        // An undated entry cannot be judged in a log that showed no known record.
        var isUndecidable: Bool = false
        watch.board.isHidingLog = Bool.random(using: &random)
        try watch.look(times: 3, entryLimit: entryLimit)
        if watch.board.isHidingLog {
            story.append("first hidden")
            if Bool.random(using: &random) { try watch.reboot() }
            (watch.board.isHidingLog, isUndecidable) = (false, !watch.board.hasDate)
            try watch.look(times: 4, entryLimit: entryLimit)
        }
        try #require(!watch.wantsPowerOff && (watch.health != .red || isUndecidable), "\(story)")
        watch.clear()

        var wasHidden: Bool = false
        for _ in 1...6 {
            let step: Step = try #require(Step.allCases.randomElement(using: &random))
            let outage: Outage =
                step == .usedBoard ? .node : try #require(Outage.allCases.randomElement(using: &random))
            let hasError: Bool = step != .usedBoard && Bool.random(using: &random)
            let isErrorFirst: Bool = [.clockSteps, .clockIsUnset].contains(step) && Bool.random(using: &random)
            story.append(
                "\(step), outage \(outage)\(hasError ? isErrorFirst ? ", error before" : ", error after" : "")")
            let known: Set = Set(watch.board.records)
            var isDated: Bool = true
            func logError() {
                watch.wait(seconds: 1)
                watch.board.log(isError: true)
                isDated = watch.board.hasDate
            }
            let pause: Int = outage == .none ? 1 : [10, 2 * Self.day][Int(random.next() % 2)]
            watch.wait(seconds: pause)
            if hasError, isErrorFirst { logError() }
            take(step, &watch, &random)
            if hasError, !isErrorFirst { logError() }
            watch.wait(seconds: pause)
            if outage == .daemon { try watch.restartDaemon() }
            if outage == .node { try watch.reboot() }
            if watch.board.isHidingLog { try watch.look(times: 2) }
            watch.board.isHidingLog = false
            try watch.look(times: 5, entryLimit: entryLimit)

            let (health, wantsPowerOff): (NodeHealth, Bool) = (watch.health, watch.wantsPowerOff)
            try #require((health == .red) == hasError, "\(health): \(story)")
            // An undated error counts in full only after a known record, and a log that was hidden may have shown none.
            wasHidden = wasHidden || step == .logIsHidden
            if !hasError || isDated || !wasHidden && !known.isDisjoint(with: watch.board.records) {
                try #require(wantsPowerOff == hasError, "\(story)")
            }
            if Bool.random(using: &random) {
                try watch.reboot()
                try watch.look(times: 4, entryLimit: entryLimit)
                try #require(
                    (watch.health == .red, watch.wantsPowerOff) == (hasError, wantsPowerOff), "reboot: \(story)")
            }
            watch.clear()
            // An entry between two steps of a clock cannot be dated, unless the first step was seen.
            if [.clockSteps, .clockIsUnset, .nodeClockSteps].contains(step) { try watch.look(times: 65) }
        }
    }

    @Test func anErrorOutlastsABMCThatLosesItsTimeAndHidesItsLog() throws {
        var watch: LogWatch = LogWatch(
            LoggingBoard(guid: "a1", clock: 1_800_000_000, capacity: 9, lastID: 99, datesErasures: true))
        try watch.look(times: 2)
        watch.board.log(isError: true)
        watch.wait(seconds: 600)
        (watch.board.clock, watch.board.isHidingLog) = (50, true)
        try watch.reboot()
        try watch.look(times: 10)
        watch.board.isHidingLog = false
        try watch.look(times: 2)
        #expect(watch.wantsPowerOff)
    }

    @Test func anUndatedErrorInAnEmptyLogEvacuatesUntilASecondOnePowersOff() throws {
        var watch: LogWatch = LogWatch(
            LoggingBoard(guid: "a1", clock: 50, capacity: 9, lastID: 99, datesErasures: true))
        try watch.look(times: 2)
        watch.board.log(isError: true)
        try watch.look(times: 2)
        #expect(watch.health == .red && !watch.wantsPowerOff)
        watch.board.log(isError: true)
        try watch.look(times: 2)
        #expect(watch.wantsPowerOff)
    }
}
