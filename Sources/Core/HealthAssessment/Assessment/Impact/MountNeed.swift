internal import HealthModel

/// Which mounts neither the system nor the workload would miss.
struct MountNeed: Sendable {
    private typealias Path = [Substring]

    private static let system: Set<Substring> = [
        "boot", "efi", "etc", "usr", "bin", "sbin", "lib", "lib64", "var", "srv", "opt", "home", "root", "tmp",
    ]

    private let named: [Path]
    private let unneeded: [Path]
    /// A resource that may use any mount.
    private let untold: String?

    init(_ paths: WorkloadPaths, _ configuration: AssessorConfiguration) {
        named = (paths.named + (configuration.neededMounts ?? [])).map(Self.path)
        unneeded = (configuration.unneededMounts ?? []).map(Self.path)
        untold = paths.untold.first
    }

    /// A mount that is not needed, or a layer that carries such mounts and nothing else. A volume without a mount may be used
    /// as it is.
    func isIdle(_ carried: Carried, in use: DeviceUse, depth: Int = 0) -> Bool {
        switch carried.kind {
        case .mount:
            return !isNamed(carried.name, in: use)
                && (untold == nil || use.attachment == .removable || isDisowned(carried.name))
        case .array, .mapper, .partition:
            let above = use.carries.filter { $0.on?.contains(carried.name) == true }
            // A chain longer than any real one is a loop.
            return !above.isEmpty && depth < 16 && above.allSatisfy { isIdle($0, in: use, depth: depth + 1) }
        case .blockDevice, .drbd, .swap, .bond, .bridge, .vlan, .ring, .replication, .service: return false
        }
    }

    /// Whether something shows that it is needed. Writes alone do not, and neither does a resource that may use any mount.
    func isProved(_ use: DeviceUse) -> Bool {
        use.carries.contains { carried in
            [.drbd, .swap].contains(carried.kind) || carried.kind == .mount && isNamed(carried.name, in: use)
                || named.contains { Self.names($0, device: carried.name) }
        }
    }

    /// Why a mount is not needed, and how to say otherwise.
    func words(ofIdle mount: String) -> String {
        isDisowned(mount)
            ? "\(mount) is listed in disk.unneeded_mounts; remove it there if the workload uses it"
            : "no resource of the cluster names \(mount); put it in disk.needed_mounts if the workload uses it"
    }

    /// The same of mounts that are needed only because nobody can tell.
    func doubt(of use: DeviceUse) -> String? {
        let mounts = use.carries.filter { $0.kind == .mount }.map(\.name)
        guard let untold, !mounts.contains(where: { isNamed($0, in: use) }),
            let mount = mounts.first(where: { !isDisowned($0) })
        else { return nil }
        return
            "\(untold) may keep data on any mount: put \(mount) in disk.unneeded_mounts if no workload uses it"
    }

    private func isDisowned(_ mount: String) -> Bool { unneeded.contains { Self.path(mount).starts(with: $0) } }

    private func isNamed(_ mount: String, in use: DeviceUse) -> Bool {
        let point = Self.path(mount)
        // A person's word counts for /srv/backup, and not for /srv itself.
        guard let top = point.first,
            !Self.system.contains(top) || unneeded.contains(where: { $0.count > 1 && point.starts(with: $0) })
        else {
            return true
        }
        return named.contains { path in
            path.starts(with: point) || point.starts(with: path)
                || use.carries.contains { Self.names(path, device: $0.name) }
        }
    }

    /// /dev/sdb1, /dev/mapper/vg-data, or /dev/vg/data, whose own hyphens device-mapper doubles.
    private static func names(_ path: Path, device: String) -> Bool {
        guard path.first == "dev" else { return false }
        return path.last == device[...]
            || path.dropFirst().flatMap { $0.split(separator: "-") } == device.split(separator: "-")
    }

    private static func path(_ text: String) -> Path { text.split(separator: "/").filter { $0 != "." } }
}
