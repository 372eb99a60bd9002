import HealthModel
import HealthTestKit
import LinuxAccess
import ProbeRuntime
import Synchronization
import Testing

@testable import SystemProbe

/// The built program reads; the process for what is named "dead" hangs in the kernel.
@Suite struct IsolationTests {
    @Test func whatHangsIsSilentCostsOneProcessAndTheRestIsRead() async throws {
        let tree = try SystemTree()
        try tree.mounts([
            "22 1 8:1 / / rw - xfs /dev/sda1 rw", "23 22 0:50 / /a rw - zfs dead/a rw",
            "24 22 0:51 / /b rw - zfs dead/b rw",
        ])
        for (name, present) in [("BAT0", "1"), ("BAT1", "0"), ("dead", "1")] {
            try tree.tree.write(
                ["type": "Battery", "capacity": "99", "present": present], below: "sys/class/power_supply/\(name)")
        }
        let program = try BuiltProgram.path("forewarn-probe")
        let stuck = Mutex(0)
        let started = Mutex(0)
        let reader = OwnProgramReader { arguments, deadline, _ in
            started.withLock { $0 += 1 }
            guard arguments[2].contains("dead\"") else {
                return await ChildProcess.runWithComplaint(program, arguments, deadline: deadline)
            }
            stuck.withLock { $0 += 1 }
            return (.silent(isStuck: true), "")
        }
        let sense = SystemSense(tree.configuration, isolation: DeviceIsolation(reader: reader, deadline: .seconds(60)))
        for _ in 0..<3 {
            let result = await sense.read(.sweep)
            #expect(result.outcome == .complete && result.sweep)
            #expect(result.measurements.filter { $0.condition == .silent }.map(\.component.id) == ["/a", "/b", "dead"])
            #expect(result.measurement("/")?[.spaceFree] != nil)
            #expect(result.measurement("BAT0")?[.batteryCharge] == 99 && result.measurement("BAT1") == nil)
        }
        #expect(stuck.withLock { $0 } == 2)
        started.withLock { $0 = 0 }
        #expect(await sense.read(.devices(["mounts"])).measurement("/")?[.spaceFree] != nil)
        #expect(started.withLock { $0 } == 0, "nothing is newly mounted")
    }

    @Test(arguments: ["/share", "/share/below"])
    func aServerIsAskedWhereTheWorkloadWritesAndNowhereElse(path: String) async throws {
        let tree = try SystemTree()
        try tree.mounts([
            "22 1 8:1 / / rw - ext4 /dev/sda1 rw", "23 22 0:50 / /share rw - nfs4 filer:/a rw",
            "24 22 0:51 / /other rw - nfs4 filer:/b rw", "25 23 8:17 / /share/below rw - ext4 /dev/sdb1 rw",
        ])
        let asked = Mutex(0)
        let reader = OwnProgramReader { _, _, _ in
            asked.withLock { $0 += 1 }
            return (.silent(isStuck: false), "")
        }
        var configuration = tree.configuration
        configuration.writes = [path]
        let sense = SystemSense(configuration, isolation: DeviceIsolation(reader: reader, deadline: .seconds(60)))
        #expect(await sense.read(.sweep).measurements.filter { $0.condition == .silent }.map(\.component.id) == [path])
        #expect(asked.withLock { $0 } == 1)
    }
}
