import Testing

@testable import Cluster
@testable import Operations

struct StaleCopiesTests {
    @Test(arguments: [
        (
            "node-b",
            ["Primary connection:Connected", "Secondary connection:Connected", "Secondary connection:Connecting"], true
        ),
        ("node-b", ["Secondary connection:Connected"], false), ("node-b", ["Primary connection:Connecting"], false),
        ("node-a", ["Secondary connection:Connecting"], false),
    ])
    func onlyABannedDisconnectedSecondaryIsOutdated(node: String, states: [String], isOutdated: Bool) async throws {
        let pair = try await SavedPair(
            SavedPair.service,
            constraints: """
                <rsc_location id="drbd-fence-by-handler-web-web-drbd-clone" rsc="svc"><rule id="r" score="-INFINITY">
                <expression id="e" attribute="#uname" operation="ne" value="node-a"/></rule></rsc_location>
                """)
        let cluster = ClusterAccess(runner: pair)
        try await GuestRecord(
            name: "web", resource: "web", origin: "", nodes: [], transport: "", drbd: ProtectTests.layout
        ).store(in: cluster)
        var (states, minors) = (states[...], [String]())
        let run = ProgramRunner(result: { words, _ in
            if words[1] == "outdate" { minors.append(words[2]) }
            return CommandResult(
                .exited(code: 0), output: Array((states.popFirst().map { "role:\($0) disk:UpToDate" } ?? "").utf8))
        })
        _ = try await StaleCopies(local: node, cluster: cluster, run: run, pause: {}).outdate(in: pair.read()) { _ in }
        #expect(minors == (isOutdated ? ["100", "102"] : []))
    }
}
