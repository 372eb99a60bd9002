import Glibc
import HealthModel
import HealthTestKit
import LinuxAccess
import ProbeRuntime
import Testing

@testable import SystemProbe

@Suite struct SystemSenseTests {
    @Test func itLooksSeldomWhenAllIsQuietAndOftenWhenSomethingMoves() async throws {
        let tree = try SystemTree()
        let sense = tree.sense()
        let quiet = await sense.read(.sweep)
        #expect(quiet.sweep && quiet.outcome == .complete)
        #expect(quiet.measurements.map(\.component.id) == ["/", "kernel", "clock"])
        let isRoomy = (quiet.measurement("/")?[.spaceFree] ?? 0) >= 10
        #expect(quiet.next == (isRoomy ? .seconds(60) : .seconds(10)) && quiet.nextWithin > quiet.next)
        try tree.tree.write("oom_kill 4\n", to: "proc/vmstat")
        #expect(await sense.read(.due).next == .seconds(10))
        try tree.tree.write(
            "some avg10=90.00 avg60=2.00 avg300=0.28 total=7\nfull avg10=85.00 avg60=0.75 avg300=0.20 total=6\n",
            to: "proc/pressure/io")
        #expect(await sense.read(.due).next == .seconds(10))
    }

    /// Load is told and moves nothing, not even the schedule.
    @Test func loadAloneMovesNothing() async throws {
        let tree = try SystemTree()
        let sense = tree.sense()
        let before = await sense.read(.sweep).next
        try tree.tree.write("900.00 800.00 700.00 9/254 32408\n", to: "proc/loadavg")
        let after = await sense.read(.due)
        #expect(after.next == before && after.measurement("kernel")?.states == [])
        #expect(after.measurement("kernel")?[.load] == 900)
    }

    @Test func thisMachine() async throws {
        let result = await SystemSense().read(.sweep)
        #expect(result.outcome == .complete && result.sweep)
        let kernel = try #require(result.measurement("kernel"))
        #expect(kernel.condition == .answered, "\(kernel.message ?? "")")
        #expect((kernel[.memoryAvailable] ?? 0) > 0 && (kernel[.uptime] ?? 0) > 0 && kernel[.load] != nil)
        let clock = try #require(result.measurement("clock"))
        #expect(clock.condition == .refused || (clock[.clockMaxError] ?? -1) >= 0)
        for measurement in result.measurements where measurement.condition != .answered {
            #expect(measurement.message?.isEmpty == false)
        }
    }
}

/// A real ext4 on a loop device, in a mount namespace of its own; its kernel is told that it has an error.
@Suite struct RealFileSystemTests {
    static let isPossible =
        geteuid() == 0 && access("/dev/loop-control", R_OK | W_OK) == 0 && access("/sbin/mkfs.ext4", X_OK) == 0

    private static let script = """
        dd if=/dev/zero of=$1/image bs=1M count=16 2>/dev/null && /sbin/mkfs.ext4 -q -F $1/image && mkdir $1/m || exit 1
        echo ready
        read go
        mount -o loop,errors=$2 $1/image $1/m || exit 1
        device=$(basename $(grep " $1/m " /proc/self/mountinfo | sed 's/.* - ext4 \\([^ ]*\\) .*/\\1/'))
        echo $device
        read go
        echo boo >/sys/fs/ext4/$device/trigger_fs_error || exit 1
        echo done
        read go
        umount $1/m
        """

    /// A file system that goes on after an error says so at once; one that becomes read-only raises no event (seen with
    /// Linux 6.18), and is found so at the next look.
    @Test(
        .enabled(if: isPossible, "needs root, loop devices and mkfs.ext4"), .timeLimit(.minutes(2)),
        arguments: ["continue", "remount-ro"])
    func aMountIsAnEventAndAnErrorIsSeen(_ reaction: String) async throws {
        let tree = try FixtureTree()
        let child = try ChildProgram(["unshare", "-m", "sh", "-c", Self.script, "sh", tree.root, reaction])
        try tree.link("proc/self", to: "/proc/\(child.processID)")
        try tree.write("", to: "fstab")
        #expect(child.line() == "ready")
        var configuration = SystemConfiguration()
        configuration.proc = "\(tree.root)/proc"
        configuration.fileSystemTable = "\(tree.root)/fstab"
        let sense = SystemSense(configuration)
        var wakes = sense.wakes().makeAsyncIterator()
        child.say("mount")
        var found: Measurement?
        // Only an event leads on: without one the test ends by its time limit.
        while found == nil, await wakes.next() == .devices(["mounts"]) {
            found = await sense.read(.devices(["mounts"])).measurement("\(tree.root)/m")
        }
        let device = try #require(child.line())
        #expect(found?.states == [] && found?[.fileSystemErrors] == 0)
        #expect(found?.identity["device"] == "/dev/\(device)")
        child.say("fail")
        if reaction == "continue" {
            while found?.states == [], await wakes.next() == .devices(["mounts"]) {
                found = await sense.read(.devices(["mounts"])).measurement("\(tree.root)/m")
            }
            #expect(found?.states == [.fileSystemError])
        }
        #expect(child.line() == "done")
        found = await sense.read(.due).measurement("\(tree.root)/m")
        #expect(found?.says(.remountedReadOnly) == (reaction == "remount-ro"))
        #expect(found?.says(.fileSystemError) == true && found?[.fileSystemErrors] == 1)
        #expect(child.finish().code == 0)
    }

    private static let hasXFS =
        isPossible && access("/sbin/mkfs.xfs", X_OK) == 0
        && (try? KernelFile.read("/proc/filesystems", limit: 65_536)).map {
            String(decoding: $0, as: UTF8.self).contains("\txfs\n")
        } == true

    /// Neither mountinfo nor statvfs(3) knows of it.
    @Test(.enabled(if: hasXFS, "needs root, loop devices, XFS and xfsprogs"), .timeLimit(.minutes(2)))
    func anXFSThatStoppedItselfIsFound() async throws {
        let tree = try FixtureTree()
        func shell(_ script: String) throws -> Int32 {
            try ChildProgram(["sh", "-c", script, "sh", tree.root]).finish().code
        }
        // Where the sense can open it.
        try #require(
            shell("truncate -s 320M $1/x && mkfs.xfs -q $1/x && mkdir $1/m && mount -o loop $1/x $1/m") == 0)
        defer { _ = try? shell("umount $1/m") }
        let sense = SystemSense()
        #expect(await sense.read(.sweep).measurement("\(tree.root)/m")?.states == [])
        #expect(try shell("xfs_io -x -c shutdown $1/m") == 0)
        #expect(await sense.read(.sweep).measurement("\(tree.root)/m")?.says(.remountedReadOnly) == true)
    }
}
