package import LinuxAccess

/// What is mounted and swapped on, from /proc/self/mountinfo and /proc/swaps (proc(5)), with printable names.
package struct BlockUsers: Equatable, Sendable {
    package var mounts: [Mount] = []
    /// Devices ("/dev/sda2") that swap is on; swap files are on their mount.
    package var swaps: [String] = []

    /// Lines of another form are left out; at most 10,000 mounts are kept.
    package init(mountinfo: [UInt8], swaps swapLines: [UInt8]) {
        for line in mountinfo.split(separator: UInt8(ascii: "\n")) {
            guard mounts.count < 10_000, var mount = Mount(line) else { continue }
            (mount.point, mount.source) = (Self.printable(mount.point), Self.printable(mount.source))
            mounts.append(mount)
        }
        for line in swapLines.split(separator: UInt8(ascii: "\n")).dropFirst() {
            let fields = line.split(whereSeparator: { $0 == 0x20 || $0 == 0x09 })
            guard fields.count >= 2, fields[1].elementsEqual("partition".utf8), swaps.count < 1000 else { continue }
            swaps.append(Self.printable(Mount.unescaped(fields[0])))
        }
    }

    private static func printable(_ name: String) -> String { Printable.clean(Array(name.utf8), limit: 1024) }
}
