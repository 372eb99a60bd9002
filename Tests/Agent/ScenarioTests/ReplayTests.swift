import HealthModel
import HealthPolicy
import PolicyConfiguration
import Testing

@testable import History

/// What an agent recorded in a case, run through the assessor again.
@Suite(.serialized) struct ReplayTests {
    /// The same rules and configuration give the same health: asked of every case by `ScenarioTests`, which has run it.
    static func goesTheSameWayAgain(_ world: World, _ name: String) throws {
        for station in world.stations {
            let (differences, summary) = replay(
                try coded(station.history.fetch()), AssessorConfiguration(station.configuration))
            for difference in differences { Issue.record("\(name), replayed on \(station.name): \(difference)") }
            #expect(summary.assessments > 0 && summary.reports > 0)
            #expect(summary.gaps == 0 && summary.unheard == 0)
        }
    }

    /// As it is read from a file.
    private static func coded(_ entries: [HistoryEntry]) throws -> [HistoryEntry] {
        var encoder = HistoryEncoder()
        var decoder = HistoryDecoder()
        return try entries.flatMap { entry in
            let again = encoder.encode(entry).flatMap { decoder.decode(Substring($0)) }
            return try #require(again)
        }
    }

    private static func replay(_ entries: [HistoryEntry], _ assessor: AssessorConfiguration)
        -> ([ReplayResult.Kind], ReplaySummary)
    {
        var replayer = Replayer(assessor)
        let results = entries.compactMap { replayer.take($0)?.kind }
        return (results.filter { if case .difference = $0 { true } else { false } }, replayer.summary)
    }

    @Test func aPolicyThatNeedsMoreReadingsTurnsRedLater() throws {
        let name = "cpu-too-hot-moves-once"
        let timeline = try #require(ScenarioTests.text("\(ScenarioTests.folder)/\(name)/timeline.txt"))
        var world = try World(Scenario(name: name, text: timeline))
        try world.run()
        let station = try #require(world.stations.first)
        var slower = AssessorConfiguration(station.configuration)
        slower.confirmReadings += 1
        slower.confirmWindow = max(slower.confirmWindow, slower.confirmReadings)
        let (differences, _) = Self.replay(station.history.fetch(), slower)
        #expect(differences.contains(.difference(then: .red, now: .green, findings: [])), "\(differences)")
    }
}
