import HealthModel
import Testing

@testable import HealthAssessment
@testable import HealthPolicy

@Suite struct DatabaseJudgeTests {
    static let measured = ["pgsql", "pgsqlms", "redis", "mysql", "galera"]

    func verdict(_ agent: String, _ changes: [String: String], cutOff: Bool = false, condition: String? = nil) throws
        -> GateAnswer.Verdict
    {
        var resource = ReplicatedResource(
            id: "db-clone", kind: .promotableClone, agent: "ocf:heartbeat:\(agent)", primitive: "db", fullScore: 3600)
        resource.syncCondition = condition
        let offered = ["db-data-status": "STREAMING|ASYNC", "db-status": "HS:async", "master-db": "1"]
        let question = ReplicaQuestion(
            resource: resource, target: "b", isAway: true, attributes: offered.merging(changes) { $1 }, replicas: [],
            now: WhatIfStage().now, mayBeCutOff: cutOff)
        return try #require(ReplicaJudge.judge(for: resource)).judge(question).verdict
    }

    @Test(arguments: measured) func onlyACurrentReplicaThatItsAgentOffersIsInSync(agent: String) throws {
        #expect(try verdict(agent, ["db-lag-status": "current"]) == .yes)
        #expect(try verdict(agent, ["db-lag-status": "current", "master-db": "-INFINITY"]) == .no)
        #expect(try verdict(agent, ["db-lag-status": "unknown"]) == .unknown)
    }

    @Test(arguments: measured + ["mariadb"], ["lagging", "disconnected"])
    func aReplicaThatIsBehindIsRefused(agent: String, lag: String) throws {
        #expect(try verdict(agent, ["db-lag-status": lag]) == .no)
    }

    @Test(arguments: ["redis", "mysql", "mariadb"]) func anUnmeasuredReplicaIsUnknown(agent: String) throws {
        #expect(try verdict(agent, ["readable": "0"]) == .unknown)
    }

    @Test(arguments: measured) func afterALinkLossOnlySynchronousReplicationCounts(agent: String) throws {
        #expect(try verdict(agent, ["db-lag-status": "current"], cutOff: true) == (agent == "galera" ? .yes : .unknown))
    }

    @Test func theOperatorsAttributeDecidesForAnyAgent() throws {
        #expect(try verdict("db2", [:], condition: "synced") == .unknown)
        #expect(try verdict("redis", ["synced": "Yes"], condition: "synced") == .yes)
        #expect(try verdict("db2", ["synced": "0"], condition: "synced") == .no)
        #expect(try verdict("db2", ["state": "a=b"], condition: "state=a=b") == .yes)
        #expect(try verdict("db2", ["state": "1"], condition: "state=peer") == .no)
    }
}
