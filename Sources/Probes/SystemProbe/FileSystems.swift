internal import HealthModel
internal import LinuxAccess
internal import ProbeRuntime

/// File systems: which became read-only, what ext4 noted of its errors, and how much room is left.
struct FileSystems {
    let configuration: SystemConfiguration
    /// Mounts that were seen writable: "254:0 27" (device and mount, so that a new mount is a new start).
    private var seenWritable: Set<String> = []
    /// Devices of the paths in `writes`.
    private var writtenTo: Set<String> = []
    /// What each said when it was last asked, by the same key.
    private var answers: [String: Asked] = [:]

    init(_ configuration: SystemConfiguration) {
        self.configuration = configuration
    }

    private typealias Asked = Result<VolumeRead.Facts, DeviceSilence>

    /// - Parameter isEvent: a host of containers has many of those; only what is newly mounted is worth a process then.
    mutating func read(_ isolation: DeviceIsolation?, isEvent: Bool) async -> (
        measurements: [Measurement], uses: [DeviceUse], problem: String?
    ) {
        let answer = KernelFile.answer(
            "\(configuration.proc)/self/mountinfo", limit: MountTable.limit, parse: MountTable.init)
        guard let table = answer.value else {
            return ([], [], answer.sentence ?? "\(configuration.proc)/self/mountinfo is missing; mount /proc.")
        }
        let intended = (try? KernelFile.read(configuration.fileSystemTable, limit: 1 << 20)).map(FileSystemTable.init)
        var wanted = table.distinct { FileSystemKind.onDisk.contains($0.type) }
        var missing: [String] = []
        var isForSpace: Set<String> = configuration.writes.isEmpty ? Set(wanted.map(\.device)) : []
        for path in configuration.writes {
            guard let mount = table.mount(of: FileSystemKind.resolved(path, in: table)) else {
                missing.append(path)
                continue
            }
            isForSpace.insert(mount.device)
            if !wanted.contains(where: { $0.device == mount.device }) { wanted.append(mount) }
        }
        writtenTo = configuration.writes.isEmpty ? [] : isForSpace
        // What may wait for a server is asked only where the workload writes, and only by a process that can be given up. To ask
        // a trigger would mount what is behind it.
        let mayWait = isolation == nil ? [] : writtenTo
        let asked = wanted.filter {
            (FileSystemKind.canBeAsked($0, in: table) || mayWait.contains($0.device) && $0.type != "autofs")
                && ($0.type == "xfs" || isForSpace.contains($0.device) && !$0.isReadOnly)
        }
        let known = Set(asked.filter { isEvent && answers[$0.key] != nil }.map(\.point))
        let new = await Self.ask(
            VolumeRead.of(asked, in: table).filter { !$0.mayHang || !known.isSuperset(of: $0.points) }, isolation)
        answers = asked.reduce(into: [:]) { $0[$1.key] = new[$1.point] ?? answers[$1.key] }
        wanted.sort { $0.point < $1.point }
        let measurements = wanted.map { mount in
            measure(mount, answers[mount.key], intended: intended, withSpace: isForSpace.contains(mount.device))
        }
        seenWritable = seenWritable.intersection(table.mounts.map(\.key))
        for mount in wanted where !mount.isReadOnly { seenWritable.insert(mount.key) }
        let problem =
            missing.isEmpty ? nil : "No file system is mounted at or above \(missing.joined(separator: ", "))."
        let pools = PoolState.read(in: table, proc: configuration.proc, sys: configuration.sys)
        let uses = zip(wanted, measurements).compactMap { Self.use(of: $0, $1, in: table) }
        return (measurements + pools.map(\.measurement), uses + pools.compactMap(\.use), problem)
    }

    /// Everywhere it is mounted, for one that no drive is known to carry: of the others the disk sense tells.
    private static func use(of mount: Mount, _ measurement: Measurement, in table: MountTable) -> DeviceUse? {
        guard !measurement.states.isEmpty,
            mount.type == "zfs" || ["/dev/loop", "/dev/nbd", "/dev/rbd"].contains(where: mount.source.hasPrefix)
        else { return nil }
        return DeviceUse(component: measurement.component, mountedAt: table.mounts.filter { $0.device == mount.device })
    }

    /// - Returns: by mount point.
    private static func ask(_ reads: [VolumeRead], _ isolation: DeviceIsolation?) async -> [String: Asked] {
        let isolated = await isolation?.ask(all: reads.filter(\.mayHang)) ?? [:]
        var answers: [String: Asked] = [:]
        for read in reads {
            switch isolated[read.device] ?? .success(read.answer()) {
            case .success(let all): for (point, facts) in zip(read.points, all) { answers[point] = .success(facts) }
            case .failure(let silence): for point in read.points { answers[point] = .failure(silence) }
            }
        }
        return answers
    }

    /// - Parameter asked: nil for one that was not.
    private func measure(_ mount: Mount, _ asked: Asked?, intended: FileSystemTable?, withSpace: Bool) -> Measurement {
        var mount = mount
        let facts = try? asked?.get()
        if facts?.hasStopped == true {
            mount.superOptions.append("shutdown")
        }
        let name = Printable.clean(mount.point, limit: 128)
        var draft = MeasurementDraft(
            Component(kind: .fileSystem, id: name, name: name),
            identity: [
                "device": Printable.clean(mount.source, limit: 128), "type": Printable.clean(mount.type, limit: 32),
            ])
        let errors = readErrors(of: mount, into: &draft)
        if mount.isShutDown { draft.say(.fileSystemError) }
        if let cause = cause(of: mount, intended: intended, errors: errors) {
            draft.say(.remountedReadOnly)
            draft.measurement.notes.append(cause)
        } else if let wish = wish(for: mount, intended: intended) {
            draft.say(.madeReadOnly)
            draft.measurement.notes.append(wish)
        } else if mount.isReadOnly {
            draft.say(.readOnly)
        }
        if case .failure(let silence) = asked {
            draft.fail(.silent, silence.sentence)
        } else if withSpace && !mount.isReadOnly {
            // What nobody can write to is full by design, as an image is.
            addSpace(of: mount, facts, to: &draft)
        }
        return draft.measurement
    }

    /// The error by which a file system became read-only; nil if it is writable, or meant to be as it is, or if somebody made it
    /// so. The mount's own flag tells nothing: in the sandbox of this service every mount is read-only.
    private func cause(of mount: Mount, intended: FileSystemTable?, errors: UInt64?) -> String? {
        guard mount.isReadOnly else { return nil }
        if mount.isShutDown { return "the file system stopped itself after an error" }
        // Made writable for a moment, as hooks of apt do for a /usr that is read-only.
        guard intended?.isReadOnly[mount.point] != true else { return nil }
        // XFS stops altogether, and ZFS suspends its pool: read-only they become by a person's hand.
        guard mount.type != "xfs", mount.type != "zfs" else { return nil }
        let wasMeant =
            seenWritable.contains(mount.key) || intended?.isReadOnly[mount.point] == false || hasErredSinceStart(mount)
        // An old disk that is mounted to look at it has its old errors.
        return wasMeant && errors ?? btrfsErrors(of: mount) > 0 ? "it noted errors, and is read-only" : nil
    }

    /// The sum of its members' counters; 0 for another type.
    private func btrfsErrors(of mount: Mount) -> UInt64 {
        guard mount.type == "btrfs", let device: String = deviceName(of: mount) else { return 0 }
        func paths(in folder: String) -> [String] {
            ((try? KernelFile.names(in: folder)) ?? []).map { "\(folder)/\($0)" }
        }
        let volume: String? = paths(in: "\(configuration.sys)/fs/btrfs").first { volume in
            paths(in: volume + "/devices").contains {
                $0.hasSuffix("/" + device) || KernelFile.line($0 + "/dm/name") == device
            }
        }
        return (volume.map { paths(in: $0 + "/devinfo") } ?? []).compactMap {
            try? KernelFile.read($0 + "/error_stats")
        }
        .flatMap { String(decoding: $0, as: UTF8.self).split(whereSeparator: \.isWhitespace) }
        .compactMap { UInt32($0) }.reduce(0) { $0 + UInt64($1) }
    }

    /// Who wants a file system to be written that somebody mounted read-only; nil if nobody is known to.
    private func wish(for mount: Mount, intended: FileSystemTable?) -> String? {
        guard mount.isReadOnly, intended?.isReadOnly[mount.point] != true else { return nil }
        if seenWritable.contains(mount.key) { return "it was writable, and was remounted read-only" }
        if intended?.isReadOnly[mount.point] == false { return "\(configuration.fileSystemTable) wants it writable" }
        return writtenTo.contains(mount.device) ? "the workload writes there" : nil
    }

    /// ext4 keeps count in its superblock until it is repaired (Documentation/ABI/testing/sysfs-fs-ext4).
    private func readErrors(of mount: Mount, into draft: inout MeasurementDraft) -> UInt64? {
        guard mount.type.hasPrefix("ext"), let device = deviceName(of: mount) else { return nil }
        let directory = "\(configuration.sys)/fs/ext4/\(device)"
        let answer = KernelFile.count("\(directory)/errors_count")
        guard let count = draft.take(answer) else { return nil }
        draft.add(.fileSystemErrors, .value(count))
        guard count > 0 else { return count }
        draft.say(.fileSystemError)
        if let time = KernelFile.count("\(directory)/last_error_time").value, time > 0 {
            draft.measurement.notes.append("last error \(time) s after 1970; unmount it and run e2fsck")
        }
        return count
    }

    /// Also where this service was started after the error.
    private func hasErredSinceStart(_ mount: Mount) -> Bool {
        guard let device = deviceName(of: mount),
            let erred = KernelFile.count("\(configuration.sys)/fs/ext4/\(device)/last_error_time").value,
            let uptime = KernelFile.line("\(configuration.proc)/uptime")?.split(separator: " ").first.flatMap({
                Double($0)
            })
        else { return false }
        return Double(erred) >= WallClock.now() - uptime
    }

    private func deviceName(of mount: Mount) -> String? {
        let link = KernelFile.linkTarget("\(configuration.sys)/dev/block/\(mount.device)")
        let name = (link ?? mount.source).split(separator: "/").last.map(String.init)
        return name == ".." || name == "." ? nil : name
    }

    private func addSpace(of mount: Mount, _ facts: VolumeRead.Facts?, to draft: inout MeasurementDraft) {
        guard let facts else {
            draft.measurement.notes.append("not asked for its space, because the answer may never come (\(mount.type))")
            return
        }
        if let space = facts.space {
            guard space.total > 0 else {
                draft.fail(.garbled, "\(mount.point) reports a size of zero.")
                return
            }
            draft.add(.spaceFree, .value(space.free / space.total * 100), .percent)
            draft.add(.spaceFreeBytes, .value(space.free), .bytes)
            // btrfs and zfs make inodes as they need them, and give 0.
            if space.inodes > 0 { draft.add(.inodesFree, .value(space.freeInodes / space.inodes * 100), .percent) }
        } else if let error = facts.failure {
            if error.name == "EIO" || error.name == "EUCLEAN" { draft.say(.fileSystemError) }
            draft.fail(error.isPermissionDenied ? .refused : .silent, "\(error)")
        }
    }
}

extension Mount {
    fileprivate var key: String { "\(device) \(id)" }
}

extension KernelAnswer {
    /// The sentence of what went wrong; nil where nothing did, or there is nothing.
    var sentence: String? {
        switch self {
        case .value, .absent: nil
        case .refused(let sentence), .failed(let sentence), .garbled(let sentence): sentence
        }
    }
}
