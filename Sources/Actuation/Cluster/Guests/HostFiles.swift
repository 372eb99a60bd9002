internal import LinuxAccess

/// What the actuator can see of this host's files, devices, links and memory from inside its sandbox.
/// Guests' files may be on a hung network mount, so only child processes with a deadline touch them.
struct HostFiles: Sendable {
    private static let localTypes: Set<Substring> = ["ext2/ext3", "xfs", "btrfs", "zfs", "f2fs", "tmpfs", "overlayfs"]

    let runner: any CommandRunner
    /// The prefix of /proc, /sys and /run.
    var root: String = ""
    var deadline: Duration = .seconds(3)

    /// Whether each path exists. A path that cannot be examined has no entry.
    func existence(of paths: [String]) async -> [String: Bool] {
        guard !paths.isEmpty else { return [:] }
        let result = await runner.run(
            PacemakerCommand(.stat, ["--dereference", "--printf=%n\\0", "--"] + paths, deadline: deadline))
        guard case .exited = result.ending else { return [:] }
        var found: [String: Bool] = [:]
        for path in result.output.split(separator: 0) { found[String(decoding: path, as: UTF8.self)] = true }
        // stat prints one error line for each other path, in order.
        let errors = String(decoding: result.errorOutput, as: UTF8.self).split(separator: "\n")
        let others = paths.filter { found[$0] == nil }
        guard errors.count == others.count else { return found }
        for (path, error) in zip(others, errors) where error.hasSuffix("No such file or directory") {
            found[path] = false
        }
        return found
    }

    /// Those that are certainly on a file system which only one host can mount.
    func local(among paths: [String]) async -> Set<String> {
        guard !paths.isEmpty else { return [] }
        let result: CommandResult = await runner.run(
            PacemakerCommand(.stat, ["--file-system", "--printf=%T %n\\0", "--"] + paths, deadline: deadline))
        return Set(
            result.output.split(separator: 0).compactMap { entry in
                let parts: [Substring] = String(decoding: entry, as: UTF8.self).split(separator: " ", maxSplits: 1)
                return parts.count == 2 && Self.localTypes.contains(parts[0]) ? String(parts[1]) : nil
            })
    }

    /// With the symbolic links resolved as far as the path exists.
    func resolved(_ path: String) async -> String {
        let result: CommandResult = await runner.run(
            PacemakerCommand(.realpath, ["--canonicalize-missing", "--zero", "--", path], deadline: deadline))
        return result.succeeded ? String(decoding: result.output.dropLast(), as: UTF8.self) : path
    }

    /// Path to domain name, for the definition files that are readable.
    func domainNames(in paths: [String]) async -> [String: String] {
        guard !paths.isEmpty else { return [:] }
        let result = await runner.run(
            PacemakerCommand(.grep, ["-sHZo", "-m1", "<name>[^<]*", "--"] + paths, deadline: deadline))
        return String(decoding: result.output, as: UTF8.self).split(separator: "\n").reduce(into: [:]) { names, line in
            let parts = line.split(separator: "\0")
            if parts.count == 2 { names[String(parts[0])] = String(parts[1].trimmingPrefix("<name>")) }
        }
    }

    var links: Set<String>? { try? Set(KernelFile.names(in: root + "/sys/class/net")) }

    /// PrivateDevices hides /dev, so the names come from sysfs and the symbolic links from udev's database.
    var blockDevices: Set<String>? {
        guard let names = try? KernelFile.names(in: root + "/sys/class/block"),
            let records = try? KernelFile.names(in: root + "/run/udev/data")
        else { return nil }
        var paths = Set(names.map { "/dev/" + $0 })
        for record in records where record.hasPrefix("b") {
            try? KernelFile.lines(of: root + "/run/udev/data/" + record) { line in
                guard line.starts(with: "S:".utf8) else { return }
                paths.insert("/dev/" + String(decoding: line.dropFirst(2), as: UTF8.self))
            }
        }
        return paths
    }

    /// Includes free swap, and the ZFS cache, which shrinks on demand but is not part of MemAvailable.
    var freeMiB: Int? {
        let memory = table("/proc/meminfo", column: 1)
        let cache = table("/proc/spl/kstat/zfs/arcstats", column: 2)
        let reclaimable = max(0, cache["size", default: 0] - cache["c_min", default: 0]) >> 20
        return memory["MemAvailable:"].map { ($0 + memory["SwapFree:", default: 0]) / 1024 + reclaimable }
    }

    var freeHugeMiB: Int? {
        let directory = root + "/sys/kernel/mm/hugepages/"
        return try? KernelFile.names(in: directory).reduce(0) { total, pool in
            func count(_ name: String) -> Int { Int(KernelFile.line("\(directory)\(pool)/\(name)") ?? "") ?? 0 }
            let pages = count("free_hugepages") + min(count("nr_overcommit_hugepages"), 1 << 30)
            return total + pages * (Int(pool.filter(\.isNumber)) ?? 0) / 1024
        }
    }

    private func table(_ path: String, column: Int) -> [String: Int] {
        var values: [String: Int] = [:]
        try? KernelFile.lines(of: root + path) { line in
            let words = String(decoding: line, as: UTF8.self).split(separator: " ")
            if words.count > column { values[String(words[0])] = Int(words[column]) }
        }
        return values
    }
}
