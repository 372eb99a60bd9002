import Cluster
import HealthModel
import Testing

@testable import Operations

/// How setup and doctor configure the fence agent's `head_start`.
@Suite struct HeadStartSetupTests {
    private func waits(_ pair: SavedPair) throws -> [String] {
        let fencing = FencingConfiguration(try pair.read())
        return fencing.devices.sorted { $0.id < $1.id }.map {
            "\($0.headStart ?? "off") \($0.delay(for: $0.targets[0]).components.seconds)"
        } + ["priority \(fencing.priorityDelay.components.seconds)"]
    }

    @Test func aPairWithPacemakersDelaysIsConverted() async throws {
        let pair = try await SavedPair(SavedPair.service)
        let original = try pair.configuration()
        for node in ["a", "b"] { try await pair.setUp(on: node) }
        // As an earlier setup left it, with its records.
        var earlier = CIBDraft(try pair.read())
        for device in ["fence-node-a", "fence-node-b"] {
            earlier.apply(ClusterSetting(.parameter(of: device), "head_start", "off"))
            earlier.apply(ClusterSetting(.parameter(of: device), "delay", "0"))
        }
        earlier.apply(ClusterSetting(.parameter(of: "fence-node-b"), "pcmk_delay_base", "9s"))
        earlier.apply(ClusterSetting(.option, "priority-fencing-delay", "18s"))
        try await ClusterAccess(runner: pair).change(from: pair.read(), to: earlier.tree)
        try await pair.shell("settle")
        #expect(try waits(pair) == ["off 0", "off 9", "priority 18"])
        #expect(try await pair.doctor().results.problems.contains("warn switch-restart "))

        try await pair.setUp(on: "a")
        #expect(try waits(pair) == ["auto 28", "never 14", "priority 0"])
        #expect(try await pair.doctor().results.problems == ["warn second-level node-a", "warn second-level node-b"])
        // A move does not change it again.
        try await pair.shell(
            "crm_attribute -N node-a -n standby -v on; settle; crm_attribute -N node-a -n standby -D; settle; settle")
        #expect(try await pair.setUp(on: "b").draft.steps == [])

        try await pair.shell(
            "for n in a b; do crm_resource -r fence-node-$n --meta -p forewarn-power-off-ms -v 130; done")
        try await pair.setUp(on: "a")
        #expect(try waits(pair) == ["auto 10", "never 5", "priority 0"])

        #expect(try MarginUpkeep.draft(for: pair.read(), after: .seconds(1), of: "node-b") == nil)
        let widened = try #require(try MarginUpkeep.draft(for: pair.read(), after: .seconds(24), of: "node-b"))
        try await ClusterAccess(runner: pair).change(from: pair.read(), to: widened.tree)
        try await pair.shell("settle")
        #expect(try waits(pair) == ["auto 56", "never 28", "priority 0"])
        #expect(try await pair.setUp(on: "a").draft.steps == [])

        var draft = CIBDraft(try pair.read())
        #expect(try draft.undo() == [])
        try await ClusterAccess(runner: pair).change(from: pair.read(), to: draft.tree)
        #expect(try !pair.configuration().contains("delay") && !original.contains("delay"))
    }

    @Test func aQuorumDeviceRemovesTheWaits() async throws {
        let pair = try await SavedPair(SavedPair.service)
        for node in ["a", "b"] { try await pair.setUp(on: node) }
        try await pair.setUp(on: "a", usesQuorumDevice: true)
        #expect(try waits(pair) == ["off 0", "off 0", "priority 0"])
    }

    @Test func aPeerWithServicesIsDrainedForItsMeasurement() async throws {
        let pair = try await SavedPair(SavedPair.service)
        for node in ["a", "b"] { try await pair.setUp(on: node) }
        #expect(MeasurementOffer(try pair.read(), local: "node-a")?.hasServices == true)
        try await pair.shell(
            "cibadmin -D --force --xpath \"//rsc_location[@rsc='svc']\" || :; cibadmin -D --xpath \"//resources/*[@id='svc']\""
        )
        #expect(MeasurementOffer(try pair.read(), local: "node-a")?.hasServices == false)
        try await pair.shell("cibadmin -C -o resources -X '<bundle id=\"web\"><podman image=\"web\"/></bundle>'")
        #expect(MeasurementOffer(try pair.read(), local: "node-a")?.hasServices == true)
    }

    @Test(arguments: [
        "cibadmin -C -o resources -X '<primitive id=\"dlm\" class=\"ocf\" provider=\"pacemaker\" type=\"controld\"/>'",
        "cibadmin -C -o resources -X '<primitive id=\"strip\" class=\"stonith\" type=\"fence_apc_snmp\"/>'",
        "crm_attribute --name have-watchdog --update true", "crm_resource -r fence-node-a -p head_start -v off",
    ])
    func noRequestIsWithdrawnIfSomethingElseWouldAct(change: String) async throws {
        let pair = try await SavedPair(SavedPair.service)
        for node in ["a", "b"] { try await pair.setUp(on: node) }
        #expect(try FencingConfiguration(pair.read()).mayWithdraw)
        try await pair.shell(change)
        #expect(try !FencingConfiguration(pair.read()).mayWithdraw)
    }
}
