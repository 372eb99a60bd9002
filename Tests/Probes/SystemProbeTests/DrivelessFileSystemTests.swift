import HealthModel
import HealthTestKit
import ProbeRuntime
import Testing

@testable import SystemProbe

/// File systems of which the disk sense cannot tell who needs them.
@Suite struct DrivelessFileSystemTests {
    private func remounted(_ type: String, _ source: String) async throws -> SenseResult {
        let tree = try SystemTree()
        let sense = tree.sense()
        func mount(_ options: String) throws {
            try tree.mounts([
                "22 1 8:1 / / rw - ext4 /dev/sda1 rw", "23 22 0:50 / /mnt/a rw - \(type) \(source) \(options)",
                "24 22 0:50 /db /data rw - \(type) \(source) \(options)",
            ])
        }
        try mount("rw")
        _ = await sense.read(.sweep)
        try mount("ro")
        return await sense.read(.sweep)
    }

    @Test(arguments: [("/dev/loop3", ["/data", "/mnt/a"]), ("/dev/sdb", [])])
    func oneInTroubleSaysEverywhereItIsMounted(source: String, points: [String]) async throws {
        let result = try await remounted("btrfs", source)
        let carried = result.readings.flatMap { if case .use(let use) = $0 { use.carries } else { [Carried]() } }
        #expect(carried == points.map { Carried(kind: .mount, name: $0) })
    }

    @Test(arguments: [("ONLINE", StateName.working), ("DEGRADED", .reportedWarning), ("SUSPENDED", .reportedCritical)])
    func aPoolTellsItsStateOnce(word: String, state: StateName) async throws {
        let tree = try SystemTree()
        try tree.mounts([
            "22 1 8:1 / / rw - ext4 /dev/sda1 rw", "23 22 0:50 / /a rw - zfs tank rw",
            "24 22 0:51 / /b rw - zfs tank/b rw",
        ])
        try tree.tree.write("\(word)\n", to: "proc/spl/kstat/zfs/tank/state")
        let result = await tree.sense().read(.sweep)
        #expect(
            result.measurements.filter { $0.says(state) && $0.component.kind == .fileSystem }.map(\.component.id) == [
                "pool tank"
            ])
        let carried = result.readings.flatMap { if case .use(let use) = $0 { use.carries } else { [Carried]() } }
        #expect(carried.map(\.name) == ["/a", "/b"])
    }

    @Test(arguments: [("sda", ["/tank"]), ("zd0", [])])
    func aPoolIsNeededByItsTopmostMountsUnlessThereAreVolumes(device: String, points: [String]) async throws {
        let tree = try SystemTree()
        try tree.mounts(
            ["22 1 8:1 / / rw - ext4 /dev/sda1 rw", "23 22 0:50 / /tank rw - zfs tank rw"]
                + (100..<140).map { "\($0) 23 0:\($0) / /tank/\($0) rw - zfs tank/\($0) rw" })
        try tree.tree.write("SUSPENDED\n", to: "proc/spl/kstat/zfs/tank/state")
        try tree.tree.write("8\n", to: "sys/block/\(device)/size")
        let result = await tree.sense().read(.sweep)
        let carried = result.readings.flatMap { if case .use(let use) = $0 { use.carries } else { [Carried]() } }
        #expect(carried.map(\.name) == points)
    }

    @Test func zfsBecomesReadOnlyByAPersonsHandAlone() async throws {
        #expect(try await remounted("zfs", "tank/a").measurement("/mnt/a")?.states == [.madeReadOnly])
    }
}
