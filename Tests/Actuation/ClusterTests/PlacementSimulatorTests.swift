import Cluster
import FoundationEssentials
import HealthModel
import Testing

@Suite struct PlacementSimulatorTests {
    static let simulate = ["crm_simulate", "--xml-pipe", "--simulate", "--output-as=xml"]

    private func preview(_ request: PreviewRequest, _ runner: ScriptedRunner) async throws -> PlacementPreview {
        try await PlacementSimulator(runner: runner, now: Fixture.clock.now).preview(request)
    }

    /// The CIB that crm_simulate is given.
    private func edited(_ request: PreviewRequest, fixture: String) async throws -> XMLTree {
        let runner = try Fixture.runner(fixture)
        runner.answer(Self.simulate, .failed(1))
        _ = try? await preview(request, runner)
        let command = try #require(runner.commands.last)
        #expect(command.tool == .crmSimulate)
        return try XMLTree(parsing: try #require(command.input))
    }

    @Test func liftsPermanentStandbyInTheCopyOnly() async throws {
        let cib = try await edited(.unstandby(node: "node-b"), fixture: "standby")
        #expect(cib.descendants("nvpair").allSatisfy { $0["name"] != "standby" })
    }

    @Test func setsStandbyInTheCopyOnly() async throws {
        let cib = try await edited(.standby(node: "node-a"), fixture: "healthy")
        let nodes = try #require(cib.element(at: ["configuration", "nodes"])?.children("node"))
        let node = try #require(nodes.first { $0["uname"] == "node-a" })
        #expect(node.descendants("nvpair").contains { $0["name"] == "standby" && $0["value"] == "on" })
    }

    @Test func writesNothing() async throws {
        let runner = try Fixture.runner("healthy")
        runner.answer(Self.simulate, .failed(1))
        _ = try? await preview(.move(node: "node-a", level: .evacuate), runner)
        #expect(runner.calls == [Argv.cib, Self.simulate, Self.simulate])
    }

    /// A refusal is asked for again with the schema, and another Pacemaker or an older schema never without.
    @Test(arguments: [
        ("3.16.1", "pacemaker-3.9", true), ("3.19.0", "pacemaker-3.9", false), ("3.16.1", "pacemaker-2.10", false),
    ])
    func theSchemaIsLeftOutOnlyWhereThatWasTried(features: String, schema: String, isLeftOut: Bool) async throws {
        let runner = try Fixture.runner("healthy") {
            $0.replacing(#"set="3.16.1" validate-with="pacemaker-3.9""#) {
                #"set="\#(features)" validate-with="\#(schema)""#
            }
        }
        runner.answer(Self.simulate, .failed(1))
        _ = try? await preview(.move(node: "node-a", level: .evacuate), runner)
        let given = try runner.commands.compactMap(\.input).map { try XMLTree(parsing: $0)["validate-with"] }
        #expect(given == (isLeftOut ? ["none", schema] : [schema]))
    }

    @Test(arguments: [
        CommandResult.failed(78, "CIB did not pass validation"), CommandResult(.signalled(6)), .printed("garbage"),
        .printed(
            #"<pacemaker-result api-version="2.25" request="x"><status code="1" message="Error"/></pacemaker-result>"#),
        .printed(
            #"<pacemaker-result api-version="2.25" request="x"><status code="0" message="OK"/></pacemaker-result>"#),
    ])
    func anythingButAFullAnswerIsARefusal(result: CommandResult) async throws {
        let runner = try Fixture.runner("healthy")
        runner.answer(Self.simulate, result)
        let error = await #expect(throws: ClusterError.self) {
            try await preview(.move(node: "node-a", level: .evacuate), runner)
        }
        #expect(error?.code == .simulationRefused)
    }

    @Test func refusesANodeThatDoesNotExist() async throws {
        let runner = try Fixture.runner("healthy")
        let error = await #expect(throws: ClusterError.self) { try await preview(.standby(node: "node-c"), runner) }
        #expect(error?.code == .badRequest)
        #expect(runner.calls == [Argv.cib])
    }
}

/// The real scheduler on recorded CIBs; crm_simulate(8) needs no cluster.
@Suite(
    .enabled(if: FileManager.default.isExecutableFile(atPath: "/usr/sbin/crm_simulate"), "needs pacemaker-cli-utils"))
struct SchedulerPreviewTests {
    /// Scripted reading, real crm_simulate.
    private struct MixedRunner: CommandRunner {
        let scripted: ScriptedRunner
        let real = SubprocessRunner(directory: "/usr/sbin", home: FileManager.default.temporaryDirectory.path)

        func run(_ command: PacemakerCommand) async -> CommandResult {
            command.tool == .crmSimulate ? await real.run(command) : await scripted.run(command)
        }
    }

    private func preview(
        _ request: PreviewRequest, edit: (String) -> String = { $0 }
    ) async throws -> PlacementPreview {
        let runner = MixedRunner(scripted: try Fixture.runner("healthy", edit: edit))
        return try await PlacementSimulator(runner: runner, now: Fixture.clock.now).preview(request)
    }

    @Test func evacuationMovesEverything() async throws {
        let preview = try await preview(.move(node: "node-a", level: .evacuate))
        let leaving = Set(preview.leaving.filter(\.isWorkload).map(\.resource))
        #expect(leaving == ["vip", "app", "d1", "d2", "db"])
        #expect(preview.after.filter(\.isWorkload).allSatisfy { $0.node == "node-b" })
        #expect(preview.after.contains { $0.resource == "fence-b" && $0.node == "node-a" && $0.isFenceDevice })
        #expect(preview.after.contains { $0.resource == "db" && $0.role == "Unpromoted" && $0.isCloneInstance })
    }

    @Test(arguments: [(8, "node-b"), (2, "node-a")])
    func whatThePeerHasNoCapacityForStays(cores: Int, place: String) async throws {
        func utilization(_ id: String, _ cores: Int) -> String {
            #"<utilization id="\#(id)"><nvpair id="\#(id)-cpu" name="cpu" value="\#(cores)"/></utilization>"#
        }
        let additions = [
            #"name="have-watchdog" value="false"/>"#:
                #"<nvpair id="p" name="placement-strategy" value="utilization"/>"#,
            #"<node id="1" uname="node-a">"#: utilization("ua", 8),
            #"<node id="2" uname="node-b">"#: utilization("ub", cores),
            #"<primitive id="app" class="ocf" provider="pacemaker" type="Dummy">"#: utilization("uapp", 4),
        ]
        let preview = try await preview(.move(node: "node-a", level: .evacuate)) { cib in
            additions.reduce(cib) { cib, addition in cib.replacing(addition.key) { addition.key + addition.value } }
        }
        #expect(preview.after.first { $0.resource == "app" }?.node == place)
    }

    @Test func avoidingMovesNothing() async throws {
        #expect(try await preview(.publish(node: "node-a", level: .avoid)).changesNothing)
    }

    @Test func aBanOnThePeerMakesAPartialMove() async throws {
        let preview = try await preview(.move(node: "node-a", level: .evacuate)) {
            $0.replacing("<constraints>") {
                #"<constraints><rsc_location id="ban" rsc="svc" node="node-b" score="-INFINITY"/>"#
            }
        }
        let staying = Set(preview.after.filter { $0.isWorkload && $0.node == "node-a" }.map(\.resource))
        #expect(staying == ["vip", "app"])
    }

    @Test func standbyStopsTheCloneInstanceToo() async throws {
        let preview = try await preview(.standby(node: "node-a"))
        #expect(preview.after.filter { $0.node == "node-a" }.isEmpty)
        #expect(preview.after.contains { $0.resource == "db" && $0.node == nil && $0.role == "Stopped" })
    }

    @Test(arguments: [("1", ["node-b"], true), ("2", ["node-a", "node-b"], false)])
    func theOnlyInstanceOfACloneIsWorkload(clones: String, nodes: [String], isWorkload: Bool) async throws {
        let preview = try await preview(.publish(node: "node-a", level: .avoid)) {
            $0.replacing("</resources>") {
                #"<clone id="one-clone"><meta_attributes id="om"><nvpair id="om1" name="clone-max" value="\#(clones)"/>"#
                    + #"</meta_attributes><primitive id="one" class="ocf" provider="pacemaker" type="Dummy"/></clone>"#
                    + "</resources>"
            }
        }
        let instances = preview.after.filter { $0.resource == "one" && $0.node != nil }
        #expect(instances.compactMap(\.node).sorted() == nodes)
        #expect(instances.allSatisfy { $0.isCloneInstance && $0.isWorkload == isWorkload })
    }

    @Test func aDamagedCIBIsRefused() async throws {
        let error = await #expect(throws: ClusterError.self) {
            try await preview(.move(node: "node-a", level: .evacuate)) {
                $0.replacing(#"validate-with="pacemaker-3.9""#) { #"validate-with="pacemaker-9.9""# }
            }
        }
        #expect(error?.code == .simulationRefused)
    }
}
