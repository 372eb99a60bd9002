import Cluster
import HealthModel
import Testing

/// A new cluster, in which nothing is configured yet: crm_mon and crm_simulate print no section of resources then (seen
/// with Pacemaker 2.1.5). It is no answer that cannot be read.
@Suite struct EmptyClusterTests {
    /// The text without its section of resources.
    private static func emptied(_ text: String) -> String {
        guard let begin = text.firstRange(of: "<resources>"), let end = text.firstRange(of: "</resources>") else {
            return text
        }
        return String(text[..<begin.lowerBound] + text[end.upperBound...])
    }

    private static let preview = """
        <pacemaker-result api-version="2.25" request="crm_simulate"><cluster_status><nodes/></cluster_status><actions/>
        <transition/><revised_cluster_status><nodes/></revised_cluster_status><status code="0" message="OK"/>
        </pacemaker-result>
        """

    @Test func isReadAndSimulated() async throws {
        let runner = try Fixture.runner("healthy", edit: Self.emptied)
        let view = try await Fixture.reader(runner).observe()
        #expect(view.nodes.map(\.name) == ["node-a", "node-b"] && view.resources.isEmpty && view.fencePaths.isEmpty)
        runner.answer(PlacementSimulatorTests.simulate, .printed(Self.preview))
        let preview = try await PlacementSimulator(runner: runner, now: Fixture.clock.now).preview(
            .publish(node: "node-a", level: .observe))
        #expect(preview.before.isEmpty && preview.after.isEmpty)
    }

    /// Absent is not "none" where the CIB has some.
    @Test func resourcesThatAreMissingAreAnError() async throws {
        let runner = try Fixture.runner("healthy") { $0.contains("<cib ") ? $0 : Self.emptied($0) }
        let view = await #expect(throws: ClusterError.self) { try await Fixture.reader(runner).observe() }
        #expect(view?.code == .unreadableAnswer)
        runner.answer(PlacementSimulatorTests.simulate, .printed(Self.preview))
        let preview = await #expect(throws: ClusterError.self) {
            try await PlacementSimulator(runner: runner, now: Fixture.clock.now).preview(
                .publish(node: "node-a", level: .observe))
        }
        #expect(preview?.code == .simulationRefused)
    }
}
