import HealthModel
import Testing

@testable import Cluster
@testable import Operations

/// Pacemaker's own scheduler, on the configuration that `SuccessionKeeper` writes.
@Suite struct SuccessionTests {
    private static let lagResource = #"clone lags "$(rsc lag forewarn:replica-lag resource=db)""#

    /// node-a is the primary, and has measured node-b.
    private func pair(_ agent: String = "mysql", replica: ReplicaLag, hasQuorumDevice: Bool = false) async throws
        -> SavedPair
    {
        let pair = try SavedPair(document: await SavedPair.correct.value)
        try await shell(pair, "database \(agent); \(Self.lagResource); settle; settle")
        try await record(.measuredPrimary(["node-b": replica], hasQuorumDevice: hasQuorumDevice), on: "node-a", pair)
        return pair
    }

    private func shell(_ pair: SavedPair, _ script: String) async throws {
        try await pair.shell(ClusterKindTests.prelude + WorkloadKindTests.prelude + script)
    }

    private func record(_ event: Succession.Event, on node: String, _ pair: SavedPair) async throws {
        try await SuccessionKeeper(ClusterAccess(runner: pair)).record(event, of: "db", on: node)
    }

    private func view(_ pair: SavedPair) async throws -> ClusterView {
        try await SchedulerRun(.nothing, on: pair.read(), runner: pair).view(from: "node-b")
    }

    private func promoted(_ pair: SavedPair, after event: SchedulerRun.Event = .nothing) async throws -> [String] {
        try await SchedulerRun(event, on: pair.read(), runner: pair).after.filter { $0.role == "Promoted" }.compactMap(
            \.node)
    }

    private func copies(_ pair: SavedPair) async throws -> [String] {
        try await view(pair).resources.filter { $0.id == "db" }.flatMap(\.nodes).sorted()
    }

    private func faults(_ pair: SavedPair) async throws -> String {
        try await (view(pair).faults ?? []).map(\.message).joined(separator: "\n")
    }

    /// Both nodes lose their transient attributes and their history, and only these return.
    private func powerCut(_ pair: SavedPair, booting nodes: String) async throws {
        try await shell(
            pair,
            "cibadmin -R -o status -X '<status/>'; crm_attribute -n startup-fencing -v false; settle \(nodes); settle")
    }

    @Test(arguments: ReplicaLag.allCases) func onlyAFollowerTakesOverAfterACrash(lag: ReplicaLag) async throws {
        let pair = try await pair(replica: lag)
        let follows = [.current, .lagging, .unverified].contains(lag)
        #expect(try await promoted(pair, after: .crash(node: "node-a")) == (follows ? ["node-b"] : []))
        #expect(try await faults(pair).contains("db cannot fail over from node-a") != follows)
    }

    @Test func aReplicaThatLosesItsPrimaryKeepsItsRightUntilThePrimaryAnswersAgain() async throws {
        let pair = try await pair(replica: .current)
        try await record(.measuredReplica(.disconnected), on: "node-b", pair)
        #expect(try await promoted(pair, after: .crash(node: "node-a")) == ["node-b"])
        try await record(.measuredPrimary([:], hasQuorumDevice: false), on: "node-a", pair)
        #expect(try await promoted(pair, after: .crash(node: "node-a")) == [])
    }

    @Test func aStartingReplicaThatIsStillWritableIsNotTakenForThePrimary() async throws {
        let pair = try await pair(replica: .disconnected)
        try await record(.measuredPrimary([:], hasQuorumDevice: false), on: "node-b", pair)
        #expect(try SuccessionRecord(of: "db", in: pair.read())?.succession.lastPrimary == "node-a")
    }

    @Test func afterAPowerCutTheStaleCopyWaitsUntilItIsOverridden() async throws {
        let pair = try await pair(replica: .disconnected)
        try await powerCut(pair, booting: "-u node-b")
        #expect(try await promoted(pair) == [])
        let text = try await faults(pair)
        #expect(text.contains("the copy on node-b lacks what node-a has written since about 20"), "\(text)")
        #expect(text.contains("Run forewarn recover node-a.") && text.contains("rejoin --promote on node-b"))

        try await record(.overridden, on: "node-b", pair)
        try await shell(pair, "settle; settle -u node-a; settle")
        #expect(try await promoted(pair) == ["node-b"])
        #expect(try SuccessionRecord(of: "db", in: pair.read())?.succession.absences["node-a"]?.role == .overridden)
    }

    @Test func withAQuorumDeviceTheLastPrimaryWaitsForItsSuccessor() async throws {
        let pair = try await pair(replica: .current, hasQuorumDevice: true)
        try await powerCut(pair, booting: "-u node-a")
        try await record(.started, on: "node-a", pair)
        #expect(try await promoted(pair) == [])
        #expect(try await faults(pair).contains("Run forewarn recover node-b."))
        try await shell(pair, "settle -u node-b")
        try await record(.started, on: "node-b", pair)
        #expect(try await promoted(pair) == ["node-a"])
    }

    /// A node that missed the change can edit its own configuration before it meets the others.
    @Test func aNewerRecordOutranksAnyLaterEditOfAnOlderConfiguration() async throws {
        let pair = try await pair(replica: .current)
        let before = try Int(pair.read().stored["admin_epoch"] ?? "") ?? 0
        try await record(.measuredPrimary(["node-b": .current], hasQuorumDevice: false), on: "node-a", pair)
        #expect(try pair.read().stored["admin_epoch"] == "\(before)")
        try await record(.promoted, on: "node-b", pair)
        #expect(try pair.read().stored["admin_epoch"] == "\(before + 1)")
    }

    @Test func underPAFTheLastPrimaryRestartsAloneSoThatNoStandbyOutvotesIt() async throws {
        let pair = try await pair("pgsqlms", replica: .disconnected)
        try await shell(
            pair, "crm_attribute -N node-a -n master-db -v -1; settle; crm_attribute -N node-a -n master-db -v 1")
        try await record(.started, on: "node-a", pair)
        try await shell(pair, "settle; settle")
        #expect(try await copies(pair) == ["node-a"])
        try await record(.promoted, on: "node-a", pair)
        try await shell(pair, "settle")
        #expect(try await copies(pair) == ["node-a", "node-b"])
    }

    /// Its side of the split may be the one that is fenced, so its configuration must not outrank the primary's.
    @Test func aReplicaThatWasCutOffForLongDoesNotTakeOver() async throws {
        let pair = try await pair(replica: .current)
        func isExceeded(at uptime: Int) throws -> Bool {
            try SplitLimit(id: "db", folder: pair.directory, uptime: .seconds(uptime)).isExceeded(
                on: "node-b", in: pair.read())
        }
        try await shell(pair, "echo 9000 >\(pair.directory)/forewarn-lost-db@node-a")
        #expect(try !isExceeded(at: 9001), "the CIB still has the primary as a member")
        try await shell(
            pair, #"cibadmin -M -X '<node_state id="1" in_ccm="false" crmd="offline" join="down" expected="member"/>'"#)
        // The pair has two fencing levels.
        #expect(try !isExceeded(at: 9090) && isExceeded(at: 9091))
        let before = try pair.read().stored["admin_epoch"]
        try await record(.leftBehind("node-b"), on: "node-b", pair)
        #expect(try await promoted(pair) == [] && pair.read().stored["admin_epoch"] == before)
    }

    @Test(arguments: [(9013, false), (9090, false), (9091, true), (8000, true)])
    func theSplitLimitCountsUntilTheFencing(fencedAt: Int, isExceeded: Bool) async throws {
        let pair = try await pair(replica: .current)
        try await shell(pair, "echo 9000 >\(pair.directory)/forewarn-lost-db@node-a")
        try await shell(pair, "echo \(fencedAt) >\(pair.directory)/forewarn-off-db@node-a")
        try await shell(
            pair, #"cibadmin -M -X '<node_state id="1" in_ccm="false" crmd="offline" join="down" expected="down"/>'"#)
        let limit = SplitLimit(id: "db", folder: pair.directory, uptime: .seconds(9200))
        #expect(try limit.isExceeded(on: "node-b", in: pair.read(), isPromoting: true) == isExceeded)
    }

    @Test func aStockAgentEndsProtectionOnceEveryNodeCouldReplaceIt() async throws {
        let pair = try await pair(replica: .current)
        for node in ["node-a", "node-b"] {
            #expect(try await !faults(pair).contains("forewarn protect database db"))
            try await shell(pair, "crm_attribute -l reboot -N \(node) -n forewarn-host-faults -v database-agent:db")
        }
        #expect(try await faults(pair).contains("forewarn protect database db"))
    }

    @Test func aDatabaseWithTwoPrimariesIsLeftAlone() async throws {
        let pair = try SavedPair(document: await SavedPair.correct.value)
        try await shell(pair, "database mysql; meta data promoted-max 2; settle; settle")
        for node in ["node-a", "node-b"] {
            try await record(.measuredPrimary([:], hasQuorumDevice: false), on: node, pair)
        }
        #expect(try await promoted(pair).sorted() == ["node-a", "node-b"])
        #expect(try !pair.configuration().contains("forewarn-primary"))
    }

    @Test(arguments: [ReplicaLag.current, .disconnected])
    func releasingLeavesNothingBehindUnlessACopyIsStale(lag: ReplicaLag) async throws {
        let pair = try await pair(replica: lag)
        try await record(.released, on: "node-a", pair)
        #expect(try pair.configuration().contains("forewarn-primary"), "a lag resource that only moves")
        try await shell(pair, "meta lags target-role Stopped")
        try await record(.released, on: "node-b", pair)
        await #expect(throws: ClusterError.self, "a measurement that was still running") {
            try await record(.measuredPrimary([:], hasQuorumDevice: false), on: "node-a", pair)
        }
        #expect(try pair.configuration().contains("forewarn-primary") == (lag == .disconnected))
    }
}
