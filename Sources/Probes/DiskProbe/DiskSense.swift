internal import DeviceEvents
internal import HealthModel
internal import LinuxAccess
package import ProbeRuntime

/// The disk sense: every drive with its health pages, every array and volume, and what each of them carries.
package actor DiskSense: Sense {
    package nonisolated let name = "disk"
    package nonisolated let source = "/sys/block"

    /// What it hands to processes of their own, besides drives.
    package static let reads: [any DeviceRead.Type] = [BtrfsVolumes.NameRead.self, FibreChannel.PortRead.self]

    /// The reads that one pass began.
    private struct Round {
        var wanted: Int
        /// Kernel names of what had an event since: its result may be from before that.
        var overtaken: Set<String> = []
        /// nil while they are under way.
        var results: [(FoundDrive, Measurement)]?
    }

    private let configuration: DiskConfiguration
    private let reading: DriveReading
    private let replicas: ReplicatedDevices
    private let replicationEvents: ReplicationEvents?
    private let clock: @Sendable () -> MonotonicInstant
    private let devices: @Sendable () -> [DeviceRecord]
    /// Whether events say when `devices` has to be asked again.
    private let hearsEvents: Bool
    private var listed: (records: [DeviceRecord], at: MonotonicInstant)?
    private var schedule: DriveSchedule
    private var lost: LostDrives
    private var controllers: ControllerDrives
    private var activity = DriveActivity()
    private var latency: DriveLatency = DriveLatency()
    private nonisolated let requests: RequestSampler
    private var stack: StorageStack
    private var storageUses: StorageUses
    private let volumeChanges: AsyncStream<Void>
    /// When every drive was last to be read in one pass.
    private var wholePassAt: MonotonicInstant?
    /// What the last pass said of faulty members and paths, by component id.
    private var toldFaulty: [String: [String]] = [:]
    /// Reads of drives go on when their pass is hurried; a later pass reports them.
    private var round: Round?
    private var waiting: CheckedContinuation<Void, Never>?
    /// How long the report of an event waits for the drives that it concerns; nil: until they have answered.
    private let eventPatience: Duration?
    private var isHurried = false
    /// A sweep was called for while a round was under way.
    private var owesSweep = false
    /// sysfs is read where a thread may wait.
    private let executor = QueueExecutor(label: "forewarn.disk")

    package nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

    /// - Parameters:
    ///   - reader: starts this program as `disk --read-device NODE`.
    ///   - smartctl: runs smartctl; nil where it is not installed (`SmartctlReader.installed()`).
    ///   - drbdsetup: likewise (`DRBDReader.installed()`), and `replicationEvents` (`ReplicationEvents.installed()`).
    package init(
        configuration: DiskConfiguration = DiskConfiguration(), reader: any IsolatedReader,
        smartctl: (any IsolatedReader)? = nil, drbdsetup: (any IsolatedReader)? = nil,
        replicationEvents: ReplicationEvents? = nil
    ) {
        self.init(
            configuration: configuration, reader: reader, smartctl: smartctl, drbdsetup: drbdsetup,
            replicationEvents: replicationEvents,
            eventPatience: .milliseconds(5), hearsEvents: DeviceMonitor.problem() == nil,
            clock: { MonotonicClock.now() },
            devices: { DeviceMonitor.devices(subsystems: DiskWake.subsystems) })
    }

    init(
        configuration: DiskConfiguration, reader: any IsolatedReader, smartctl: (any IsolatedReader)?,
        drbdsetup: (any IsolatedReader)? = nil, replicationEvents: ReplicationEvents? = nil,
        tools: any IsolatedReader = StorageStack.systemTools, eventPatience: Duration? = nil, hearsEvents: Bool = false,
        clock: @escaping @Sendable () -> MonotonicInstant,
        devices: @escaping @Sendable () -> [DeviceRecord]
    ) {
        self.configuration = configuration
        reading = DriveReading(reader: reader, smartctl: smartctl)
        replicas = ReplicatedDevices(drbdsetup: drbdsetup)
        self.replicationEvents = replicationEvents
        self.eventPatience = eventPatience
        self.clock = clock
        (self.devices, self.hearsEvents) = (devices, hearsEvents)
        let (changes, continuation) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        volumeChanges = changes
        stack = StorageStack(configuration, reader: reader, tools: tools) { continuation.yield() }
        storageUses = StorageUses(configuration)
        requests = RequestSampler(configuration.tree)
        schedule = DriveSchedule(slow: configuration.slowInterval, fast: configuration.fastInterval)
        lost = LostDrives(expected: configuration.alsoDrives)
        controllers = ControllerDrives(configured: configuration.controllerDrives, smartctl: smartctl)
    }

    package nonisolated func wakes() -> AsyncStream<SenseWake> {
        let devices = DiskWake.stream(alsoDrives: configuration.alsoDrives)
        return DiskWake.merged(devices, replicationEvents, volumes: volumeChanges, requests: requests)
    }

    /// A drive that was pulled, an array or a replica that changed, are not to wait for a drive that hangs.
    package func hurry() async {
        isHurried = true
        waiting.take()?.resume()
    }

    package func read(_ request: SenseRequest) async -> SenseResult {
        // A sweep may have an event in it.
        var patience = isHurried ? eventPatience : nil
        // What is due may have its turn before an event that waits.
        if request != .due { isHurried = false }
        defer { if request == .due { isHurried = false } }
        var storage: StorageStack.Snapshot = stack.snapshot(
            refreshing: request != .devices([StorageStack.event]), at: clock())
        if configuration.waitsForVolumes {
            await stack.finish()
            storage = stack.snapshot(refreshing: false, at: clock())
        }
        let records: [DeviceRecord] = records(for: request)
        let found = DriveDiscovery(tree: configuration.tree, records: records, alsoDrives: configuration.alsoDrives)
            .drives().map { storage.markingFailedPaths(of: $0, configuration.tree) }
        let layers = self.layers(records, found, storage.volumes)
        var drives = found.filter { !$0.isNamed(in: configuration.ignored) }
        if request == .sweep || controllers.needsScan(at: clock(), interval: configuration.slowInterval) {
            let scan = await controllers.scan(configuration.tree, deadline: configuration.deadline)
            controllers.took(scan, at: clock())
        }
        drives += controllers.drives().filter { !$0.isNamed(in: configuration.ignored) }
        let uses = Dictionary(
            drives.map { ($0.id, layers.carried(by: $0.blockNames)) }, uniquingKeysWith: { first, _ in first })
        let change = lost.look(drives, layers: layers, usesByID: uses)
        drives.removeAll(where: change.contains)
        let faulty = faultyMembers(of: drives, in: layers)
        let troubles: [String: [String]] = drives.reduce(into: faulty) { troubles, drive in
            for path in drive.paths where drive.paths.count > 1 && !path.isUsable || path.isGivenUp {
                troubles[drive.id, default: []].append(path.name)
            }
        }
        requests.follow(drives)
        latency.sample(drives, uses: uses, tree: configuration.tree, at: clock())
        let inUse = activity.inUse(drives, uses: uses, tree: configuration.tree, at: clock())
        schedule.areAwake(inUse, spacing: configuration.eventInterval)
        owesSweep = owesSweep || request == .sweep || change.needsSweep
        let wanted = wanted(drives, request, faulty: troubles, needsSweep: owesSweep)
        if case .devices(let names) = request {
            patience = eventPatience
            round?.overtaken.formUnion(names)
        }
        let begins = round == nil
        if begins {
            (owesSweep, toldFaulty) = (false, troubles)
            if wanted.count == drives.count { wholePassAt = clock() }
            begin(wanted, inUse: inUse, isSweep: request == .sweep)
        }
        let ended = await endedRound(waits: begins || request == .due, atMost: patience)
        // What a drive said before it was pulled must not bring it back.
        let present = Set(drives.map(\.id))
        let measured = (ended?.results ?? []).filter { present.contains($0.0.id) }.map { drive, measurement in
            (drive, DiskSense.completed(measurement, faulty: faulty[drive.id] ?? [], latency: latency.ratios[drive.id]))
        }
        for (_, measurement) in measured { schedule.wasRead(measurement.component.id, measurement, at: clock()) }
        for (drive, _) in measured where ended?.overtaken.isDisjoint(with: drive.kernelNames) == false {
            schedule.hadEvent(drive.id, spacing: configuration.eventInterval)
        }
        schedule.keep(only: present)
        controllers.remember(measured)

        // Of a drive behind a controller the serial number is known only now.
        let kept = measured.map { DriveCoverage.marked($1, of: $0, volumes: controllers.volumeNames) }
            .filter { !configuration.ignored.contains($0.identity["serial"] ?? "") }
        var readings = (kept + change.removed).map { Reading.measurement($0) }
        readings += layers.arrays.map { .measurement($0.measurement) }
        readings += (storage.volumes.map(\.measurement) + storage.ports)
            .filter { configuration.ignored.isDisjoint(with: [$0.component.id, $0.component.name]) }.map {
                .measurement($0)
            }
        readings += controllers.measurements(
            tools: configuration.raidTools, hasRedfishProbe: configuration.hasRedfishProbe
        ).filter {
            !configuration.ignored.contains($0.component.id)
        }.map {
            .measurement($0)
        }
        readings += await replicas.read(configuration.tree, deadline: configuration.suspectDeadline).map {
            .measurement($0)
        }
        let pools = Set(records.filter { $0.properties["ID_FS_TYPE"] == "zfs_member" }.map(\.name))
        readings += storageUses.all(
            drives.map { ($0, uses[$0.id] ?? []) }, lost: change.uses, written: activity.written, poolMembers: pools,
            requests: requests.times, layers, storage
        ).map { .use($0) }
        return SenseResult(
            outcome: DiskSense.outcome(wanted: ended?.wanted ?? 0, reached: ended?.results?.count ?? 0),
            readings: readings,
            sweep: measured.count == drives.count, next: begins && ended != nil ? next() : .seconds(1),
            nextWithin: configuration.slowInterval + configuration.deadline + configuration.useInterval)
    }

    private func records(for request: SenseRequest) -> [DeviceRecord] {
        if hearsEvents, request == .due, let listed, listed.at.age(at: clock()) < configuration.slowInterval {
            return listed.records
        }
        let records: [DeviceRecord] = devices()
        listed = (records, clock())
        return records
    }

    private func begin(_ drives: [FoundDrive], inUse: Set<String>, isSweep: Bool) {
        round = Round(wanted: drives.count, results: drives.isEmpty ? [] : nil)
        guard !drives.isEmpty else { return }
        // Unstructured: it outlasts a pass that is hurried. Each read has its deadline.
        Task {
            let results = await read(drives, inUse: inUse, isSweep: isSweep)
            round?.results = results
            waiting.take()?.resume()
        }
    }

    /// nil while it is still under way.
    private func endedRound(waits: Bool, atMost patience: Duration?) async -> Round? {
        var timer: Task<Void, any Error>?
        // Asked in there: a task that prefers another executor lets other jobs of this actor run before it comes to the closure.
        await withCheckedContinuation { continuation in
            guard waits, !isHurried, round?.results == nil else { return continuation.resume() }
            waiting = continuation
            guard let patience else { return }
            timer = Task {
                try await Task.sleep(for: patience)
                if !Task.isCancelled { waiting.take()?.resume() }
            }
        }
        timer?.cancel()
        return round?.results == nil ? nil : round.take()
    }

    private func layers(_ records: [DeviceRecord], _ found: [FoundDrive], _ volumes: [Volume]) -> BlockLayers {
        let arrayIDs = records.reduce(into: [String: String]()) { ids, record in
            if let uuid = record.properties["MD_UUID"] { ids[record.name] = Printable.clean(uuid) }
        }
        let usable = Set(found.flatMap(\.paths).filter(\.isUsable).map(\.name))
        return BlockLayers(
            tree: configuration.tree, arrayIDs: arrayIDs, replication: configuration.replication, volumes: volumes,
            isUsablePath: { usable.contains($0) })
    }

    /// Sentences on members that MD has thrown out, by the drive that they are on.
    private func faultyMembers(of drives: [FoundDrive], in layers: BlockLayers) -> [String: [String]] {
        let faulty = layers.arrays.flatMap { array in
            array.members.filter { $0.states.contains("faulty") }.map { (array.name, $0.name) }
        }
        guard !faulty.isEmpty else { return [:] }
        return drives.reduce(into: [:]) { result, drive in
            let above = layers.names(above: drive.blockNames)
            let own = faulty.filter { above.contains($0.1) }
            if !own.isEmpty { result[drive.id] = own.map { "\($0.0) does not use \($0.1) any more: it is faulty." } }
        }
    }

    private static func completed(_ measurement: Measurement, faulty: [String], latency: Double?) -> Measurement {
        var measurement = measurement
        if let latency, measurement.condition == .answered {
            measurement.quantities.append(Quantity(.latencyRatio, latency, .none))
        }
        guard !faulty.isEmpty else { return measurement }
        measurement.states = Set(measurement.states + [.memberFailed]).sorted()
        measurement.notes += faulty
        return measurement
    }

    /// The drives whose turn it is, and those that an array has just thrown out or taken back.
    private func wanted(
        _ drives: [FoundDrive], _ request: SenseRequest, faulty: [String: [String]], needsSweep: Bool
    ) -> [FoundDrive] {
        if needsSweep { return drives }
        let now = clock()
        let changed = Set(drives.map(\.id).filter { faulty[$0] != toldFaulty[$0] })
        switch request {
        case .sweep: return drives
        case .due:
            let due = Set(schedule.due(drives.map(\.id), at: now))
            // Drives that are read out of step would never be read together again, and only who has gone over all of them knows
            // that none is missing.
            if !due.isEmpty, let last = wholePassAt, last.age(at: now) >= configuration.slowInterval { return drives }
            return drives.filter { due.contains($0.id) || changed.contains($0.id) }
        case .devices(let names):
            // One that was read just now is read again, but later; and so is one that this pass does not come to.
            for drive in drives where !drive.kernelNames.isDisjoint(with: names) {
                schedule.hadEvent(drive.id, spacing: configuration.eventInterval)
            }
            return drives.filter { drive in
                if changed.contains(drive.id) { return true }
                guard !drive.kernelNames.isDisjoint(with: names) else { return schedule.age(drive.id, at: now) == nil }
                return schedule.age(drive.id, at: now).map { $0 >= configuration.eventInterval } ?? true
            }
        }
    }

    /// A few at a time, each in a process of its own, in the order of the drives. One whose turn does not come within three
    /// deadlines is left out: whoever runs this sense gives the whole pass a little more than that.
    private func read(
        _ drives: [FoundDrive], inUse: Set<String>, isSweep: Bool
    ) async -> [(FoundDrive, Measurement)] {
        let last = clock().advanced(by: configuration.deadline * 3)
        let reading = self.reading
        return await withTaskGroup(of: (Int, Measurement).self) { group in
            var results: [(Int, Measurement)] = []
            for (index, drive) in drives.enumerated() {
                if index >= configuration.readers, let done = await group.next() { results.append(done) }
                guard clock() <= last else { break }
                let isShort = !isSweep && schedule.isSuspect(drive.id)
                let deadline = isShort ? configuration.suspectDeadline : configuration.deadline
                let isInUse = inUse.contains(drive.id)
                group.addTask {
                    let measurement = await reading.measurement(
                        of: drive, isInUse: isInUse, deadline: deadline)
                    return (index, measurement)
                }
            }
            for await done in group { results.append(done) }
            return results.sorted { $0.0 < $1.0 }.map { (drives[$0.0], $0.1) }
        }
    }

    /// Says how many drives were not reached.
    private static func outcome(wanted: Int, reached: Int) -> ProbeOutcome {
        guard reached < wanted else { return .complete }
        return ProbeOutcome(
            status: .partial, code: "timeout",
            message: "\(wanted - reached) of \(wanted) drives were not reached, because others do not answer.")
    }

    private func next() -> Duration {
        min(configuration.useInterval, max(.seconds(1), schedule.next(at: clock()) ?? configuration.useInterval))
    }
}
