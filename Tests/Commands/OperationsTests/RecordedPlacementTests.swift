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

    /// Settled, and without the health options of 0.2.0.
    private func cluster(_ path: String) async throws -> SavedPair {
        let cib = try PlacementCleanup(converting: CIBReading(XMLTree(parsing: TextFile.read(path)))).result()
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

    @Test(arguments: clusters + RecordedClusterTests.files(in: cases + "/setup"))
    func setupAndUndoChangeNoPlacement(path: String) async throws {
        try await PlacementTrial(pair: cluster(path)).expectSetupAndUndoToMoveNothing()
    }

    @Test func theListOfActionsAgreesWithTheirExecution() async throws {
        var compared = 0
        for path in Self.clusters {
            if try await PlacementTrial(pair: cluster(path)).compareListedActions("\(path)") { compared += 1 }
        }
        #expect(compared > Self.clusters.count / 3)
    }

    @Test func thePlannerEmptiesTheBusiestNode() async throws {
        var routes: [EvacuationOutlook.Route: [String]] = [:]
        for path in Self.clusters {
            let found = try await PlacementTrial(pair: cluster(path)).outlook()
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
        ])
    func aPromotedRoleMovesTheWayItsAgentNeeds(input: (String, EvacuationOutlook.Route, String))
        async throws
    {
        let pair = try await cluster("\(Self.cases)/evacuation/\(input.0).xml")
        let found = try await PlacementTrial(pair: pair).outlook()
        #expect(found.route == input.1 && found.evidence.contains(input.2))
        let row = try await pair.doctor().results.first { $0.code == "evacuation" && $0.subject == "node-a" }
        #expect(row?.isGood == (input.1 != .blocked))
    }

    @Test func aYellowStandbyDelaysNoTakeover() async throws {
        let pair = try await cluster(Self.cases + "/evacuation/hana.xml")
        try pair.set(HealthLevel.attribute, "-500", on: "node-b")
        #expect(try await pair.places(.attribute("master-hana", value: "5", node: "node-a")).contains("hana@node-b"))
    }

    @Test(arguments: ["ping-score", "many-colocations", "migrate-on-red"], [false, true])
    func conversionAndUndoRestoreWhatAnEarlierSetupChanged(name: String, undoes: Bool) async throws {
        let pair = try await cluster("\(Self.cases)/setup/\(name).xml")
        try await PlacementTrial(pair: pair).expectAnEarlierSetupToBeReverted(byUndo: undoes)
    }
}
