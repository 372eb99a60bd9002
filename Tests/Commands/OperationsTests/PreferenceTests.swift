import HealthModel
import Testing

@testable import Cluster
@testable import Operations

/// The life of location preferences, by Pacemaker's scheduler. The clusters have no stickiness, and "svc" prefers node-a.
@Suite struct PreferenceTests {
    private let evacuate = PreviewRequest.move(node: "node-a", level: .evacuate)
    private let recover = PreviewRequest.publish(node: "node-a", level: .observe)

    private func dummy(_ id: String) -> String {
        "<primitive id='\(id)' class='ocf' provider='pacemaker' type='Dummy'/>"
    }

    private func location(_ id: String, _ node: String = "node-a", _ score: String = "5") -> String {
        "<rsc_location id='\(id)-\(node)' rsc='\(id)' node='\(node)' score='\(score)'/>"
    }

    private func written(_ pair: SavedPair) throws -> [String] {
        PreferenceConstraints(try pair.read()).views.map(\.id)
    }

    @Test func workloadReturnsIfTheTargetIsLostButNotOnRecovery() async throws {
        let pair = try await SavedPair(SavedPair.service)
        #expect(try await pair.carryOut(.publish(node: "node-a", level: .avoid)).status == .already)
        try await pair.carryOut(evacuate)
        #expect(
            try await [pair.places(), pair.places(.change(.standby(node: "node-b")))] == [
                ["svc@node-b"], ["svc@node-a"],
            ])
        for status in [ActionOutcome.Status.confirmed, .already] {
            #expect(try await pair.carryOut(.preferences(node: "node-a")).status == status)
        }
        // The repair is made in standby, which hides that the service would return.
        try await pair.shell("crm_attribute -N node-a -n standby -v on")
        try await pair.carryOut(recover)
        try await pair.shell("crm_attribute -N node-a -n standby -D")
        #expect(try await pair.places() == ["svc@node-b"] && written(pair) == ["forewarn-move-node-a-1"])
        #expect(try await pair.doctor().results.problems.contains("warn preference node-a"))
        try await pair.shell("crm_attribute -t rsc_defaults -n resource-stickiness -v 10")
        try await pair.carryOut(.preferences(node: "node-a"))
        #expect(try await pair.places() == ["svc@node-b"] && written(pair) == [])
    }

    @Test func aKeptPreferenceDoesNotBlockTheMoveBack() async throws {
        let pair = try await SavedPair(SavedPair.service)
        for request in [evacuate, recover, .move(node: "node-b", level: .evacuate)] { try await pair.carryOut(request) }
        #expect(try await pair.places() == ["svc@node-a"] && written(pair).allSatisfy { $0.contains("node-b") })
    }

    @Test func newAndStoppedResourcesAvoidTheNodeAfterAPowerCut() async throws {
        let pair = try await SavedPair(SavedPair.service + dummy("a.b"), constraints: location("a.b"))
        try await pair.shell("crm_resource -r a.b -m -p target-role -v Stopped; settle")
        try await pair.carryOut(evacuate)
        try await pair.shell(
            """
            add resources "\(dummy("new"))"; crm_resource -r a.b -m -d target-role
            cibadmin -d -f -A //node_state; settle -u node-a -u node-b
            """)
        #expect(try await pair.places() == ["a.b@node-b", "new@node-b", "svc@node-b"])
        #expect(try PreferenceCheck(cib: pair.read()).diagnoses().problems == ["warn preference node-a"])
        try await pair.shell(
            "crm_attribute -t rsc_defaults -n resource-stickiness -v 10; crm_attribute -N node-a -n forewarn-mark --update=-60000"
        )
        try await pair.carryOut(.publish(node: "node-a", level: .avoid))
        #expect(try written(pair) != [])
        try await PlacementCleanup(undoing: pair.read()).apply(to: ClusterAccess(runner: pair))
        #expect(try !pair.configuration().contains("forewarn") && pair.read().level(of: "node-a") == .absent)
    }

    @Test(arguments: ["INFINITY", "50"]) func aBarredResourceStaysWithItsAddress(score: String) async throws {
        let pair = try await SavedPair(
            SavedPair.service + dummy("vm") + dummy("ip"),
            constraints: location("vm") + "<rsc_colocation id='c' rsc='ip' with-rsc='vm' score='\(score)'/>")
        let result = try await pair.carryOut(
            .move(node: "node-a", level: .evacuate, limits: MoveLimits(barred: ["vm": ["node-b"]])))
        #expect(try await pair.places() == ["ip@node-a", "svc@node-b", "vm@node-a"])
        #expect(result.preview.causes == ["ip": "it is colocated with vm, which stays"])
        try await pair.carryOut(evacuate)
        #expect(try await pair.places() == ["ip@node-b", "svc@node-b", "vm@node-b"])
    }

    @Test func aLargeClusterMovesAsPreviewed() async throws {
        let pair = try await SavedPair(
            SavedPair.service + (0...ScheduledActions.smallCluster).map { dummy("r\($0)") }.joined(),
            constraints: location("r7", "node-b", "-INFINITY"))
        let preview = try await pair.carryOut(evacuate).preview
        #expect(preview.after.filter { $0.node != "node-b" }.map(\.resource) == ["r7"])
        #expect(try await pair.places().filter { !$0.hasSuffix("node-b") } == ["r7@node-a"])
    }

    @Test func aFiniteBanIsNotOutweighed() async throws {
        let pair = try await SavedPair(
            SavedPair.service + dummy("tape"), constraints: location("tape", "node-b", "-50"))
        try await pair.carryOut(evacuate)
        #expect(try await pair.places() == ["svc@node-b", "tape@node-a"])
    }

    @Test func whatDoesNotFitStaysAndDisplacesNothing() async throws {
        let pair = try await SavedPair(
            SavedPair.service + dummy("big") + dummy("low"), constraints: location("big") + location("low", "node-b"))
        try await pair.shell(
            """
            crm_attribute -n placement-strategy -v utilization; crm_resource -r big -m -p priority -v 9
            for n in a b; do crm_attribute -N node-$n -z -n cpu -v 4; done
            for r in big low; do crm_resource -r $r -z -p cpu -v 3; done
            """)
        #expect(try await pair.carryOut(evacuate).preview.causes?["big"]?.contains("capacity") == true)
        #expect(try await pair.places() == ["big@node-a", "low@node-b", "svc@node-b"])
    }

    @Test(arguments: [("node-b", "node-c"), ("node-c", "node-b")]) func aYellowNodeIsTheSecondChoice(
        yellow: String, green: String
    ) async throws {
        let pair = try await SavedPair(SavedPair.service)
        try await pair.shell(#"add nodes '<node id="3" uname="node-c"/>'; settle -u node-c"#)
        try await pair.carryOut(.move(node: "node-a", level: .evacuate, limits: MoveLimits(avoided: [yellow])))
        #expect(
            try await [pair.places(), pair.places(.change(.standby(node: green)))] == [
                ["svc@\(green)"], ["svc@\(yellow)"],
            ])
    }

    @Test func aLostGatewayOutweighsAPreference() async throws {
        let rule =
            "<rule id='r' score-attribute='pingd'><expression id='e' attribute='pingd' operation='defined'/></rule>"
        let pair = try await SavedPair(
            SavedPair.service, constraints: "<rsc_location id='l' rsc='svc'>\(rule)</rsc_location>")
        for node in ["node-a", "node-b"] { try pair.set("pingd", "2000", on: node) }
        try await pair.carryOut(evacuate)
        try await pair.shell("cibadmin -d -f -A //node_state; settle -u node-a -u node-b")
        #expect(try await pair.places() == ["svc@node-b"])
        for node in ["node-a", "node-b"] { try pair.set("pingd", "1000", on: node) }
        #expect(
            try await [pair.places(), pair.places(.attribute("pingd", value: "0", node: "node-b"))] == [
                ["svc@node-b"], ["svc@node-a"],
            ])
    }

    @Test func afterTheMoveTheOperatorsScoresDecideAgain() async throws {
        let pair = try await SavedPair(
            SavedPair.service + "<clone id='proxies'>\(dummy("proxy"))</clone>",
            constraints: "<rsc_colocation id='c' rsc='svc' with-rsc='proxies' score='100'/>")
        for request in [evacuate, .preferences(node: "node-a")] { try await pair.carryOut(request) }
        #expect(try await pair.places() == ["svc@node-b"])
        try await pair.shell("crm_resource --ban -r proxies -N node-b")
        #expect(try await pair.places() == ["svc@node-a"])
    }

    @Test func aDatabaseCreatedLaterIsPromotedByItsAgentsScores() async throws {
        let pair = try await SavedPair(SavedPair.service)
        try await pair.carryOut(evacuate)
        for (node, score) in [("node-a", "10000"), ("node-b", "5")] { try pair.set("master-db", score, on: node) }
        try await pair.shell(
            """
            add resources "<clone id='data'>\(dummy("db"))</clone>"; add resources "\(dummy("ip"))"; crm_resource -r data -m -p promotable -v true
            add constraints "<rsc_colocation id='c' rsc='ip' with-rsc='data' with-rsc-role='Promoted' score='INFINITY'/>"; settle
            """)
        #expect(try await pair.places().contains("db@node-a"))
    }

    @Test func anEnqueueReplicaMakesWayForItsPrimary() async throws {
        let pair = try await SavedPair(
            SavedPair.service + "<primitive id='ers' class='ocf' provider='heartbeat' type='SAPInstance'/>",
            constraints: "<rsc_colocation id='c' rsc='ers' with-rsc='svc' score='-5000'/>")
        try await pair.shell("crm_resource -r ers -p IS_ERS -v true; settle")
        let after = try await pair.carryOut(evacuate).preview.after
        #expect(after.map(\.node) == ["node-a", "node-b"] && after.map(\.isWorkload) == [false, true])
    }

    @Test(arguments: [
        "<rsc_colocation id='c' rsc='svc' with-rsc='proxies' score='100'/>",
        "<rsc_location id='l' rsc='svc'><rule id='r' score-attribute='pingd'><expression id='e' attribute='pingd' operation='defined'/></rule></rsc_location>",
    ])
    func nothingMovesToWhereItCouldNotServe(need: String) async throws {
        let pair = try await SavedPair(
            SavedPair.service + "<clone id='proxies'>\(dummy("proxy"))</clone>",
            constraints: need + location("proxies", "node-b", "-INFINITY"))
        try pair.set("pingd", "1000", on: "node-a")
        #expect(
            try await pair.doctor().results.contains {
                $0.text.contains("not evacuated") && $0.text.contains("svc needs")
            })
        #expect(try await pair.carryOut(evacuate).preview.changesNothing)
    }

    @Test func aDisabledDatabaseIsLaterPromotedElsewhere() async throws {
        let pair = try await SavedPair(SavedPair.service + "<clone id='data'>\(dummy("db"))</clone>")
        try await pair.shell(
            "crm_resource -r data -m -p promotable -v true; crm_resource -r data -m -p target-role -v Stopped; settle")
        try await pair.carryOut(evacuate)
        for node in ["node-a", "node-b"] { try pair.set("master-db", "10000", on: node) }
        try await pair.shell("crm_resource -r data -m -d target-role")
        #expect(try await pair.places().contains("db@node-b"))
        #expect(try await pair.places(.attribute("master-db", value: "5", node: "node-b")).contains("db@node-a"))
    }

    @Test func aStaleReplicaIsNotPromoted() async throws {
        let pair = try await SavedPair(
            SavedPair.service + "<clone id='data'>\(dummy("db"))</clone>",
            constraints: "<rsc_colocation id='c' rsc='svc' with-rsc='data' with-rsc-role='Promoted' score='INFINITY'/>")
        for node in ["node-a", "node-b"] { try pair.set("master-db", "10000", on: node) }
        try await pair.shell("crm_resource -r data -m -p promotable -v true; settle")
        #expect(try await pair.places() == ["db@node-a", "svc@node-a"])
        try await pair.carryOut(evacuate)
        #expect(try await pair.places() == ["db@node-b", "svc@node-b"])
        try await pair.shell("settle --node-down node-b; settle --node-up node-b")
        #expect(try await pair.places() == ["db@node-a", "svc@node-a"])
        for score in ["5", "1000", "-1000", "-INFINITY"] {
            #expect(
                try await pair.places(.attribute("master-db", value: score, node: "node-b")) == [
                    "db@node-a", "svc@node-a",
                ])
        }
    }

    @Test func aConcurrentEditCausesANewPlan() async throws {
        let pair = try await SavedPair(SavedPair.service + dummy("other"), constraints: location("other"))
        #expect(try await pair.carryOut(evacuate, meanwhile: "crm_resource --ban -r other -N node-b").status == .failed)
        #expect(try written(pair) == [])
        #expect(
            try await pair.carryOut(evacuate, meanwhile: "crm_attribute -N node-b -l reboot -n load -v 1").status
                == .confirmed)
        #expect(try await pair.places() == ["other@node-a", "svc@node-b"])
    }
}
