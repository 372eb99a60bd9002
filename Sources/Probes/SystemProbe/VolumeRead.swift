internal import LinuxAccess
internal import ProbeRuntime

/// What is asked of the file systems of one device, or of one pool of ZFS.
struct VolumeRead: DeviceRead {
    struct Facts: Codable, Sendable {
        var hasStopped = false
        var space: FileSystemSpace?
        /// Why there is no `space`.
        var failure: SystemCallError?
    }

    static let kind = "volume"
    var device: String
    var type: String
    var points: [String]
    /// The way to one of them leads over a file system that may wait for a server.
    var isBehindServer = false

    /// These give their space from counters in memory. The others may wait for a transaction, and that for a disk.
    var mayHang: Bool { isBehindServer || !["ext2", "ext3", "ext4", "tmpfs", "ramfs"].contains(type) }

    /// One for each device that these are on.
    static func of(_ mounts: [Mount], in table: MountTable) -> [VolumeRead] {
        Dictionary(grouping: mounts) { mount in
            mount.type == "zfs" ? "The pool \(mount.source.prefix { $0 != "/" })" : "\(mount.source) (\(mount.device))"
        }.map { device, mounts in
            VolumeRead(
                device: device, type: mounts[0].type, points: mounts.map(\.point),
                isBehindServer: !mounts.allSatisfy { FileSystemKind.canBeAsked($0, in: table) })
        }
    }

    /// In the order of `points`.
    func answer() -> [Facts] {
        points.map { point in
            var facts = Facts(hasStopped: type == "xfs" && Self.hasStopped(point))
            do throws(SystemCallError) {
                facts.space = try FileSystemSpace.read(point)
            } catch {
                facts.failure = error
            }
            return facts
        }
    }

    /// An XFS that stopped itself after an error answers EIO to stat(2), and to statvfs(3) as if nothing had happened; mountinfo
    /// does not show it (seen with Linux 6.18).
    private static func hasStopped(_ point: String) -> Bool {
        do {
            _ = try FileFacts.read(point)
            return false
        } catch {
            return error.name == "EIO"
        }
    }
}
