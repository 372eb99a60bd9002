import HealthModel
import HealthPolicy
import Testing

@testable import Simulation

/// The runs of `make test-full`, which take too long without optimisation. `make simulate` runs more seeds.
@Suite struct LongSimulationTests {
    private static let options = SimulationRunner.Options(seeds: 200)

    /// 200 seeds of at least 2,000 steps, in parts, so that they share the processors.
    @Test(arguments: 0..<4) func noSeedBreaksAnInvariant(part: UInt64) {
        var options = Self.options
        options.first = 1 + part * 50
        options.seeds = 50
        let report = SimulationRunner.run(options)
        #expect(report.holds, "\(report.text(seconds: nil))")
        #expect(report.least.steps >= 2000 && report.least.faults >= 3)
        // A run in which nothing happens proves nothing.
        for rung in ["observe", "avoid", "evacuate", "evacuate, empty", "standby", "power-off"] {
            #expect(report.coverage.rungs[rung, default: 0] > 0, "\(rung) was never reached")
        }
        // So few seeds may leave a kind out; one that is never made is left out of all parts.
        let missing = zip(FaultKind.allCases, report.coverage.faults).filter { $0.1 == 0 }.map(\.0)
        #expect(missing.count <= 2, "no fault was \(missing)")
        for (question, counts) in zip(GateQuestion.allCases, report.coverage.gate) {
            // The simulated cluster has no guests; the scenarios vm-* ask these.
            if [.targetReady, .migrationSafe, .outsideGuestsSafe].contains(question) { continue }
            // Nor has it disks; HangGateTests and the drills in test_slow_storage.py ask these.
            if [.storageResponds, .peerConsents].contains(question) { continue }
            // Said only where it is no.
            let place = question == .causeStands ? 1 : 0
            #expect(counts[place] > 0, "\(question.rawValue) was never answered")
        }
    }

    @Test(arguments: 0..<4) func noDatabaseHistoryBreaksAProperty(part: UInt64) {
        let report = HistoryReport(first: 1 + part * 250, seeds: 250)
        #expect(report.holds, "\(report.text)")
    }

    @Test func theOrdinaryDisastersAreReached() {
        var coverage = Coverage()
        var missing = [
            "move without fencing", "urgent move", "move to an unreadable BMC", "move for a lost link",
            "stop-workload confirmed",
            "resume-workload confirmed", "power-on-peer confirmed",
        ]
        for first in stride(from: 1, to: 500, by: 10) where !missing.isEmpty {
            var options = SimulationRunner.Options(seeds: 10)
            options.first = UInt64(first)
            coverage.add(SimulationRunner.run(options).coverage)
            missing.removeAll { coverage.actions[$0] != nil }
        }
        #expect(missing.isEmpty)
    }

    @Test(arguments: [(3, 60), (5, 30), (16, 4)]) func largerClustersHoldAndMakeProgress(nodes: Int, seeds: Int) {
        let report = SimulationRunner.run(SimulationRunner.Options(seeds: seeds, nodes: nodes, steps: 1000 * nodes))
        #expect(report.holds, "\(report.text(seconds: nil))")
        #expect(report.coverage.rungs["evacuate", default: 0] > 0)
    }

    /// Found by `make simulate`.
    @Test(
        arguments: [
            510, 793, 998, 1072, 2045, 2737, 4328, 7488, 17794, 26040, 26635, 40689, 40861, 43135, 46749, 48860, 50210,
            60415,
            62027, 64120, 81823, 83429, 92475, 94215, 96305,
        ] as [UInt64]) func aSeedThatOnceFailedHolds(seed: UInt64)
    {
        var options = Self.options
        (options.first, options.seeds) = (seed, 1)
        let report = SimulationRunner.run(options)
        #expect(report.holds, "\(report.text(seconds: nil))")
    }

    @Test func threadsChangeNothing() {
        var options = SimulationRunner.Options(seeds: 20)
        let alone = SimulationRunner.run(options)
        options.threads = 3
        var order: [UInt64] = []
        let together = SimulationRunner.run(options) { order.append($0.seed) }
        #expect(together.text(seconds: nil) == alone.text(seconds: nil) && order == Array(1...20))
    }

    /// A seed is a run, word for word: what was seen once can be seen again.
    @Test(arguments: [2, 3, 16]) func theSameSeedIsTheSameRun(nodes: Int) {
        let options = SimulationRunner.Options(seeds: 1, nodes: nodes)
        for seed: UInt64 in [7, 8, 9] {
            let first = SimulationRunner.outcome(of: seed, options)
            let second = SimulationRunner.outcome(of: seed, options)
            #expect(first.digest == second.digest && first.steps == second.steps)
        }
        let digests = Set((1...8).map { SimulationRunner.outcome(of: $0, options).digest })
        #expect(digests.count == 8, "different seeds are different runs")
    }
}
