import Testing

/// docs/guide/failures.md states the exceptions that these tests measure.
@Suite struct FencingRaceTests {
    typealias Model = FencingRaceModel

    /// Both placements and four power-off times, measured or not.
    private static let pairs: [Model] = Model.Node.allCases.flatMap { active in
        [0.0, 2, 5, 9.8].flatMap { time in
            [false, true].map { Model(powerOffTime: time, isMeasured: $0, active: active) }
        }
    }
    private static let usual = pairs.filter { $0.powerOffTime == 2 && !$0.isMeasured }

    /// The percentages of runs that power off both nodes, one, and the active one.
    private func off(_ pairs: [Model] = pairs, runs: Int = 800, _ change: (inout Model) -> Void) -> (
        both: Double, one: Double, active: Double
    ) {
        let results = (0..<runs).map { seed in
            var model = pairs[seed % pairs.count]
            change(&model)
            return (model.run(seed: UInt64(seed)).survivors, model.active)
        }
        func share(_ count: Int) -> Double { 100 * Double(count) / Double(runs) }
        return (
            share(results.count { $0.0.isEmpty }), share(results.count { $0.0.count == 1 }),
            share(results.count { !$0.0.contains($0.1) })
        )
    }

    @Test func aRestartPowersOffNoNode() {
        #expect(off { ($0.restart, $0.portLag) = (35...120, 14) } == (0, 0, 0))
        #expect(off { ($0.restart, $0.hostLag) = (35...120, 10) } == (0, 0, 0))
        #expect(off(runs: 32) { $0.restart = 600...1800 } == (0, 0, 0))
    }

    @Test func nothingElseThatEndsPowersOffBoth() {
        #expect(off { ($0.restart, $0.portLag) = (8...35, 15) }.both == 0)
        #expect(off { ($0.restart, $0.portLag) = (35...120, 90) }.both == 0)
        #expect(off { ($0.restart, $0.portLag, $0.requestLag) = (8...70, 15, 30) }.both == 0)
        #expect(off { ($0.restart, $0.portLag, $0.mayWithdraw) = (8...120, 15, false) }.both == 0)
        #expect(off { ($0.restart, $0.portLag, $0.outlets) = (8...120, 15, .reachable) }.both == 0)
    }

    @Test(arguments: [1.0, 4, 8], [2.0, 5, 9, 15, 40]) func norDoesASwitchThatBounces(up: Double, down: Double) {
        #expect(off(Self.usual, runs: 200) { ($0.restart, $0.bounce) = (8...70, (up, down)) }.both == 0)
    }

    @Test(arguments: Model.Node.allCases) func norDoesARestartWithoutADaemon(on node: Model.Node) {
        #expect(off { ($0.restart, $0.portLag, $0.withoutDaemon) = (8...120, 15, [node]) }.both == 0)
    }

    @Test func aSplitKeepsTheActiveNodeAndAFirewallExactlyOne() {
        #expect(off { $0.isSplit = true } == (0, 100, 0))
        #expect(off { ($0.isHidden, $0.isReplicaBehind) = (true, true) } == (0, 100, 0))
        #expect(off { $0.isHidden = true } == (0, 100, 50))
        #expect(off { ($0.isSplit, $0.requestLag) = (true, 120) }.one == 100)
    }

    @Test func aBMCThatIsBrieflySilentDoesNotCostTheActiveNode() {
        #expect(off(Self.usual) { ($0.isSplit, $0.hiccup) = (true, 4) } == (0, 100, 0))
    }

    /// What remains is a chooser that has missed the earlier loss, and takes its head start while a command is under way.
    @Test(arguments: [true, false], [1, 2, 3]) func aFlapLeavesBothNodesOnOneClock(mayWithdraw: Bool, flaps: Int) {
        #expect(off(Self.usual) { ($0.flaps, $0.mayWithdraw) = (flaps, mayWithdraw) }.both < 1)
        let split = off(Self.usual) { ($0.flaps, $0.isSplit, $0.mayWithdraw) = (flaps, true, mayWithdraw) }
        #expect(split.both < 1 && split.both + split.one == 100)
    }

    @Test func aPeerThatKeepsFlappingIsFenced() {
        #expect(off(Self.usual) { $0.flaps = 20 }.one > 98)
    }

    @Test func afterAnOutageTheStandbyGoes() {
        #expect(off { ($0.restart, $0.portLag, $0.isHidden) = (35...120, 12, true) } == (0, 100, 0))
        // Unless the active node's request has failed just before the merge, and is not repeated.
        #expect(off { ($0.restart, $0.portLag, $0.mayWithdraw) = (35...120, 12, false) }.active < 2)
    }

    /// The longest outage until the power is off, for a surviving chooser and for the other node.
    @Test(arguments: [
        (0.0, true, [12.0, 17.0]), (0, false, [12, 24]), (15, false, [40, 25]), (25, false, [40, 55]),
    ])
    func aCrashIsFenced(silence: Double, isMeasured: Bool, limits: [Double]) {
        for (active, limit) in zip([Model.Node.other, .chooser], limits) {
            let model = Model(restart: silence...silence, isCrash: true, isMeasured: isMeasured, active: active)
            let longest = (0..<50).map { model.run(seed: $0).time ?? .infinity }.max() ?? 0
            #expect(longest <= limit)
        }
    }

    @Test(arguments: [Model.Node.other, .chooser]) func soItIsWithoutDaemonsOrWithoutPower(active: Model.Node) {
        var model = Model(restart: 15...15, isCrash: true, active: active, withoutDaemon: [.chooser, .other])
        #expect((0..<50).allSatisfy { model.run(seed: $0).time ?? .infinity < 100 })
        (model.restart, model.withoutDaemon, model.outlets) = (1000...1000, [], .reachable)
        #expect((0..<50).allSatisfy { model.run(seed: $0).time ?? .infinity < (active == .other ? 16 : 28) })
    }

    @Test func theExceptionsHaveTheirStatedSize() {
        let short = off(Self.usual) { ($0.restart, $0.portLag) = (15...30, 15) }
        let slow = off(Self.usual) { ($0.restart, $0.portLag) = (35...120, 90) }
        let strips = [8.0...45, 60...180].map { restart in
            off(Self.usual) { ($0.restart, $0.portLag, $0.outlets) = (restart, 15, .behindTheSwitch) }
        }
        #expect(short.one < 10 && slow.one < 15)
        #expect(strips[0].both < 2 && strips[1].both == 0)
    }

    @Test func eachRuleIsNeeded() {
        #expect(off { ($0.isHidden, $0.bug) = (true, .noGap) }.both > 0)
        #expect(off { ($0.isSplit, $0.requestLag, $0.bug) = (true, 30, .ownClock) }.both > 0)
        #expect(off { ($0.restart, $0.hostLag, $0.bug) = (35...120, 10, .noWait) }.one > 0)
        #expect(off { ($0.restart, $0.bug) = (35...120, .secondAttempt) }.both > 0)
        #expect(
            off { ($0.restart, $0.portLag, $0.outlets, $0.bug) = (60...180, 15, .behindTheSwitch, .everyTurn) }.both > 0
        )
    }
}
