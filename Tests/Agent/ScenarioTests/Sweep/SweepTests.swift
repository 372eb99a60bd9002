import FoundationEssentials
import HealthModel
import Testing

/// Each ordered pair of `SweepEvent`s at the shipped settings. docs/development/scenarios.md describes it.
///
/// `FOREWARN_SWEEP=all` runs every case. Any other text runs the cases whose name contains it, and prints a single one's
/// transcript. Otherwise `FOREWARN_SWEEP_SEED` draws a sample.
@Suite struct SweepTests {
    /// What the cases that begin alike have in common.
    struct Opening: Sendable, CustomTestStringConvertible {
        let nodes: Int
        let event: SweepEvent
        /// The service starts on a.
        let node: String
        let isRepaired: Bool

        var testDescription: String { "\(nodes) nodes, \(event) on \(node)\(isRepaired ? " repaired" : "")" }
    }

    private static let choice = ProcessInfo.processInfo.environment["FOREWARN_SWEEP"]
    private static let seed = ProcessInfo.processInfo.environment["FOREWARN_SWEEP_SEED"] ?? "1"
    private static let oneCaseIn = UInt64(ProcessInfo.processInfo.environment["FOREWARN_SWEEP_ONE_IN"] ?? "") ?? 1000
    private static let gaps = [10, 300, 2400]

    static let openings: [Opening] = [2, 3].flatMap { nodes in
        SweepEvent.allCases.flatMap { event in
            (event.isClusterWide ? ["a"] : ["a", "b"]).flatMap { node in
                (event.isMomentary ? [false] : [false, true]).map {
                    Opening(nodes: nodes, event: event, node: node, isRepaired: $0)
                }
            }
        }
    }

    private static func isChosen(_ name: String) -> Bool {
        if let choice { return choice == "all" || name.contains(choice) }
        let digest = (name + seed).utf8.reduce(UInt64(0xCBF2_9CE4_8422_2325)) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
        return (digest >> 20) % oneCaseIn == 0
    }

    private struct Sequel {
        let gap: Int
        let event: SweepEvent
        let isOnSameNode: Bool

        func name(after opening: Opening) -> String {
            "\(opening.testDescription), \(gap) s later \(event) on \(isOnSameNode ? "the same" : "the other")"
        }
    }

    private static func sequels(of opening: Opening) -> [Sequel] {
        gaps.flatMap { gap in
            SweepEvent.allCases.flatMap { event in
                (event.isClusterWide ? [true] : [true, false]).map { Sequel(gap: gap, event: event, isOnSameNode: $0) }
            }
        }.filter { isChosen($0.name(after: opening)) }
    }

    /// Runs the opening once, and each sequel from a bookmark.
    /// - Returns: the violations of each case that can happen.
    private static func run(_ opening: Opening, _ sequels: [Sequel], withUPS: Bool, bug: SweepRun.Bug? = nil) throws
        -> [(name: String, violations: [SweepRun.Property: String])]
    {
        guard !sequels.isEmpty else { return [] }
        let isTraced = choice == sequels[0].name(after: opening)
        var run = try SweepRun(nodes: opening.nodes, withUPS: withUPS, bug: bug, isTraced: isTraced)
        defer { if isTraced { print(run.world.transcript.text) } }
        try run.begin(.init(event: opening.event, node: opening.node))
        if opening.isRepaired {
            // A consolidation starts after two minutes.
            run.pass(.seconds(opening.event == .mains ? 240 : 90))
            try run.repair()
        }
        var (elapsed, results) = (0, [(name: String, violations: [SweepRun.Property: String])]())
        for sequel in sequels {
            run.pass(.seconds(sequel.gap - elapsed))
            elapsed = sequel.gap
            // Among three nodes, the other is the one that has the service by now.
            let other = [run.truth.server(run.world.cluster.state), "a", "b"].compactMap(\.self).first {
                $0 != opening.node
            }
            let fault = SweepTruth.Fault(event: sequel.event, node: sequel.isOnSameNode ? opening.node : other ?? "")
            guard run.allows(fault) else { continue }
            let back = run.bookmark()
            try run.begin(fault)
            run.settle()
            try run.repair()
            run.expectAllToEnd()
            results.append((sequel.name(after: opening), run.violations))
            run = back()
        }
        return results
    }

    @Test(arguments: openings.filter { !sequels(of: $0).isEmpty }) func aSecondEventIsSurvived(after opening: Opening)
        throws
    {
        let groups = Dictionary(grouping: Self.sequels(of: opening)) { opening.event == .mains || $0.event == .mains }
        let results = try groups.flatMap { try Self.run(opening, $0.value, withUPS: $0.key) }
        for (name, violations) in results {
            for (property, text) in violations { Issue.record("\(name): \(property.rawValue): \(text)") }
        }
        if Self.choice == "all" { print("sweep: \(results.count) cases after \(opening.testDescription)") }
    }

    @Test(.enabled(if: choice == nil), arguments: SweepRun.Bug.allCases) func aPlantedBugIsCaught(bug: SweepRun.Bug)
        throws
    {
        let (first, second, property): (SweepEvent, SweepEvent, SweepRun.Property) =
            switch bug {
            case .urgentFaultsAreRateLimited: (.heat, .link, .placement)
            case .dwellDelaysUrgentFaults: (.heat, .memory, .placement)
            case .advisedDrainIsRefused: (.heat, .drive, .advice)
            case .crashIsNotChecked: (.restart, .ban, .protected)
            case .outageIsNotSent: (.restart, .storage, .message)
            case .lostProtectionIsNotSent: (.restart, .ban, .message)
            }
        let opening = Opening(nodes: 2, event: first, node: "a", isRepaired: !first.isMomentary)
        let sequels = [Sequel(gap: 10, event: second, isOnSameNode: false)]
        if bug == .dwellDelaysUrgentFaults || bug == .crashIsNotChecked {
            #expect(try Self.run(opening, sequels, withUPS: false).map(\.violations) == [[:]])
        }
        #expect(try Self.run(opening, sequels, withUPS: false, bug: bug).first?.violations[property] != nil)
    }

    @Test func theGuideHasTheSameRows() throws {
        let root = #filePath.split(separator: "/").dropLast(5).joined(separator: "/")
        let guide = try #require(ScenarioTests.text("/\(root)/docs/guide/failures.md"))
        let rows = guide.split(separator: "\n").drop { $0 != "## Survived" }.filter {
            $0.hasPrefix("| ") && !$0.hasPrefix("| Failure |")
        }
        .map { String($0.split(separator: "|")[0].dropFirst().dropLast()) }
        let known = Set(SweepEvent.allCases.compactMap(\.row) + SweepLimit.allCases.map(\.rawValue))
        #expect(rows.sorted() == known.sorted())
    }
}
