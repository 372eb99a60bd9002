import AgentAPI
import AgentConfiguration
import AgentCore
import FoundationEssentials
import HealthAssessment
import HealthModel
import HealthStore
import PartRecords
import Testing

@testable import Notifications

/// The mutes and acknowledgements of a release still apply.
@Suite struct ReleasedMuteTests {
    @Test(arguments: ReleasedFiles.since("0.4.0")) func theDaemonsMutesLastAndEnd(release: String) throws {
        let files = try ReleasedFiles(release)
        var records = try ReleasedFiles.whole(NodeRecords.self, files.data("node-a/problems.json"))
        let recorded = try #require(ReleasedFiles.whole(StatusDocument.self, files.data("status.json")).notifications)
        let start: Int64 = try #require(recorded.mute?.until) - 100
        _ = records.resume(at: MonotonicInstant(nanoseconds: 0), wall: start, boot: "later")
        func shown(after seconds: Int64, wall: Int64) -> NotificationsDocument {
            var document: NotificationsDocument = recorded
            records.advance(to: MonotonicInstant(nanoseconds: seconds * 1_000_000_000), wall: wall)
            records.addMutes(to: &document, wall: wall)
            return document
        }
        #expect(recorded.partMutes?.map(\.components) == [["drive/lab-L2"]])
        #expect(shown(after: 99, wall: start + 99) == recorded)
        // Since 0.5.0 the end is also stored as an uptime, of which the whole two hours are left.
        let left: Int64 = release == "0.4.0" ? 100 : 7200
        let afterStep: NotificationsDocument = shown(after: left, wall: start - 86_400)
        #expect(afterStep.mute == nil && afterStep.partMutes?.map(\.until) == [start - 86_400 + 3600])
    }

    @Test(arguments: ReleasedFiles.since("0.4.0")) func theMonitorsCopy(release: String) throws {
        let files = try ReleasedFiles(release)
        let state = try ReleasedFiles.whole(NotifierState.self, files.data("monitor/muted/notifications.json"))
        let status = try ReleasedFiles.whole(StatusDocument.self, files.data("status.json"))
        let end: Int64 = try #require(status.notifications?.mute?.until)
        let channel = try #require(Configuration.load(path: files.path("monitor/forewarn.toml")).channels.first)
        for wall in [end - 1, end] {
            let now = Notifications.Moment(instant: MonotonicInstant(nanoseconds: 0), wall: wall)
            #expect((state.due(on: channel, at: now) == nil) == (wall < end))
        }
    }

    @Test(arguments: ReleasedFiles.since("0.4.0")) func anAcknowledgement(release: String) async throws {
        let files = try ReleasedFiles(release)
        let bytes = try await DecisionStateFile(path: files.path("node-a/decision.state")).loadBytes()
        let state = try ReleasedFiles.whole(AgentState.self, Data(#require(bytes)))
        #expect(state.assessor.accepted?.map(\.values) == [["reallocated-sectors": 110]])
    }
}
