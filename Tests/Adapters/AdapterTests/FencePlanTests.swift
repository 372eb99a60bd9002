import HealthModel
import Testing

@testable import KubernetesAdapter

@Suite struct FencePlanTests {
    @Test(arguments: 0..<4) func theInvariantsHoldAndEveryIncidentEnds(share: Int) {
        var counts: [FenceTask.Kind: Int] = [:]
        for seed in share * 20..<share * 20 + 20 {
            let world = FenceWorld(seed: seed)
            let stuck = world.run()
            #expect(world.broken.isEmpty && stuck.isEmpty, "seed \(seed): \(world.broken) \(stuck)")
            counts.merge(world.counts, uniquingKeysWith: +)
        }
        for kind in [FenceTask.Kind.claim, .powerOff, .taint, .deletePods, .powerOn, .release] {
            #expect(counts[kind] ?? 0 >= 10)
        }
    }

    @Test(arguments: FenceWorld.Invariant.allCases) func aPlantedBugIsCaught(bug: FenceWorld.Invariant) {
        let isCaught = (0..<80).contains { seed in
            let world = FenceWorld(seed: seed, bug: bug)
            _ = world.run()
            return world.broken.contains(bug)
        }
        #expect(isCaught)
    }

    @Test(arguments: [true, false], [true, false])
    func theLeaderRestartsOrTheServerIsReplacedAfterEveryStep(hangs: Bool, replaces: Bool) {
        for steps in 0... {
            let world = FenceWorld(seed: 2)
            guard let isWhole = world.run(hangs: hangs, interruptedAfter: steps, replaces: replaces) else {
                #expect(steps > 6 && world.counts[.taint] == 1)
                break
            }
            #expect(isWhole && world.broken.isEmpty, "step \(steps): \(world.broken)")
        }
    }

    /// Node a falls silent after 60 s. Returns what was started, and the last notices.
    private func run(
        role: FencePlan.Role = .act, a: String = "{}", b: String = "{}", silent: Bool = true, period: Int = 5,
        _ answer: (FenceTask, _ second: Int) -> FenceTask.Outcome?
    )
        -> (kinds: Set<FenceTask.Kind>, text: String)
    {
        let nodes = [nodeObject("a", .healthy, a), nodeObject("b", .healthy, b), nodeObject("c")].map(KubeNode.init)
        var (plan, leases) = (FencePlan(budget: .standard, role: role), LeaseClock())
        var (kinds, step) = (Set<FenceTask.Kind>(), FencePlan.Step())
        for second in 0..<145 + period {
            let instant = MonotonicInstant(nanoseconds: Int64(second) * 1_000_000_000)
            let isSilent = silent && second >= 60
            for task in step.start {
                let usual: [FenceTask.Kind: FenceTask.Outcome] = [
                    .probe: isSilent && task.node == "a" ? .silent : .answers(acceptedAt: ["10.0.0.1"]),
                    .readPower: .on,
                    .countPods: .pods(releasable: 1, all: 1), .findPlace: .count(1),
                ]
                plan.finished(task, answer(task, second) ?? usual[task.kind] ?? .done, at: instant)
            }
            for name in isSilent ? ["b", "c"] : ["a", "b", "c"] where second % period == 0 {
                leases.renewed(LeaseClock.Lease(name, seconds: 4 * period), at: instant)
            }
            step = plan.next(nodes, leases, at: instant, wall: now)
            kinds.formUnion(step.start.map(\.kind))
        }
        return (kinds, step.notices.filter { $0.node == "a" }.map(\.message).joined())
    }

    @Test func shadowModeOnlyReads() {
        let result = run(role: .shadow) { _, _ in nil }
        #expect(!result.kinds.contains(where: \.changesSomething) && result.text.contains("would power the node off"))
        #expect(run { _, _ in nil }.kinds.contains(.claim))
    }

    @Test(arguments: [
        (FenceTask.Kind.probe, FenceTask.Outcome.silent, "did not accept"),
        (.probe, .answers(acceptedAt: []), "did not accept"), (.readPower, .off, "read off while"),
    ])
    func whatWasWrongWhileTheNodeRanProvesNothingLater(kind: FenceTask.Kind, outcome: FenceTask.Outcome, words: String)
    {
        let result = run { task, _ in task == FenceTask(kind, "a") ? outcome : nil }
        #expect(result.kinds.isDisjoint(with: [.claim, .powerOff, .taint]) && result.text.contains(words))
    }

    @Test func slowLeasesOnlyDelayTheFencing() {
        #expect(run(period: 30) { _, _ in nil }.kinds.contains(.claim))
        #expect(!run(silent: false, period: 30) { _, _ in nil }.kinds.contains(.countPods))
    }

    @Test func withoutLeasesTheFencerKnowsThatItIsBlind() {
        var plan = FencePlan(budget: .standard, role: .act)
        let blindness = ([0, 119, 120] as [Int64]).map {
            _ = plan.next([], LeaseClock(), at: MonotonicInstant(nanoseconds: $0 * 1_000_000_000), wall: now)
            return plan.isBlind
        }
        #expect(blindness == [false, false, true])
    }

    @Test func aStandbyOnlyTests() {
        #expect(run(role: .standby) { _, _ in nil }.kinds == [.probe, .readPower])
        let unreachable = run(role: .standby, silent: false) { task, _ in
            task.kind == .readPower ? .failed("no route") : nil
        }
        #expect(unreachable.text.contains("could not be fenced: no route"))
    }

    @Test func shadowModeReportsAFencingThatItDoesNotContinue() {
        let result = run(role: .shadow, a: "{'metadata': {'annotations': {'forewarn/fence': 'powering-off'}}}") {
            _, _ in nil
        }
        #expect(result.text.contains("fencing does not continue"))
    }

    @Test func theRecordOfAFaultEndsWithItsRepair() {
        let a = "{'metadata': {'annotations': {'forewarn/fenced-for-fault-at': '\(KubeTime.text(now))'}}}"
        #expect(run(a: a, silent: false) { _, _ in nil }.kinds.contains(.forgetFault))
    }

    @Test(
        arguments: [
            ("powered-off", 0, nil, true), ("found-off", 0, nil, false), ("powered-off", 600, nil, false),
            ("powered-off", 0, 3600, false), ("powered-off", 0, 86_400, true),
        ] as [(String, Int64, Int64?, Bool)])
    func onlyARunningServerIsRestartedAtOnceAndOnceADay(stage: String, age: Int64, previous: Int64?, expected: Bool) {
        var annotations = ["forewarn/fence": stage, "forewarn/fenced-at": KubeTime.text(now - age)]
        annotations["forewarn/restarted-at"] = previous.map { KubeTime.text(now - $0) }
        #expect(FenceRecord(annotations, taints: [], machine: KubeNode.Machine(nil)).allowsRestart(at: now) == expected)
    }

    @Test(
        arguments: [
            ("", nil, nil), ("bmc_identity=1/2/3/4", nil, "write system_uuid=AB beside it"),
            ("bmc_identity=1/2/3/4\r\n system_uuid = ab \r\n", nil, nil),
            ("bmc-identity=1/2/3/4\nsystem_uuid=cd", nil, "recorded for the server cd"),
            ("bmc_identity=1/2/3/4\n#system_uuid=ab", nil, "does not say"),
            ("", "bmc_identity=1/2/3/4", "same system UUID"),
            ("bmc_identity=1/2/3/4\nsystem_uuid=ab", "", "same system UUID"),
            ("bmc_identity=1/2/3/4\nsystem_uuid=ab", "bmc_identity=1/2/9/4", "same system UUID"),
            ("bmc_identity=1/2/3/4\nsystem_uuid=ab", "bmc_identity=5/2/3/4", nil),
        ] as [(String, String?, String?)])
    func anIdentityHoldsForOneServer(key: String, twin: String?, words: String?) {
        let node = KubeNode(nodeObject("a", .healthy, "{'status': {'nodeInfo': {'systemUUID': 'AB'}}}"))
        let refusal = BMCBinding(options: Array(key.utf8)).refusal(
            for: node, twins: twin.map { [("b", BMCBinding(options: Array($0.utf8)))] } ?? [])
        #expect(words.map { refusal?.contains($0) == true } ?? (refusal == nil), "\(refusal ?? "")")
    }

    @Test func onlyAPodThatCanStartElsewhereHasAPlace() {
        let large = "'containers': [{'resources': {'requests': {'cpu': '3'}}}]"
        let claim = "'volumes': [{'persistentVolumeClaim': {'claimName': 'c'}}]"
        func hasPlace(_ pod: KubePod, beside others: [KubePod] = [], volume: String = "{}") -> Bool {
            Placement.takes(
                anyOf: [pod], on: KubeNode(nodeObject("b")), beside: others, volumes: ["n/c": KubeVolume(json(volume))])
        }
        #expect(hasPlace(pod("w1", on: "a", spec: large)) && hasPlace(pod("w1", on: "a", spec: claim)))
        #expect(!hasPlace(pod("w1", on: "a", spec: large), beside: [pod("x1", on: "b", spec: large)]))
        #expect(!hasPlace(pod("w1", on: "a", spec: claim), volume: "{'spec': {'local': {}}}"))
        #expect(!hasPlace(pod("w1", on: "a", spec: "'nodeSelector': {'host': 'a'}")))
        #expect(!hasPlace(pod("w1", on: "a", "{'metadata': {'ownerReferences': []}}")))
    }

    @Test func aFencerThatReachesNobodyPowersOffNobody() {
        let result = run { task, second in task.kind == .probe && second > 60 ? .failed("no witness") : nil }
        #expect(result.kinds.isDisjoint(with: [.claim, .powerOff, .taint]) && result.text.contains("no witness"))
    }

    @Test(
        arguments: [
            ("{}", 0, nil), ("{}", 1, "has not finished"),
            ("{'node-role.kubernetes.io/control-plane': ''}", 0, "majority"),
            ("{'node-role.kubernetes.io/etcd': 'true'}", 0, "etcd nodes would lose"),
        ] as [(String, Int, String?)])
    func aLiveNodeIsPoweredOffOnlyOnceItIsDrainedAndSpare(labels: String, pods: Int, refusal: String?) {
        let conditions = """
            [{'type': 'HardwareCorruptsData', 'status': 'True'}, {'type': 'HardwareFailing', 'reason': 'Failing',
              'lastHeartbeatTime': '\(KubeTime.text(now))'}]
            """
        let a = """
            {'metadata': {'labels': \(labels), 'annotations': {'forewarn/drain': 'cordoned'}}, 'spec': {'unschedulable': true},
             'status': {'conditions': \(conditions)}}
            """
        let result = run(a: a, b: "{'metadata': {'labels': \(labels)}}", silent: false) { task, _ in
            task.kind == .countPods ? .pods(releasable: 0, all: pods) : nil
        }
        #expect(result.kinds.contains(.claim) == (refusal == nil) && result.text.contains(refusal ?? "Powering"))
    }
}
