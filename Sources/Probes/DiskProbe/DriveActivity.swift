internal import HealthModel
internal import LinuxAccess

/// Which drives are in use, and so awake: they were read or written since the last look, or just before. One that is merely mounted may sleep.
/// What is sent to a drive for its health does not count
/// (Documentation/block/stat.rst).
struct DriveActivity {
    /// Outlasts the looks that events bring, and is shorter than the time after which drives are set to stop.
    private static let memory = Duration.seconds(20)
    /// When each was last seen at work, by component id.
    private var used: [String: MonotonicInstant] = [:]
    /// Sectors read and written since boot, by kernel name.
    private var sectors: [String: [Substring]] = [:]
    /// On which nothing that is known stood at the last look, by component id.
    private var bare: Set<String> = []
    /// Of these the ones that were written to all the same: somebody has the raw device, as a guest may.
    private(set) var written: Set<String> = []

    /// - Parameter uses: what stands on each, by component id.
    /// - Returns: the component ids of those in use.
    mutating func inUse(_ drives: [FoundDrive], uses: [String: [Carried]], tree: KernelTree, at now: MonotonicInstant)
        -> Set<String>
    {
        let (before, bareBefore) = (sectors, bare)
        sectors = [:]
        bare = Set(drives.map(\.id).filter { uses[$0]?.contains(where: LostDrives.isUse) != true })
        written.formIntersection(bare)
        used = used.filter { $0.value.age(at: now) < Self.memory }
        for drive in drives {
            for name in drive.blockNames {
                let fields = tree.word("/sys/class/block/\(name)/stat")?.split(separator: " ") ?? []
                guard fields.count > 6 else { continue }
                sectors[name] = [fields[2], fields[6]]
                guard let last = before[name], last != sectors[name] else { continue }
                used[drive.id] = now
                // What is written while a file system is taken off is no use that goes on.
                if last.last != fields[6], bareBefore.contains(drive.id), bare.contains(drive.id) {
                    written.insert(drive.id)
                }
            }
        }
        return Set(used.keys)
    }
}
