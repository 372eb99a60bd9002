import HealthModel
import Testing

@testable import HealthAssessment
@testable import HealthPolicy

/// Both PostgreSQL agents offer a standby for promotion while its replay is paused or its WAL receiver is stalled.
@Suite struct PostgreSQLJudgeTests {
    static let agents = ["pgsql", "pgsqlms"]

    func resource(_ agent: String) -> ReplicatedResource {
        ReplicatedResource(id: "pg-clone", why: "promotable clone", agent: "ocf:heartbeat:\(agent)", primitive: "pg")
    }

    func verdict(_ agent: String, _ changes: [String: String]) throws -> ReplicaVerdict {
        let offered = ["pg-data-status": "STREAMING|SYNC", "pg-status": "HS:sync", "master-pg": "100"]
        let question = ReplicaQuestion(
            resource: resource(agent), target: "b", isAway: true, attributes: offered.merging(changes) { $1 },
            replicas: [], now: WhatIfStage().now)
        return try #require(ReplicaJudge.judge(for: question.resource)).judge(question)
    }

    @Test(arguments: agents, ["lagging", "disconnected"])
    func aStandbyThatIsBehindIsRefused(agent: String, lag: String) throws {
        let found = try verdict(agent, ["pg-lag-status": lag])
        #expect(found.verdict == .no)
        #expect(found.evidence.contains("b is \(lag)"))
    }

    @Test(arguments: agents) func aFailedMeasurementIsUnknown(agent: String) throws {
        #expect(try verdict(agent, ["pg-lag-status": "unknown"]).verdict == .unknown)
    }

    @Test(arguments: agents) func aCurrentStandbyStillNeedsItsAgentsConsent(agent: String) throws {
        #expect(try verdict(agent, ["pg-lag-status": "current"]).verdict == .yes)
        #expect(try verdict(agent, ["pg-lag-status": "current", "master-pg": "-1000"]).verdict == .no)
    }

    @Test(arguments: agents) func withoutAMeasurementTheEvidenceSaysSo(agent: String) throws {
        let found = try verdict(agent, [:])
        #expect(found.verdict == .yes)
        #expect(found.evidence.contains("ocf:forewarn:pgsql-lag"))
    }

    @Test func supposingTheReplicaInSyncEndsTheLag() throws {
        let supposed = ["pg-lag-status": "lagging"].merging(ReplicaJudge.attributesInSync(of: resource("pgsql"))) { $1 }
        #expect(try verdict("pgsql", supposed).verdict == .yes)
    }
}
