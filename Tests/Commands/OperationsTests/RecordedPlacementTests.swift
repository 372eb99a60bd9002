import HealthModel
import HealthPolicy
import HealthTestKit
import LinuxAccess
import Testing

@testable import Cluster
@testable import Operations

/// Setup, the planner and the conversion on other people's clusters, by Pacemaker's scheduler.
@Suite(.enabled(if: RecordedData.isExpected, "needs recorded data: set FOREWARN_DATA"))
struct RecordedPlacementTests {
    static let cases = RecordedClusterTests.cases
    static let clusters = ["", "/../public"].flatMap {
        RecordedClusterTests.files(in: RecordedClusterTests.architectures + $0)
    }

    /// Settled, and without the health options of 0.2.0 unless they are wanted.
    private func cluster(_ path: String, nodeHealth: Bool = false) async throws -> SavedPair {
        var cib = try CIBReading(XMLTree(parsing: TextFile.read(path)))
        if !nodeHealth { cib = try PlacementCleanup(converting: cib).result() }
        var tree = cib.stored
        // This machine's commands refuse to edit the CIB of a newer Pacemaker.
        let features = (tree["crm_feature_set"] ?? "").split(separator: ".").compactMap { Int($0) }
        if [3, 16, 1].lexicographicallyPrecedes(features) { tree["crm_feature_set"] = "3.16.1" }
        let pair = try SavedPair(document: tree.document)
        try await pair.shell(path.contains("/public/") ? "settle; settle; settle" : "settle")
        // crm_simulate records remote nodes as members.
        tree = try pair.read().stored
        tree.edit(["configuration", "nodes"]) { nodes in
            for index in nodes.children.indices where !cib.memberNames.contains(nodes.children[index]["uname"] ?? "") {
                nodes.children[index]["type"] = "remote"
            }
        }
        try PrivateFile.replace(pair.path, with: tree.document)
        return pair
    }

    private func busiest(_ pair: SavedPair) async throws -> (node: String, view: ClusterView) {
        let view = try await Rehearsal(.nothing, on: pair.read(), runner: pair).view(from: "")
        return (
            try #require(
                view.nodes.map(\.name).max { view.workloadNames(on: $0).count < view.workloadNames(on: $1).count }),
            view
        )
    }

    private func outlook(_ pair: SavedPair) async throws -> EvacuationOutlook {
        let (node, view) = try await busiest(pair)
        let simulator = PlacementSimulator(runner: pair, now: MonotonicClock.now)
        return try await EvacuationOutlook(
            of: node, in: view, byLevel: simulator.preview(.level(.evacuate, on: node)),
            standby: simulator.preview(.standby(node: node)))
    }

    @Test(arguments: clusters + RecordedClusterTests.files(in: cases + "/setup"))
    func setupAndUndoChangeNoPlacement(path: String) async throws {
        let pair = try await cluster(path)
        let (original, (node, view)) = (try pair.read(), try await busiest(pair))
        let peers = view.nodes.map(\.name).filter { $0 != node }
        let facts = SetupPlan.Facts(local: node, peers: peers, report: NodeReport(uuid: nil, peerDevice: nil))
        var installed = try SetupPlan(original, view: view, facts: facts).draft.reading()
        for other in view.serving.map(\.name) {
            installed = try CIBReading(
                PreviewEdit.setting(
                    installed.placement.levelAttribute, to: other == node ? "0" : "-500", on: other, in: installed))
        }
        let undone = try PlacementCleanup(undoing: installed).result()
        let workload = DecisionEngine.workload(on: node, in: view)
        var events: [Rehearsal.Event] = [.nothing, .crash(node: node), .change(.standby(node: node))]
        events += workload.prefix(1).map { .attribute("fail-count-\($0.id)#start_0", value: "INFINITY", node: node) }
        events += workload.filter { $0.role == "Promoted" }.flatMap { primary in
            ["5", "-9000"].map { .attribute("master-\(primary.id)", value: $0, node: node) }
        }
        events += original.transientAttributes(of: node).keys.filter(
            PlacementBlockers.connectivityAttributes(in: original).contains
        )
        .map { .attribute($0, value: "0", node: node) }
        if original.options["node-health-strategy"] != nil {
            events.append(.attribute("#health-smart", value: "red", node: node))
        }
        for event in events {
            var results: [Set<String>] = []
            for cib in [original, installed, undone] {
                let after = try await Rehearsal(event, on: cib, runner: pair).after
                results.append(
                    Set(after.filter { !$0.isFenceDevice }.map { "\($0.resource) \($0.role) \($0.node ?? "-")" }))
            }
            let differences = results.map { $0.symmetricDifference(results[0]).sorted() }
            #expect(differences == [[], [], []], "\(event)")
        }
    }

    @Test func theListOfActionsAgreesWithTheirExecution() async throws {
        var compared = 0
        for path in Self.clusters {
            let pair = try await cluster(path)
            let (cib, request) = (try pair.read(), PreviewRequest.standby(node: try await busiest(pair).node))
            let executed = try await Rehearsal(.change(request), on: cib, runner: pair)
            let listed = try await PlacementSimulator(runner: pair, now: MonotonicClock.now).simulate(
                PreviewEdit.apply(request, to: cib), executes: false)
            guard let after = ScheduledActions.outcome(of: listed, from: executed.before, in: cib) else { continue }
            #expect(Set(after).symmetricDifference(executed.after).filter { $0.node != nil } == [], "\(path)")
            compared += 1
        }
        #expect(compared > Self.clusters.count / 3)
    }

    @Test func thePlannerEmptiesTheBusiestNode() async throws {
        var routes: [EvacuationOutlook.Route: [String]] = [:]
        for path in Self.clusters {
            let found = try await outlook(cluster(path))
            routes[found.route, default: []].append("\(path.split(separator: "/").last ?? ""): \(found.evidence)")
        }
        let rest = routes[.partial, default: []] + routes[.blocked, default: []]
        print("routes: \(routes.mapValues(\.count))", rest.joined(separator: "\n"))
        #expect(rest.count * 20 <= Self.clusters.count)
        #expect(rest.allSatisfy { $0.contains("because") || $0.contains("as well") })
    }

    @Test(
        arguments: [
            ("hana", EvacuationOutlook.Route.standby, "leaves its database running"),
            ("hana-pinned", .blocked, "site-pref"), ("read-only-address", .direct, "pg (promotion)"),
        ], [false, true])
    func aPromotedRoleMovesTheWayItsAgentNeeds(input: (String, EvacuationOutlook.Route, String), nodeHealth: Bool)
        async throws
    {
        let pair = try await cluster("\(Self.cases)/evacuation/\(input.0).xml", nodeHealth: nodeHealth)
        let found = try await outlook(pair)
        #expect(found.route == input.1 && found.evidence.contains(input.2))
        let row = try await pair.doctor().results.first { $0.check == "evacuation" && $0.subject == "node-a" }
        #expect(row?.isGood == (input.1 != .blocked))
    }

    @Test(arguments: [false, true]) func aYellowStandbyDelaysATakeoverOnlyUnderNodeHealth(nodeHealth: Bool) async throws
    {
        let pair = try await cluster(Self.cases + "/evacuation/hana.xml", nodeHealth: nodeHealth)
        #expect(try await pair.doctor().results.problems.contains("warn node-health ") == nodeHealth)
        try pair.set(pair.read().placement.levelAttribute, "-500", on: "node-b")
        #expect(
            try await pair.places(.attribute("master-hana", value: "5", node: "node-a")).contains("hana@node-b")
                != nodeHealth)
    }

    @Test(arguments: ["ping-score", "many-colocations", "migrate-on-red"], [false, true])
    func conversionAndUndoRestoreWhatAnEarlierSetupChanged(name: String, undoes: Bool) async throws {
        let pair = try await cluster("\(Self.cases)/setup/\(name).xml")
        let event = Rehearsal.Event.attribute("pingd", value: "0", node: "node-a")
        let (options, expected, resting) = try await (pair.read().options, pair.places(event), pair.places())
        var earlier = CIBDraft(try pair.read())
        for (name, value) in [("strategy", "progressive"), ("base", "100000"), ("red", "-20000"), ("yellow", "-500")] {
            earlier.apply(ClusterSetting(.option, "node-health-\(name)", value))
        }
        for setting in ConfigurationCheck(cib: try pair.read()).stickiness.flatMap(\.settings) {
            earlier.apply(setting)
        }
        try PrivateFile.replace(pair.path, with: earlier.tree.document)
        for node in ["node-a", "node-b"] {
            try await pair.shell("crm_attribute -N \(node) -n '#health-forewarn' --update=-500")
            try pair.set("#health-forewarn", "0", on: node)
        }
        if !undoes { #expect(try await pair.doctor().results.problems.contains("warn node-health ")) }
        let cleanup =
            try await undoes
            ? PlacementCleanup(undoing: pair.read()) : PlacementCleanup.provenConversion(of: pair.read(), runner: pair)
        // Interrupted after the patch, and run again.
        try await ClusterAccess(runner: pair).change(from: pair.read(), to: cleanup.draft.tree)
        try await (undoes ? PlacementCleanup(undoing: pair.read()) : PlacementCleanup(converting: pair.read())).apply(
            to: ClusterAccess(runner: pair))
        let hasAttribute = try pair.read().stored.serialised.contains("#health-forewarn")
        #expect(try !hasAttribute && pair.read().options == options)
        #expect(try await [pair.places(), pair.places(event)] == [resting, expected])
    }
}
