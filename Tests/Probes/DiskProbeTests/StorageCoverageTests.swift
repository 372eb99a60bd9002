import HealthModel
import LinuxAccess
import Testing

@testable import DiskProbe

@Suite struct StorageCoverageTests {
    private func controller(_ driver: String, vendor: String = "DELL", pciClass: String = "0x010700") throws
        -> StorageController?
    {
        let fixture = try FixtureTree()
        try fixture.put("/sys/class/scsi_host/host0/proc_name", driver)
        try fixture.put("/sys/devices/card/class", pciClass)
        try fixture.directory("/sys/devices/card/host0")
        try fixture.link("/sys/class/scsi_host/host0/device", to: "/sys/devices/card/host0")
        try fixture.put("/sys/class/scsi_device/0:1:0:0/device/type", "0")
        try fixture.put("/sys/class/scsi_device/0:1:0:0/device/vendor", vendor)
        return StorageController.all(in: fixture.tree).first
    }

    @Test func mpi3mrIsReportedUntilItsToolIsConfigured() throws {
        let controller = try #require(try controller("mpi3mr"))
        func measurement(_ tool: String) -> Measurement {
            controller.measurement(isRead: false, nil, tools: [tool].compactMap { RAIDTool(path: $0) })
        }
        #expect(measurement("/opt/perccli64").condition == .refused)
        #expect(measurement("/opt/perccli64").message?.contains("perccli2") == true)
        #expect(measurement("/opt/perccli2").states == [.raidProbeExpected])
    }

    @Test func aPlainAdapterWithSASDrivesHidesNothing() throws {
        let measurement = try controller("mpi3mr", vendor: "SEAGATE")?.measurement(isRead: false, nil)
        #expect(measurement?.condition == .answered && measurement?.states == [])
    }

    @Test func anUnknownDriverIsRecognisedByItsPCIClass() throws {
        #expect(try controller("newraid", pciClass: "0x010400")?.measurement(isRead: false, nil).condition == .refused)
        #expect(try controller("newhba") == nil)
    }

    @Test func smartctlDoesNotCoverVolumes() throws {
        #expect(try controller("megaraid_sas")?.measurement(isRead: true, nil).states == [.volumesUnmonitored])
    }

    @Test(
        arguments: [
            ("DELLBOSS VD", .answered, [], [.volumesUnmonitored]), ("Bridge", .unsupported, [], [.healthUnmonitored]),
            ("PERC H730", .unsupported, ["sda"], []), ("ST4000", .answered, [], []),
        ] as [(String, ReadCondition, Set<String>, [StateName])])
    func disksWithoutHealthData(model: String, condition: ReadCondition, volumes: Set<String>, states: [StateName]) {
        let drive = FoundDrive(id: "a", name: "sda", identity: [:], access: .scsi, paths: [], blockNames: ["sda"])
        let measurement = Measurement(component: drive.component, condition: condition, identity: ["model": model])
        #expect(DriveCoverage.marked(measurement, of: drive, volumes: volumes).states == states)
    }
}
