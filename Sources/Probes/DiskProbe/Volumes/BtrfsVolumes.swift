internal import HealthModel
internal import LinuxAccess
internal import ProbeRuntime
internal import ReportFormats

/// Mounted btrfs file systems, from /sys/fs/btrfs. btrfs never ejects a member: one that is dead only collects write errors.
struct BtrfsVolumes {
    /// Asks for the kernel names of members.
    struct NameRead: DeviceRead, Equatable {
        static let kind: String = "btrfs"
        /// The mount points of each member, by "UUID/ID".
        var members: [String: [String]] = [:]
        var device: String { Self.kind }

        func answer() -> [String: String] {
            members.reduce(into: [:]) { names, member in
                guard let id: UInt64 = member.key.words(separatedBy: "/").last.flatMap({ UInt64($0) }) else { return }
                let path: String? = member.value.compactMap { try? BtrfsDevice.path(of: id, mountedAt: $0) }.first
                names[member.key] = path.flatMap { (KernelTree().resolved($0) ?? $0).words(separatedBy: "/").last }
            }
        }
    }

    private struct Member {
        let id: String
        /// nil until it has been asked for.
        let device: String?
        let counts: [(name: String, value: UInt32)]
        var lostWrites: Double = 0

        /// The sum of the counters whose names start with one of these.
        func errors(_ prefixes: String...) -> Double {
            counts.filter { prefixes.contains(where: $0.name.hasPrefix) }.reduce(0) { $0 + Double($1.value) }
        }
    }

    private static let root: String = "/sys/fs/btrfs"
    /// How many members each profile can lose.
    private static let profiles: [String: Int] = [
        "single": 0, "dup": 0, "raid0": 0, "raid1": 1, "raid10": 1, "raid5": 1, "raid6": 2, "raid1c3": 2, "raid1c4": 3,
    ]

    private var baseline: WriteErrorBaseline
    /// The layer of each member's file system, by "UUID/ID".
    private(set) var layers: [String: String] = [:]

    init(baseline: WriteErrorBaseline) {
        self.baseline = baseline
    }

    mutating func volumes(in tree: KernelTree, names: [String: String]) -> [Volume] {
        layers = [:]
        var found: [Volume] = []
        for uuid in tree.names(Self.root) where tree.exists("\(Self.root)/\(uuid)/devinfo") {
            let label: String? = tree.word("\(Self.root)/\(uuid)/label").map { "btrfs \($0)" }
            let name: String = label.flatMap { found.map(\.layer).contains($0) ? nil : $0 } ?? "btrfs \(uuid.prefix(8))"
            var volume: Volume = Volume(.btrfs, id: "btrfs-\(uuid)", name: name)
            addMembers(of: uuid, to: &volume, tree, names: names)
            found.append(volume)
        }
        return found
    }

    private mutating func addMembers(
        of uuid: String, to volume: inout Volume, _ tree: KernelTree, names: [String: String]
    ) {
        let path: String = "\(Self.root)/\(uuid)"
        // ID 0 is the target of a running `btrfs replace`.
        let ids: [String] = tree.names("\(path)/devinfo").filter { $0 != "0" }
        if tree.exists("\(path)/devinfo/0") { volume.states.insert(.arrayRebuilding) }
        let listed: [String] = tree.names("\(path)/devices")
        let gone: [String] = listed.filter { !tree.exists("/sys/class/block/\($0)") }
        let missing: [String] = ids.filter { tree.number("\(path)/devinfo/\($0)/missing") == 1 }
        var members: [Member] = []
        volume.notes = gone.map { "Member \($0) is gone." } + missing.map { "Member with devid \($0) is missing." }
        for id in ids where !missing.contains(id) {
            let key: String = "\(uuid)/\(id)"
            var member: Member = Member(
                id: id, device: names[key].flatMap { listed.contains($0) ? $0 : nil },
                counts: TextLines(tree.bytes("\(path)/devinfo/\(id)/error_stats") ?? []).compactMap { line in
                    line.cut(at: " ").flatMap { name, value in UInt32(value).map { (name, $0) } }
                })
            guard !member.counts.isEmpty else { continue }
            member.lostWrites = baseline.growth(of: key, to: member.errors("write", "flush"))
            members.append(member)
            volume.errors = (volume.errors ?? 0) + member.errors("")
            layers[key] = volume.layer
            guard member.errors("") > 0 else { continue }
            let summary: String = member.counts.filter { $0.value > 0 }.map { "\($0.name) \($0.value)" }.joined(
                separator: ", ")
            volume.notes.append(
                "Member \(member.device.map { Volume.describe($0, tree) + " " } ?? "")with devid \(id): \(summary).")
        }
        let spare: Int = Self.tolerance(of: path, tree)
        // With more stale copies than it can spare, the least damaged ones still serve.
        let stale: [Member] = Array(
            members.filter { $0.lostWrites > 0 }.sorted { $0.lostWrites > $1.lostWrites }.prefix(
                max(0, spare - missing.count)))
        let lost: Set<String> = Set(gone + stale.compactMap(\.device))
        // Checksum errors are left out: a guest that uses direct I/O causes them on healthy drives.
        let errors: [(String, Double)] = members.filter {
            !stale.map(\.id).contains($0.id) && (gone.isEmpty || $0.device.map(gone.contains) == false)
        }
        .map { ($0.id, $0.errors("read", "write", "flush")) }
        volume.groups = [
            Volume.Group(
                name: volume.layer,
                redundancy: Redundancy(
                    members: ids.count, working: max(0, ids.count - missing.count - lost.count),
                    needed: max(1, ids.count - spare)),
                devices: Dictionary(listed.map { ($0, !lost.contains($0)) }) { $1 }, errors: Dictionary(errors) { $1 })
        ]
    }

    /// That of the weakest profile that holds data or metadata. mkfs and conversions leave empty ones behind.
    private static func tolerance(of path: String, _ tree: KernelTree) -> Int {
        ["data", "metadata", "mixed"].compactMap { kind -> Int? in
            let present: [String] = tree.names("\(path)/allocation/\(kind)").filter { profiles[$0] != nil }
            let used: [String] = present.filter { tree.number("\(path)/allocation/\(kind)/\($0)/used_bytes") != 0 }
            return used.compactMap { profiles[$0] }.min() ?? present.compactMap { profiles[$0] }.max()
        }.min() ?? 0
    }
}
