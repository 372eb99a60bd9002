import AgentAPI
import Cluster
import FoundationEssentials
import HealthModel
import Testing

@testable import Operations
@testable import PartRecords

/// What node-b of a release recorded of two crashes of node-a keeps its meaning.
@Suite struct ReleasedCrashTests {
    private func events(in files: ReleasedFiles) throws -> EventsDocument {
        try ReleasedFiles.whole(EventsDocument.self, files.data("crashes/events.json"))
    }

    @Test(arguments: ReleasedFiles.since("0.5.0"), [CrashReport.State.restarting, .clean, .fault])
    func aReportBelongsToItsFencing(release: String, state: CrashReport.State) throws {
        let files = try ReleasedFiles(release)
        let fencings: [EventsDocument.Fencing] = try events(in: files).fencings ?? []
        try #require(fencings.count == 2)
        let (own, other) = state == .fault ? (fencings[1], fencings[0]) : (fencings[0], fencings[1])
        let cib: CIBReading = try files.cib("crashes/\(state.rawValue).xml")
        let report: CrashReport = try #require(cib.crashReport(of: "node-a", fencedAt: own.time))
        #expect(report.state == state && !report.text.isEmpty && own.cause?.hasPrefix(report.text) == true)
        #expect(cib.crashReport(of: "node-a", fencedAt: other.time) == nil)
    }

    @Test(arguments: ReleasedFiles.since("0.5.0")) func aRestartCountsForADay(release: String) throws {
        let files = try ReleasedFiles(release)
        let status = try ReleasedFiles.whole(StatusDocument.self, files.data("crashes/status.json"))
        let cib: CIBReading = try files.cib("crashes/fault.xml")
        let fencedAt: Int64 = try #require(events(in: files).fencings?.last?.time)
        func obstacle(at now: Int64) -> String? {
            CrashRestart.obstacle(of: "node-a", fencedAt: now, status, cib, now: now)
        }
        #expect(obstacle(at: fencedAt) == "it was restarted within the last day")
        #expect(obstacle(at: fencedAt + 86_400) == nil)
    }

    @Test(arguments: ReleasedFiles.since("0.5.0")) func theStoredTimeline(release: String) throws {
        let files = try ReleasedFiles(release)
        let shown: EventsDocument = try events(in: files)
        let records = try ReleasedFiles.whole(NodeRecords.self, files.data("crashes/problems.json"))
        let timeline: Timeline = try #require(records.timeline)
        #expect(timeline.document(cluster: records.cluster, missing: shown.timeline?.missing ?? []) == shown.timeline)
        #expect(records.events(node: "node-b", []).fencings == shown.fencings)
        let kinds: Set<TimelineDocument.Event.Kind> = Set(timeline.events.map(\.kind))
        #expect(kinds.isSuperset(of: [.fencing, .cause, .drain, .repair, .protected]))
        #expect(timeline.openSince(at: .max) != nil)
    }

    /// With another ID, an upgraded node would list the event a second time.
    @Test(arguments: ReleasedFiles.since("0.5.0")) func itsFencingsAreNotListedTwice(release: String) throws {
        let files = try ReleasedFiles(release)
        let status = try ReleasedFiles.whole(StatusDocument.self, files.data("crashes/status.json"))
        var records = try ReleasedFiles.whole(NodeRecords.self, files.data("crashes/problems.json"))
        let before: [TimelineDocument.Event] = try #require(records.timeline).events
        var writer: TimelineWriter = TimelineWriter()
        records.writeTimeline(status, with: &writer, decision: nil, closes: false, wall: (before.last?.time ?? 0) + 60)
        #expect(records.timeline?.events == before)
    }

    @Test(arguments: ReleasedFiles.since("0.5.0")) func aPeersSummaryOfTheTimeline(release: String) throws {
        let files = try ReleasedFiles(release)
        let summary: String = try String(decoding: files.data("crashes/forewarn-events"), as: UTF8.self)
        var timeline: Timeline = Timeline()
        let isRead: Bool = timeline.heard(summary, from: "node-b")
        let heard: TimelineDocument = timeline.document(cluster: nil, missing: [])
        let shown: TimelineDocument = try #require(events(in: files).timeline)
        #expect(isRead && heard.missing.isEmpty && heard.events == shown.events)
    }
}
