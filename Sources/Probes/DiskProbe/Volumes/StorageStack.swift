internal import HealthModel
internal import LinuxAccess
internal import ProbeRuntime
internal import ReportFormats

/// Reads volumes, multipath and Fibre Channel. Each tool runs only where it has something to report, and no pass waits for it.
struct StorageStack: Sendable {
    struct Snapshot {
        var volumes: [Volume]
        var ports: [Measurement]
        var isCutOffFromSAN: Bool
        /// Device numbers.
        var failedPaths: Set<String>
        /// Kernel names of LVM RAID images.
        var images: Set<String>
        /// False if nothing will ever show which pool a drive belongs to.
        var canReadPools: Bool

        var isAwaitingPools: Bool { volumes.contains { $0.manager == .zfs && $0.groups.isEmpty } }

        /// The SCSI layer may still call a path "running" that multipath has given up.
        func markingFailedPaths(of drive: FoundDrive, _ tree: KernelTree) -> FoundDrive {
            var result: FoundDrive = drive
            for (index, path) in drive.paths.enumerated() where !failedPaths.isEmpty && path.isUsable {
                if failedPaths.contains(tree.word("/sys/class/block/\(path.name)/dev") ?? "") {
                    result.paths[index].state = DrivePath.failed
                }
            }
            return result
        }
    }

    /// The device name of the event that a changed answer raises.
    static let event: String = "volumes"

    /// Runs the first argument with the others. It is looked up each time, because it may be installed later.
    static let systemTools: any IsolatedReader = OwnProgramReader { command, deadline, ended in
        let name: String = command.first ?? ""
        guard
            let path: String = ["/usr/sbin", "/sbin", "/usr/bin", "/usr/local/sbin"].map({ "\($0)/\(name)" }).first(
                where: { FileName.exists($0) })
        else { return (.notStarted("\(name) is not installed."), "") }
        return await ChildProcess.runWithComplaint(
            path, Array(command.dropFirst()), deadline: deadline, whenStuckEnds: ended)
    }

    private let tree: KernelTree
    private let deadline: Duration
    private let tools: any IsolatedReader
    private let isolation: DeviceIsolation
    private let pools: BackgroundRead<[ZpoolLayout]>
    private let mapper: BackgroundRead<MapperStatus>
    private let btrfsNames: BackgroundRead<[String: String]>
    private let ports: BackgroundRead<[FibreChannel.Port]>
    private var btrfs: BtrfsVolumes
    private var namedMembers: Set<String> = []
    private var lastCopies: LastCopyErrors = LastCopyErrors()
    private var fibreChannel: FibreChannel = FibreChannel()

    init(
        _ configuration: DiskConfiguration, reader: any IsolatedReader, tools: any IsolatedReader,
        changed: @escaping @Sendable () -> Void
    ) {
        (tree, deadline, self.tools) = (configuration.tree, configuration.deadline, tools)
        btrfs = BtrfsVolumes(baseline: WriteErrorBaseline(directory: configuration.stateDirectory))
        isolation = DeviceIsolation(reader: reader, deadline: deadline)
        (pools, mapper) = (BackgroundRead(changed: changed), BackgroundRead(changed: changed))
        (btrfsNames, ports) = (BackgroundRead(changed: changed), BackgroundRead(changed: changed))
    }

    /// - Parameter refreshing: whether the tools are run again for a later snapshot.
    mutating func snapshot(refreshing: Bool, at now: MonotonicInstant) -> Snapshot {
        let mapped: MappedVolumes = MappedVolumes(tree)
        let fileSystems: [Volume] = btrfs.volumes(in: tree, names: btrfsNames.latest.value ?? [:])
        if refreshing { refresh(mapped, fileSystems) }
        let links: [Measurement] = fibreChannel.measurements(ports.latest)
        var volumes: [Volume] = ZFSPools.volumes(pools.latest, in: tree) + mapped.volumes(mapper.latest) + fileSystems
        lastCopies.count(in: &volumes, at: now)
        return Snapshot(
            volumes: volumes,
            ports: links,
            isCutOffFromSAN: fibreChannel.isCutOff, failedPaths: mapper.latest.value?.failedPaths ?? [],
            images: Set(mapped.images.keys),
            canReadPools: pools.latest.condition != .refused)
    }

    func finish() async {
        await pools.finish()
        await mapper.finish()
        await btrfsNames.finish()
        await ports.finish()
    }

    private mutating func refresh(_ mapped: MappedVolumes, _ fileSystems: [Volume]) {
        if ZFSPools.imported(in: tree).isEmpty {
            pools.forget()
        } else {
            pools.run(ZFSPools.command, by: tools, deadline: deadline) { ZpoolLayout.all(in: $0) }
        }
        if mapped.needsStatus {
            mapper.run(MappedVolumes.command, by: tools, deadline: deadline) { MapperStatus($0) }
        } else {
            mapper.forget()
        }
        if tree.names(FibreChannel.directory).isEmpty {
            ports.forget()
        } else {
            ports.read(FibreChannel.PortRead(root: tree.root), by: isolation)
        }
        // Ahead of a fault too, so that its first report names the drive.
        let members: Set<String> = Set(fileSystems.flatMap(\.groups).flatMap(\.devices.keys) + btrfs.layers.keys)
        defer { namedMembers = members }
        guard !btrfs.layers.isEmpty else { return btrfsNames.forget() }
        guard members != namedMembers || fileSystems.contains(where: { $0.errors ?? 0 > 0 }) else { return }
        let layers: BlockLayers = BlockLayers(tree: tree, volumes: fileSystems)
        let points: [String: [String]] = btrfs.layers.mapValues {
            layers.carried(by: [$0]).filter { $0.kind == .mount }.prefix(4).map(\.name)
        }
        btrfsNames.read(BtrfsVolumes.NameRead(members: points), by: isolation)
    }
}
