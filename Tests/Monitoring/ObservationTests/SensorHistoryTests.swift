import AgentAPI
import FoundationEssentials
import Glibc
import Testing

@testable import SensorHistory

@Suite struct SensorHistoryTests {
    let history: Recording

    init() throws { history = try Recording() }

    @Test func aPeakSurvivesDownsamplingAndStaleReadingsAreLeftOut() async throws {
        for (time, value) in [(0, 40.0), (10, 90), (60, 50), (3600, 20)] {
            await history.record([sensor("CPU Temp", value)], at: time)
        }
        await history.record([sensor("CPU Temp", 200, fresh: false)], at: 3700)
        #expect(try await history.points(at: 4000) == [[40, 65, 90], [50, 50, 50], [20, 20, 20]])
        #expect(try await history.points(since: "30d", at: 29 * day) == [[40, 60, 90], [20, 20, 20]])
        #expect(try await history.points(since: "1y", at: 365 * day) == [[20, 50, 90]])
        #expect(try await history.points(at: 26 * 3600 + 60) == [])
    }

    @Test func finishedMinutesAreServedAndAScoreChangeWritesAtOnce() async throws {
        for (time, value, score, stored) in [
            (0, 40.0, 100, 40.0), (10, 50, 100, 40), (60, 60, 100, 50), (70, 93, 40, 93),
        ] {
            let sensors = SensorsDocument(node: "a", components: [sensor("CPU Temp", value)])
            await history.recorder.record(sensors, score: score, at: epoch + time)
            #expect(try await history.points(at: time)?.last?.last == stored)
        }
    }

    @Test func aMinuteRewritesNeitherDescriptionsNorLongSteps() async throws {
        let file = { try Database(path: history.path, writable: false) }
        for minute in 0...15 {
            #expect(try await history.points(since: "30d", at: 900) ?? [] == [])
            await history.recorder.record(
                SensorsDocument(node: "a", components: [sensor("CPU Temp", Double(minute))]), score: nil,
                at: epoch + minute * 60)
        }
        #expect(try file().integer("SELECT seen FROM series") == epoch)
        #expect(try await history.points(since: "30d", at: 900) == [[0, 7, 14]])
        #expect(try await history.points(since: "1h30m", at: 900)?.count == 15)
    }

    @Test func oldStepsAreOverwrittenButAWrongClockDeletesNothingElse() async throws {
        let turnOfAllRings = 25 * 7 * 74 * day
        await history.record([sensor("CPU Temp", 1)], at: 0)
        await history.record([sensor("CPU Temp", 2)], at: day)
        await history.record([sensor("CPU Temp", 3)], at: turnOfAllRings)
        #expect(try Database(path: history.path, writable: false).integer("SELECT count(*) FROM sample") == 6)
        #expect(try await history.points(since: "1y", at: turnOfAllRings) == [[3, 3, 3]])
        #expect(try await history.points(since: "1y", at: day) == [[2, 2, 2]])
    }

    @Test func atTheLimitOnlyAnAbsentSeriesIsReplaced() async throws {
        let full = (0..<HistoryFile.seriesLimit).map { sensor("s\(10_000 + $0)", 1) }
        await history.record(full)
        await history.record([sensor("new", 2)], at: 60)
        #expect(history.log.all == ["Sensor history is limited to 4096 series; 1 are not recorded."])
        await history.record(full.dropLast() + [sensor("new", 2)], at: 2 * day)
        #expect(try await history.points("new", since: "1w", at: 2 * day) == [[2, 2, 2]])
        #expect(try await history.points("s10000", since: "1w", at: 2 * day)?.count == 2)
        #expect(try await history.points("s14095", at: 0) == nil)
    }

    @Test(arguments: [0, 4096]) func aDamagedFileIsSetAside(intactBytes: Int) async throws {
        await history.record([sensor("CPU Temp", 1)])
        let url = URL(filePath: history.path)
        let damaged = try Data(contentsOf: url).prefix(intactBytes) + Data(repeating: 0x55, count: 20_000)
        try damaged.write(to: url)
        let error = #expect(throws: HistoryError.self) { try history.output(nil) }
        #expect(error?.description.contains("move it away") == true)
        for time in [60, 120] { await history.record([sensor("CPU Temp", 2)], at: time) }
        #expect(try await history.points(at: 120) == [[2, 2, 2]])
        #expect(try Data(contentsOf: URL(filePath: history.path + ".corrupt")) == damaged)
    }

    @Test func aNewerFormatIsLeftAloneAndReportedOnce() async throws {
        try Database(path: history.path, writable: true).execute("PRAGMA user_version = 2")
        let before = FileManager.default.contents(atPath: history.path)
        for time in [0, 60] { await history.record([sensor("CPU Temp", 1)], at: time) }
        #expect(history.log.all.map { $0.contains("newer version") } == [true])
        #expect(FileManager.default.contents(atPath: history.path) == before)
    }

    @Test(.enabled(if: mayMount)) func aFullDiskLeavesOnlyAGap() async throws {
        try #require(shell("mount -t tmpfs -o size=128k tmpfs \(history.directory)").code == 0)
        defer { _ = try? shell("umount \(history.directory)") }
        await history.record([sensor("CPU Temp", 1)])
        _ = try shell("head -c 1M /dev/zero >\(history.directory)/filler")
        await history.record([sensor("CPU Temp", 2)], at: 60)
        #expect(try await history.points(at: 60) == [[1, 1, 1]])
        unlink("\(history.directory)/filler")
        await history.record([sensor("CPU Temp", 3)], at: 120)
        #expect(try await history.points(at: 120) == [[1, 1, 1], [3, 3, 3]])
        #expect(history.log.all.map { $0.contains("disk is full") } == [true, false])
    }

    @Test func thePlotShowsPeakGapAndThresholds() async throws {
        for (time, value) in [(0, 45.0), (1800, 100)] { await history.record([sensor("CPU Temp", value)], at: time) }
        let lines = try history.output("cpu")
        try #require(lines.count == 15)
        #expect(lines[0] == "CPU Temp (celsius): min 45, max 100, mean 72.5")
        #expect(lines[1] == "    100 ┤" + String(repeating: " ", count: 28) + "█")
        #expect(lines[3].hasSuffix("╌ critical 90") && lines[5].hasSuffix("╌ warning 80"))
        #expect(lines[12] == "     45 ┤█")
        #expect(lines.allSatisfy { $0.count <= 80 })
        #expect(try history.output(nil).last == "▁        █                45      100     72.5  CPU Temp (celsius)")
    }

    @Test func aWholeNameWinsAndAnUnknownOneIsAnError() async throws {
        #expect(throws: HistoryError.self) { try history.output(nil) }
        await history.record([sensor("FAN 1", 1), sensor("FAN 10", 1e308)])
        #expect(try ["fan 1", "fan", "temperature"].map { try history.output($0, .json).count } == [1, 2, 2])
        #expect(try history.output("FAN 10").count == 15)
        #expect(throws: HistoryError.self) { try history.output("%") }
    }

    @Test func namesStayText() async throws {
        let name = "=a,\"b\"');\u{1B}[2J"
        await history.record([sensor(name, -1.5)])
        let field = "\"'=a,\"\"b\"\"');\u{FFFD}[2J\""
        #expect(
            try history.output(name, .csv).last
                == "2026-01-01T00:00:00Z,\(field),\(field),\"input\",\"celsius\",-1.5,-1.5,-1.5")
        #expect(try !(history.output(name) + history.output(nil)).joined().contains("\u{1B}"))
        let json = Data(try history.output(name, .json).joined().utf8)
        #expect(try JSONDecoder().decode(HistoryDocument.self, from: json).series.component == name)
    }

    @Test(arguments: ["", "30", "0d", "-1d", "2y", "1.5h", "4294967295y", "99999999999999999999d"])
    func badPeriodsAreRefused(text: String) { #expect(Period(text) == nil) }
}
