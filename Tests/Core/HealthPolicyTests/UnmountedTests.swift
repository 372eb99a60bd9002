import HealthModel
import Testing

@testable import HealthAssessment
@testable import HealthPolicy

/// Pacemaker unmounts the workload's file systems with every move.
@Suite struct UnmountedTests {
    private static func fileSystem(_ point: String, _ states: [StateName] = []) -> Measurement {
        Measurement(component: Component(kind: .fileSystem, id: point, name: point), states: states)
    }

    private func withRoot() -> MeasurementBench {
        var bench = MeasurementBench(requiredProbes: ["system"], book: .standard, probe: "system")
        bench.find(Self.fileSystem("/"))
        return bench
    }

    @Test func theNodeThatTheWorkloadHasLeftIsAsWellAsBefore() {
        var bench = withRoot()
        let points = (1...30).map { "/srv/\($0)" }
        for point in points { bench.find(Self.fileSystem(point)) }
        bench.pass()
        for point in points { bench.found[point] = nil }
        for _ in 1...5 { #expect(bench.pass().findings.isEmpty) }
    }

    @Test(arguments: [0.0, 3.0]) func whatFillsOneGoesAlong(free: Double) {
        var bench = withRoot()
        var full = Self.fileSystem("/srv")
        full.quantities = [Quantity(.spaceFree, free, .percent)]
        bench.find(full)
        #expect(bench.passes(6).health == .yellow)
        bench.found["/srv"] = nil
        #expect(bench.pass().findings.isEmpty)
    }

    @Test func whatWasFoundOnOneStands() {
        var bench = withRoot()
        bench.find(Self.fileSystem("/srv/a"), Self.fileSystem("/srv/b", [.remountedReadOnly]))
        let before = bench.passes(6)
        #expect(before.health == .red)
        (bench.found["/srv/a"], bench.found["/srv/b"]) = (nil, nil)
        let after = bench.passes(6)
        #expect(after.health == .red)
        #expect(Set(after.confirmedRules) == Set(before.confirmedRules + ["read.vanished"]))
        #expect(after.findings.allSatisfy { $0.component.name == "/srv/b" })
    }

    /// No later reading can confirm it or take it back.
    @Test func aSuspicionGoesAlong() {
        var bench = withRoot()
        bench.find(Self.fileSystem("/srv"))
        bench.pass()
        bench.find(Self.fileSystem("/srv", [.madeReadOnly]))
        let suspected = bench.pass()
        #expect(!suspected.findings.isEmpty && suspected.confirmedRules.isEmpty)
        bench.found["/srv"] = nil
        #expect(bench.pass().findings.isEmpty)
    }

    @Test func oneThatIsMountedAgainIsJudgedAgain() {
        var bench = withRoot()
        bench.find(Self.fileSystem("/srv"))
        bench.pass()
        bench.found["/srv"] = nil
        bench.passes(3)
        bench.find(Self.fileSystem("/srv", [.remountedReadOnly]))
        #expect(bench.passes(6).health == .red)
    }
}
