import HealthModel
import Testing

@testable import Cluster

/// In a large cluster, a crash's result is read from the scheduler's plan.
@Suite struct LargeCrashTests {
    private actor Recorder: CommandRunner {
        let pair: SavedPair
        var executions = 0

        init(_ pair: SavedPair) { self.pair = pair }

        func run(_ command: PacemakerCommand) async -> CommandResult {
            if command.arguments.contains("--simulate") { executions += 1 }
            return await pair.run(command)
        }
    }

    private static func dummy(_ id: String) -> String {
        "<primitive id='\(id)' class='ocf' provider='pacemaker' type='Dummy'/>"
    }

    private func crash(padding: Int, _ change: String) async throws -> (places: [String], executions: Int) {
        let pair = try await SavedPair(
            SavedPair.service + Self.dummy("pinned") + "<clone id='all'>\(Self.dummy("each"))</clone>"
                + "<clone id='data'><meta_attributes id='m'><nvpair id='p' name='promotable' value='true'/>"
                + "</meta_attributes><primitive id='copy' class='ocf' provider='pacemaker' type='Stateful'/></clone>"
                + SavedPair.device("pdu", "fence_apc", ["pcmk_host_list": "node-a node-b"])
                + (0..<padding).map { Self.dummy("pad\($0)") }.joined(),
            constraints: "<rsc_location id='pin' rsc='pinned' node='node-b' score='-INFINITY'/>"
                + "<rsc_location id='first' rsc='data' role='Promoted' node='node-a' score='20'/>"
                + "<rsc_location id='second' rsc='data' role='Promoted' node='node-b' score='10'/>")
        try await pair.shell("crm_attribute -n stonith-enabled -v true; \(change)")
        let recorder = Recorder(pair)
        let result = try await SchedulerRun(.crash(node: "node-a"), on: pair.read(), runner: recorder)
        let places = result.after.filter { !$0.resource.hasPrefix("pad") }.map {
            "\($0.resource) \($0.role)@\($0.node ?? "")"
        }
        return (places.sorted() + result.fenced, await recorder.executions)
    }

    @Test(arguments: [
        ("true", true), ("crm_resource -r svc -m -p is-managed -v false", false),
        ("crm_attribute -n stonith-enabled -v false", false),
    ])
    func itAgreesWithTheExecutedPlan(change: String, isPlain: Bool) async throws {
        let large = try await crash(padding: ScheduledActions.smallCluster, change)
        #expect(try await large.places == crash(padding: 0, change).places)
        if isPlain { #expect(large.places.contains("copy Promoted@node-b")) }
        #expect((large.executions == 0) == isPlain)
    }
}
