import HealthModel
import LinuxAccess
import Testing

@testable import Cluster
@testable import Operations

/// The choice among several peers, by Pacemaker's scheduler. Everything starts on node-a, without stickiness.
@Suite struct TargetSearchTests {
    private let mark = StandbyMark(owner: "user.root", reason: "work", since: 1, until: nil, id: "m")

    private func cluster(_ more: [String] = [], peers: [String] = ["c"], _ script: String = "") async throws
        -> SavedPair
    {
        let cluster = try await SavedPair(
            SavedPair.service + more.map { SavedPair.service.replacing("svc", with: $0) }.joined(),
            constraints: more.map { "<rsc_location id='home-\($0)' rsc='\($0)' node='node-a' score='5'/>" }.joined())
        for (index, name) in peers.enumerated() {
            try await cluster.shell(
                #"add nodes '<node id="\#(index + 3)" uname="node-\#(name)"/>'; settle -u node-\#(name)"#)
        }
        try await cluster.shell(script + "\nsettle")
        return cluster
    }

    private func database() async throws -> SavedPair {
        try await cluster(
            [],
            """
            add resources "<clone id='dbs'><meta_attributes id='m'><nvpair id='p' name='promotable' value='true'/></meta_attributes>
            <primitive id='db' class='ocf' provider='pacemaker' type='Stateful'/></clone>"
            add constraints "<rsc_colocation id='with' rsc='svc' with-rsc='dbs' with-rsc-role='Promoted' score='INFINITY'/>"
            for n in a=10 b=5 c=5; do crm_attribute -N node-${n%=*} -n master-db -v ${n#*=}; done
            """)
    }

    private func evacuation(of node: String = "node-a", _ limits: MoveLimits = MoveLimits()) -> PreviewRequest {
        .move(node: node, level: .evacuate, limits: limits)
    }

    @Test(arguments: [("node-b", "node-c"), ("node-c", "node-b")]) func anExcludedNodeServesOnlyAfterACrash(
        excluded: String, target: String
    ) async throws {
        let cluster = try await cluster(["web"])
        try await cluster.carryOut(evacuation(MoveLimits(excluded: [excluded])))
        try await cluster.carryOut(.preferences(node: "node-a"))
        #expect(try await cluster.places() == ["svc@\(target)", "web@\(target)"])
        #expect(try await cluster.places(.change(.standby(node: target))) == ["svc@\(excluded)", "web@\(excluded)"])
    }

    @Test func theWorkloadOfAnExcludedNodeStaysThere() async throws {
        let cluster = try await cluster(["web"], "cibadmin -D -X '<rsc_location id=\"home-web\"/>'")
        try #require(await cluster.places() == ["svc@node-a", "web@node-b"])
        try await cluster.carryOut(evacuation(MoveLimits(excluded: ["node-b"])))
        #expect(try await cluster.places() == ["svc@node-c", "web@node-b"])
    }

    @Test(arguments: [false, true]) func aSecondEvacuationPassesTheFirstNode(isWeakened: Bool) async throws {
        let cluster = try await cluster()
        try await cluster.carryOut(evacuation(MoveLimits(avoided: ["node-c"])))
        if isWeakened { try await cluster.carryOut(.preferences(node: "node-a")) }
        try await cluster.carryOut(evacuation(of: "node-b", MoveLimits(excluded: ["node-a"])))
        #expect(try await cluster.places() == ["svc@node-c"])
        for node in ["node-b", "node-a"] { try await cluster.carryOut(.preferences(node: node)) }
        for node in ["node-a", "node-b"] { try await cluster.carryOut(.publish(node: node, level: .observe)) }
        #expect(try await cluster.places() == ["svc@node-c"])
    }

    @Test func higherPriorityGetsTheHealthierNodeAndTheRestKeepsRunning() async throws {
        let cluster = try await cluster(
            ["p1", "p2", "p3"], peers: ["c", "d", "e"],
            """
            crm_attribute -n placement-strategy -v utilization; crm_attribute -N node-a -z -n cpu -v 9
            for n in b c d e; do crm_attribute -N node-$n -z -n cpu -v 1; done
            for r in svc p1 p2 p3; do crm_resource -r $r -z -p cpu -v 1; done
            for p in 1 2 3; do crm_resource -r p$p -m -p priority -v $p; done
            """)
        let result = try await cluster.carryOut(
            evacuation(MoveLimits(avoided: ["node-d", "node-c"], excluded: ["node-b"])))
        #expect(try await cluster.places() == ["p1@node-c", "p2@node-d", "p3@node-e", "svc@node-a"])
        #expect(result.preview.causes?["svc"]?.hasPrefix("no eligible node has the capacity") == true)
    }

    @Test func guestsAreSpreadWithinFreeMemoryAgainstTheirScores() async throws {
        let cluster = try await cluster(
            ["p1", "p2"],
            """
            for p in 1 2; do crm_resource -r p$p -m -p priority -v $p
            add constraints "<rsc_location id='l$p' rsc='p$p' node='node-b' score='4'/>"; done
            """)
        let memory = GuestMemory(
            needs: ["svc": [.normal: 600], "p1": [.normal: 600], "p2": [.normal: 600]],
            free: ["node-b": [.normal: 1000], "node-c": [.normal: 1000]])
        let result = try await cluster.carryOut(evacuation(), memory: memory)
        try await cluster.carryOut(.preferences(node: "node-a"))
        #expect(try await cluster.places() == ["p1@node-c", "p2@node-b", "svc@node-a"])
        #expect(result.preview.hazard == nil && result.preview.causes?["svc"]?.contains("free memory") == true)
    }

    @Test(arguments: [("node-b", "node-c"), ("node-c", "node-b")]) func aPromotionAvoidsAStaleReplica(
        stale: String, current: String
    ) async throws {
        let cluster = try await database()
        try #require(await cluster.places() == ["db@node-a", "svc@node-a"])
        let result = try await cluster.carryOut(evacuation(MoveLimits(barred: ["dbs": [stale]])))
        #expect(try await cluster.places() == ["db@\(current)", "svc@\(current)"])
        #expect(result.preview.after.count { $0.role == "Unpromoted" } == 2)
    }

    @Test(arguments: [("node-b", "node-c"), ("node-c", "node-b")]) func aDrainIsSteeredOnlyIfNeededAndLeavesNothing(
        excluded: String, target: String
    ) async throws {
        let cluster = try await cluster()
        let result = try await cluster.carryOut(
            .limitedStandby(node: "node-a", limits: MoveLimits(excluded: [excluded])))
        #expect(result.status == (excluded == "node-b" ? .confirmed : .already))
        let keeper = StandbyKeeper(runner: cluster, clock: .system)
        #expect(try await keeper.enter("node-a", mark: mark).succeeded)
        try await cluster.shell("settle")
        #expect(try await cluster.places() == ["svc@\(target)"])
        #expect(try await cluster.places(.change(.unstandby(node: "node-a"))) == ["svc@node-a"])
        #expect(try await keeper.lift("node-a", markID: mark.id).succeeded)
        #expect(PreferenceConstraints(try cluster.read()).views.isEmpty)
    }

    @Test func anUndrainAfterARebootRemovesTheDrainsPreferences() async throws {
        let cluster = try await cluster()
        try cluster.set("forewarn-level", "-500", on: "node-b")
        try await cluster.carryOut(.limitedStandby(node: "node-a", limits: MoveLimits(avoided: ["node-b"])))
        let keeper = StandbyKeeper(runner: cluster, clock: .system)
        #expect(try await keeper.enter("node-a", mark: mark).succeeded)
        #expect(try await keeper.lift("node-a", markID: mark.id).succeeded)
        #expect(PreferenceConstraints(try cluster.read()).views.isEmpty)
    }

    @Test(arguments: [false, true]) func oldPreferencesDoNotCountAgainstAHealthyNode(isDrain: Bool) async throws {
        let cluster = try await cluster()
        try await cluster.carryOut(evacuation())
        try cluster.set("forewarn-level", "0", on: "node-a")
        let limits = MoveLimits(avoided: ["node-c"])
        try await cluster.carryOut(
            isDrain ? .limitedStandby(node: "node-b", limits: limits) : evacuation(of: "node-b", limits))
        #expect(try await cluster.places() == ["svc@node-a"])
    }

    @Test(arguments: [("node-b", "node-c"), ("node-c", "node-b")]) func aHealthyReplicaIsPromotedBeforeAnEvacuatedOne(
        red: String, green: String
    ) async throws {
        let cluster = try await database()
        try await cluster.carryOut(evacuation(of: red))
        try await cluster.carryOut(.preferences(node: red))
        #expect(try await cluster.places(.change(.standby(node: "node-a"))) == ["db@\(green)", "svc@\(green)"])
    }

    @Test func theViewShowsOptInLocationsFailuresAndUtilization() async throws {
        let cluster = try await cluster(
            [],
            """
            crm_attribute -n symmetric-cluster -v false; add constraints "<rsc_location id='b' rsc='svc' node='node-b' score='0'/>"
            crm_attribute -n placement-strategy -v balanced; crm_attribute -N node-a -z -n cpu -v 9; crm_resource -r svc -z -p cpu -v 2
            """)
        try cluster.set("fail-count-svc#start_0", "INFINITY", on: "node-b")
        let view = try await SchedulerRun(.nothing, on: cluster.read(), runner: cluster).view(
            from: "node-a", hasQuorumDevice: false)
        #expect(view.resources[0].notAllowedOn == ["node-c"] && view.resources[0].failedOn == ["node-b"])
        #expect(view.resources[0].utilization == ["cpu": 2] && view.local?.capacity == ["cpu": 9])
    }

    @Test func anUndrainKeepsThePreferencesOfAnEvacuation() async throws {
        let cluster = try await cluster()
        try await cluster.carryOut(evacuation())
        let keeper = StandbyKeeper(runner: cluster, clock: .system)
        #expect(try await keeper.enter("node-a", mark: mark).succeeded)
        #expect(try await keeper.lift("node-a", markID: mark.id).succeeded)
        #expect(try await cluster.places() == ["svc@node-b"])
    }
}
