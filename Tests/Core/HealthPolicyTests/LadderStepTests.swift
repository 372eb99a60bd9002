import FoundationEssentials
import HealthModel
import HealthPolicy
import Testing

/// The ladder is data: docs/design/failover.md shows the same table that the engine goes by.
@Suite struct LadderStepTests {
    private static let path =
        String(#filePath.dropLast("Tests/Core/HealthPolicyTests/LadderStepTests.swift".count))
        + "docs/design/failover.md"

    @Test func eachRungHasItsRow() {
        #expect(LadderStep.all.map(\.rung) == Rung.allCases)
        let asked = Set(LadderStep.all.flatMap(\.gate)).union([
            .everythingMoves, .causeStands, .evacuatedShare, .targetReady, .migrationSafe, .outsideGuestsSafe,
            .storageResponds, .peerConsents,
        ])
        #expect(asked == Set(GateQuestion.allCases), "each question is asked somewhere")
        // What moves a workload asks all that a node without one is asked.
        for step in LadderStep.all + [.consolidation] { #expect(Set(step.gateOfEmpty).isSubset(of: step.gate)) }
    }

    /// `FOREWARN_REFRESH_DOCS=1` writes it anew.
    @Test func theDocumentShowsIt() throws {
        let text = String(decoding: try Data(contentsOf: URL(filePath: Self.path)), as: UTF8.self)
        let (begin, end) = ("<!-- the ladder -->\n", "<!-- end of the ladder -->")
        let start = try #require(text.firstRange(of: begin)).upperBound
        let stop = try #require(text[start...].firstRange(of: end)).lowerBound
        let table = Self.table()
        if ProcessInfo.processInfo.environment["FOREWARN_REFRESH_DOCS"] == "1" {
            let new = text[..<start] + table + text[stop...]
            try Data(new.utf8).write(to: URL(filePath: Self.path))
        } else {
            #expect(text[start..<stop] == table, "run the test with FOREWARN_REFRESH_DOCS=1")
        }
    }

    private static func table() -> String {
        func words(_ questions: [GateQuestion]) -> String { questions.map(\.rawValue).joined(separator: ", ") }
        var lines = ["| rung | asked first | and if it carries workload | deadline | kept for |"]
        lines.append("|---|---|---|---|---|")
        for step in LadderStep.all {
            let cells = [
                step.rung.rawValue, words(step.gateOfEmpty),
                words(step.gate.filter { !step.gateOfEmpty.contains($0) }),
                "`\(step.deadline.rawValue)`", step.dwell.map { "`\($0.rawValue)`" } ?? "as long as its finding",
            ]
            lines.append("| " + cells.joined(separator: " | ") + " |")
        }
        return lines.joined(separator: "\n") + "\n"
    }
}
