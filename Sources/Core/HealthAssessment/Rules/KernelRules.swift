internal import HealthModel

/// What the kernel says of itself, of file systems and of drives that it uses.
enum KernelRules {
    static let spaceFamily = "file-system.space"

    static let rows: [MeasurementRule] = [
        ArrayRules.row(
            "file-system.read-only", .failing, [.fileSystem], .says(.remountedReadOnly), family: "file-system", rank: 3,
            advice: .move("Look for the drive's errors, and check the file system."),
            source: "ext4(5): errors=remount-ro; xfs(5): shutdown"),
        ArrayRules.row(
            "file-system.made-read-only", .degraded, [.fileSystem], .says(.madeReadOnly), family: "file-system",
            rank: 1,
            advice: "Make it writable again (mount -o remount,rw), or mark it read-only in /etc/fstab.",
            source: "mount(8): remount"),
        ArrayRules.row(
            "file-system.error", .degraded, [.fileSystem],
            .any([.says(.fileSystemError), .atLeast(.fileSystemErrors, 1)]), family: "file-system", rank: 2,
            advice: "Run fsck at the next opportunity, and check the drive for errors.",
            source: "Linux Documentation/admin-guide/ext4.rst: errors"),
        ArrayRules.row(
            // No part fails, and what fills it moves along with the workload.
            "file-system.full", .degraded, [.fileSystem], .any([.below(.spaceFree, 1), .below(.inodesFree, 1)]),
            family: spaceFamily, rank: 2, advice: "Free space or inodes now; writes are about to fail.",
            source: "statfs(2): f_bavail, f_favail"),
        ArrayRules.row(
            "file-system.nearly-full", .degraded, [.fileSystem], .any([.below(.spaceFree, 5), .below(.inodesFree, 5)]),
            family: spaceFamily, rank: 1, advice: "Free space or inodes on this file system.",
            source: "mke2fs(8): 5 percent are kept for root"),
        ArrayRules.row(
            "kernel.hardware-error", .failing, [.kernel], .says(.kernelHardwareError), family: "kernel.hardware",
            rank: 2,
            advice: "Read the machine check or APEI record and replace the part that it names.",
            source: "ACPI 6.4 section 18: APEI"),
        ArrayRules.row(
            "kernel.tainted-by-hardware", .degraded, [.kernel], .says(.taintMachineCheck), family: "kernel.hardware",
            rank: 1, advice: "Find the machine check in the kernel log and replace the part that it names.",
            source: "Linux Documentation/admin-guide/tainted-kernels.rst: bit 4"),
        ArrayRules.row(
            "kernel.stalls", .advisory, [.kernel], .atLeast(.stalls, 1), family: "kernel.stalls", rank: 1,
            advice: "Check the kernel log for a hung drive or an overload.",
            source: "Linux Documentation/admin-guide/lockup-watchdogs.rst", warns: true),
        ArrayRules.row(
            "kernel.log", .advisory, [.kernel, .log], .below(.logEntries, 0), family: "kernel.log", rank: 1,
            advice: "Read the log again.", source: "a log cannot have fewer than no lines"),
        ArrayRules.row(
            "temperature.shutdown", .failing, [.temperature], .says(.thermalShutdown), family: "temperature.shutdown",
            rank: 1,
            advice: "Restore the cooling of this node before it is used again.",
            source: "Linux Documentation/driver-api/thermal: critical trip point", consequence: .imminentStop),
    ]
}
