internal import HealthModel
internal import LinuxAccess
internal import ProbeRuntime

/// Pools of ZFS that have something mounted. One that cannot write suspends itself, and its mounts look as ever.
///
/// Source: OpenZFS 0.8, module/zfs/spa_stats.c: the file is read without the pool's locks, so that it answers then too.
enum PoolState {
    /// A measurement of each pool, and where it is mounted. Nothing is said of that on a node with volumes of ZFS (zd0): what
    /// stands on those is not seen, and the pool counts as needed.
    static func read(in table: MountTable, proc: String, sys: String) -> [(measurement: Measurement, use: DeviceUse?)] {
        let pools = Dictionary(grouping: table.mounts.filter { $0.type == "zfs" }) {
            $0.source.prefix { $0 != "/" && $0 != "@" }
        }
        guard !pools.isEmpty else { return [] }
        let hasVolumes = (try? KernelFile.names(in: "\(sys)/block"))?.contains { $0.hasPrefix("zd") } ?? false
        return pools.sorted { $0.key < $1.key }.compactMap { pool, mounts in
            guard let word = KernelFile.line("\(proc)/spl/kstat/zfs/\(pool)/state") else { return nil }
            let name = Printable.clean("pool \(pool)", limit: 128)
            var draft = MeasurementDraft(Component(kind: .fileSystem, id: name, name: name), identity: ["type": "zfs"])
            switch word {
            case "ONLINE": draft.say(.working)
            case "DEGRADED": draft.say(.reportedWarning)
            case "SUSPENDED", "FAULTED", "UNAVAIL": draft.say(.reportedCritical)
            // So it is on its way in or out.
            case "TRANSITIONING", "OFFLINE": draft.fail(.unsupported, "The \(name) is being imported or exported.")
            default: draft.fail(.garbled, "The state of the \(name) is not a known ZFS state; see zpool status.")
            }
            if word != "ONLINE" { draft.measurement.notes.append("zpool status: \(Printable.clean(word, limit: 32))") }
            let use = DeviceUse(component: draft.measurement.component, mountedAt: mounts)
            return (draft.measurement, hasVolumes ? nil : use)
        }
    }
}

extension DeviceUse {
    /// By the topmost mount points, which stand for those below them. nil for very many: a report is bounded, and a part of the
    /// list would be a wrong one.
    init?(component: Component, mountedAt mounts: [Mount]) {
        var points: [String] = []
        for point in mounts.map(\.point).sorted() where !points.contains(where: { MountTable.contains($0, point) }) {
            guard points.count < 32 else { return nil }
            points.append(point)
        }
        self.init(
            component: component, carries: points.map { Carried(kind: .mount, name: Printable.clean($0, limit: 128)) })
    }
}
