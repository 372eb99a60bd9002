import HealthModel
import HealthPolicy
import HealthTestKit
import LinuxAccess
import ProbeRuntime
import RedfishProbe
import Testing

@Suite struct RedfishProbeTests {
    /// The volume is on the second page of its collection.
    private func read(_ bmc: RedfishServer, controller: String = "OK", drive: String? = "OK", volume: String = "OK")
        async throws -> SenseResult
    {
        let base = "/redfish/v1/Systems/1/Storage"
        func link(_ path: String) -> String { #"{"@odata.id": "\#(base)\#(path)"}"# }
        func part(_ type: String, _ health: String) -> String {
            ##"{"@odata.type": "#\##(type).v1_0_0.\##(type)", "Name": "\##(type)", "Status": {"Health": "\##(health)"}}"##
        }
        try bmc.files.write(
            """
            {"/redfish/v1/Systems/1": {"Storage": \(link("")), "UUID": "00112233-4455-6677-8899-aabbccddeeff"}, "\(base)": {"Members": [\(link("/1"))]},
             "\(base)/1": {"Drives": [\(link("/1/D"))], "Volumes": \(link("/1/V")), "Controllers": \(link("/1/C")),
               "@odata.type": "#Storage.v1_0_0.Storage", "Status": {"HealthRollup": "\(drive ?? "OK")"}},
             "\(base)/1/C": {"Members": [\(link("/1/C/0"))]}, "\(base)/1/C/0": \(part("StorageController", controller)),
             "\(base)/1/V": {"Members": [], "Members@odata.nextLink": "\(base)/1/V?page=2"},
             "\(base)/1/V?page=2": {"Members": [\(link("/1/V/0"))]}, "\(base)/1/V/0": \(part("Volume", volume)),
             "\(base)/1/D": \(drive.map { part("Drive", $0) } ?? "503")}
            """, to: "resources.json")
        return try await sense(bmc).read(.sweep)
    }

    private func sense(_ bmc: RedfishServer, machine: String = "") throws -> RedfishSense {
        try RedfishSense(
            host: "127.0.0.1", port: bmc.port, username: "fence", passwordFile: bmc.files.root + "/password",
            pin: bmc.pin,
            caFile: nil, system: nil, interval: .seconds(300), deadline: .seconds(60), machine: SystemUUID(machine))
    }

    private func rules(_ result: SenseResult) -> Set<String> {
        #expect(result.outcome == .complete && result.readings.count == 5)
        return Set(SnapshotJudge.judge(result.readings).flatMap(\.findings).map(\.rule))
    }

    @Test func onlyALostVolumeOrControllerIsAFailure() async throws {
        try await RedfishServer.with { bmc throws in
            #expect(rules(try await read(bmc)).isEmpty)
            let degraded = try await read(bmc, controller: "Critical", drive: "Critical", volume: "Warning")
            #expect(rules(degraded) == ["raid.drive-failed", "array.degraded", "reported.warning"])
            #expect(rules(try await read(bmc, volume: "Critical")) == ["array.failed"])
            #expect(rules(try await read(bmc, controller: "Critical")) == ["controller.failed"])
            #expect(bmc.requests.allSatisfy { $0.hasPrefix("GET ") })
        }
    }

    @Test func anotherServersStorageIsNotReported() async throws {
        try await RedfishServer.with { bmc throws in
            _ = try await read(bmc)
            let other = try await sense(bmc, machine: "11111111-2222-3333-4444-555555555555").read(.sweep)
            #expect(other.readings.isEmpty && other.outcome.message?.contains("another server") == true)
            #expect(
                try await sense(bmc, machine: "33221100-5544-7766-8899-aabbccddeeff").read(.sweep).outcome == .complete)
        }
    }

    @Test func noDataIsAFailedPassAndNoPassLeavesASession() async throws {
        try await RedfishServer.with("quirk=sessions") { bmc in
            let result = try await sense(bmc).read(.sweep)
            #expect(result.outcome.status == .failed && result.readings.isEmpty)
            #expect(try await read(bmc, drive: nil).outcome == .complete)
            #expect(bmc.requests.count { $0.hasPrefix("DELETE") } == 2)
        }
    }
}
