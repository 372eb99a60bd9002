import AgentAPI
import HealthAgent
import HealthModel
import Testing

/// A fault that stands is one entry of `forewarn report`, whatever stops its evacuation and whatever an operator does about it.
@Suite struct ReportPropertyTests {
    enum Obstacle: CaseIterable {
        case rateLimit, hold, unhealthyPeer, shadowMode
    }

    enum Step: CaseIterable {
        case drain, undrain, hold, unhold, peerRecovers
    }

    private func stage(with obstacle: Obstacle) async throws -> AgentStage {
        let stage = await AgentStage(mode: obstacle == .shadowMode ? .shadow : .act)
        await stage.settle()
        switch obstacle {
        case .rateLimit:
            stage.judge.say(.red, [Judge.heat()])
            await stage.pass(.seconds(20))
            try #require(stage.cluster.service == "b")
            stage.judge.say(.green)
            await stage.pass(.seconds(10))
            _ = await stage.run(.clear, OperatorRequest(node: "a"))
            await stage.pass(.seconds(20))
            stage.cluster.change { $0.service = "a" }
        case .hold: await take(.hold, on: stage)
        case .unhealthyPeer: stage.cluster.change { $0.peer?.health = .red }
        case .shadowMode: break
        }
        await stage.pass(.seconds(10))
        return stage
    }

    private func take(_ step: Step, on stage: AgentStage) async {
        switch step {
        case .drain: _ = await stage.run(.drain, OperatorRequest(node: "a"))
        case .undrain: _ = await stage.run(.undrain, OperatorRequest(node: "a"))
        case .hold: _ = await stage.run(.hold, OperatorRequest(node: "a", reason: "repair"))
        case .unhold: _ = await stage.run(.unhold, OperatorRequest(node: "a"))
        case .peerRecovers: stage.cluster.change { $0.peer?.health = .green }
        }
    }

    @Test(arguments: Obstacle.allCases, Step.allCases)
    func aStandingFaultIsOneEntry(obstacle: Obstacle, first: Step) async throws {
        for second in Step.allCases {
            let stage = try await stage(with: obstacle)
            let earlier = await stage.loop.ledgerDocument().entries.count
            stage.judge.say(.red, [Judge.heat()])
            await stage.pass(.seconds(20))
            try #require(stage.cluster.service == "a")
            for step in [first, second, .drain] {
                await take(step, on: stage)
                await stage.pass(.seconds(15))
            }
            let report = await stage.loop.ledgerDocument()
            let text = ReportText.lines(report, since: 3600).joined(separator: "\n")
            try #require(report.entries.count - earlier + report.withoutMove.count == 1, "\(second)\n\(text)")
        }
    }
}
