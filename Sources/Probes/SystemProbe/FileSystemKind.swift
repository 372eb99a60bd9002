internal import LinuxAccess

/// What kinds of file system there are, for two questions: may it be asked for its space, and is it meant to be written.
enum FileSystemKind {
    /// On a disk of this machine, and written to: the ones that errors make read-only.
    static let onDisk: Set<String> = [
        "ext2", "ext3", "ext4", "xfs", "btrfs", "f2fs", "jfs", "reiserfs", "zfs", "bcachefs", "nilfs2",
    ]
    /// Answers statfs(2) by itself. All others (nfs, cifs, ceph, fuse, 9p, gfs2, ocfs2 ...) wait for a server, another
    /// node or a user's process, perhaps for ever: the service itself never asks them, nor anything behind them.
    static let answersByItself = onDisk.union(["tmpfs", "ramfs", "vfat", "overlay"])

    static func canBeAsked(_ mount: Mount, in table: MountTable) -> Bool {
        guard answersByItself.contains(mount.type) else { return false }
        // The way to a mount point leads over those above it.
        return table.mounts.allSatisfy {
            guard MountTable.contains($0.point, mount.point) else { return true }
            // The trigger of x-systemd.automount stays in the table below what it has mounted.
            let isHidden = $0.type == "autofs" && table.mount(of: $0.point) != $0
            return answersByItself.contains($0.type) || $0.isInMemory || isHidden
        }
    }

    /// Where a path leads through symbolic links. Not realpath(3), which would wait on a file system that cannot be asked.
    static func resolved(_ path: String, in table: MountTable) -> String {
        var walked: [Substring] = []
        var rest = path.split(separator: "/")
        // As the kernel (path_resolution(7)).
        var linksLeft = 40
        while !rest.isEmpty {
            let name = rest.removeFirst()
            let place = "/" + (walked + [name]).joined(separator: "/")
            if name == ".." {
                _ = walked.popLast()
            } else if linksLeft > 0, let mount = table.mount(of: place), canBeAsked(mount, in: table),
                let target = KernelFile.linkTarget(place)
            {
                linksLeft -= 1
                if target.hasPrefix("/") { walked = [] }
                rest = target.split(separator: "/") + rest
            } else if name != "." {
                walked.append(name)
            }
        }
        return "/" + walked.joined(separator: "/")
    }
}

extension Mount {
    /// The kernel's own (proc, sysfs, devtmpfs, cgroup ...): no way through them waits.
    fileprivate var isInMemory: Bool {
        [
            "proc", "sysfs", "devtmpfs", "devpts", "cgroup", "cgroup2", "rootfs", "squashfs", "iso9660", "erofs",
            "securityfs", "debugfs", "tracefs", "mqueue", "hugetlbfs", "nsfs", "configfs", "bpf", "pstore", "efivarfs",
        ].contains(type)
    }
}
