import AgentConfiguration
import FoundationEssentials
import Migrations
import Testing

@testable import Notifications
@testable import SensorHistory

/// The files of the monitor of each release open whole.
@Suite struct ReleasedMonitorTests {
    @Test(arguments: ReleasedFiles.later) func queuedNotificationsAreStillDue(release: String) throws {
        let files = try ReleasedFiles(release)
        try ReleasedFiles.whole(NotifierState.self, files.data("monitor/notifications.json"))
        let file = StoredFile<NotifierState>(.notifications, path: files.path("monitor/notifications.json"))
        let state = try #require(file.load().value)
        let channels = try Configuration.load(path: files.path("monitor/forewarn.toml")).channels
        #expect(channels.count == 2)
        for channel in channels {
            let due: [Notice] = try #require(state.due(on: channel, at: .now)).notifications
            #expect(due.contains { $0.kind == .finding && $0.component == "DIMM ECC" })
        }
    }

    @Test(arguments: ReleasedFiles.later) func sensorHistoryGivesTheRecordedAnswers(release: String) throws {
        let files = try ReleasedFiles(release)
        let answers: [HistoryDocument] = try files.data("monitor/history.jsonl").split(separator: 0x0A).map {
            try ReleasedFiles.whole(HistoryDocument.self, $0)
        }
        #expect(answers.contains { $0.series.component == "CPU Temp" && $0.points.first?.mean == 45 })
        let file = try HistoryFile(path: files.path("monitor/history.sqlite"), writable: true)
        #expect(try file.allSeries() == answers.map(\.series))
        for answer in answers {
            let period = try #require(Period("\((answer.to - answer.from) / 60)m"))
            #expect(try file.histories(of: [answer.series], period, until: answer.to) == [answer])
        }
    }
}
