import Testing

/// docs/guide/failures.md states the exceptions that these tests measure.
@Suite struct FencingRaceTests {
    typealias Model = FencingRaceModel

    /// Both placements and three power-off times, measured or not.
    static let pairs: [Model] = Model.Node.allCases.flatMap { active in
        [0.0, 2, 5].flatMap { time in [false, true].map { Model(powerOffTime: time, isMeasured: $0, active: active) } }
    }
    private static let outages = Array(stride(from: 5.0, through: 120, by: 0.5))

    /// The percentage of switch restarts that power off both nodes.
    private func bothDie(_ pairs: [Model] = pairs, seeds: UInt64 = 4, _ change: (inout Model) -> Void) -> Double {
        var (deaths, runs) = (0, UInt64(0))
        for var model in pairs {
            change(&model)
            for outage in Self.outages {
                model.outage = outage
                for _ in 0..<seeds {
                    runs += 1
                    if model.survivors(seed: runs).isEmpty { deaths += 1 }
                }
            }
        }
        return 100 * Double(deaths) / Double(runs)
    }

    @Test func pacemakersDelaysPowerOffBothNodes() {
        let pair = Model(outage: 40, isConverted: false)
        #expect((1...100).count { pair.survivors(seed: $0).isEmpty } > 90)
        #expect(bothDie { $0.isConverted = false } > 20)
    }

    @Test func aNodeSurvivesEverySwitchRestart() {
        #expect(bothDie { _ in } == 0)
        #expect(bothDie(seeds: 1) { $0.isHidden = true } == 0)
        #expect(bothDie(seeds: 1) { $0.isReplicaBehind = true } == 0)
        #expect(bothDie(seeds: 1) { $0.outlets = .reachable } == 0)
    }

    @Test(arguments: [1.0, 4, 8], [2.0, 5, 9, 15, 40]) func soItDoesIfTheSwitchBounces(up: Double, down: Double) {
        let usual = Self.pairs.filter { $0.powerOffTime == 2 && !$0.isMeasured }
        #expect(bothDie(usual) { $0.bounce = (up, down) } == 0)
    }

    @Test(arguments: Model.Node.allCases) func soItDoesWithoutADaemon(on node: Model.Node) {
        #expect(bothDie(seeds: 1) { $0.withoutDaemon = [node] } == 0)
    }

    @Test func aSplitKeepsTheActiveNodeAndAFirewallExactlyOne() {
        for var model in Self.pairs {
            for seed in UInt64(1)...20 {
                (model.isHidden, model.isReplicaBehind) = (false, false)
                #expect(model.survivors(seed: seed) == [model.active])
                model.isHidden = true
                #expect(model.survivors(seed: seed) == [.chooser])
                model.isReplicaBehind = true
                #expect(model.survivors(seed: seed) == [model.active])
            }
        }
    }

    @Test func theExceptionsHaveTheirStatedSize() {
        let usual = Self.pairs.filter { $0.powerOffTime == 2 && !$0.isMeasured }
        for lag in [4.0, 16] { #expect(bothDie(usual) { $0.portLag = lag } == 0) }
        #expect((35...50).contains(bothDie(usual) { $0.portLag = 10 }))
        #expect((25...36).contains(bothDie(usual) { $0.outlets = .behindTheSwitch }))
    }
}
