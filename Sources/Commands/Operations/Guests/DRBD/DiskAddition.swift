internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Plans one node's run of `protect vm --add-disk`. The guest gets the disk only when both copies are in sync and the cluster
/// keeps it beside them, so it stays protected throughout.
struct DiskAddition {
    let request: GuestRequest
    let record: GuestRecord
    let survey: GuestSurvey
    let cib: CIBReading
    let local: String
    let cluster: ClusterAccess
    let corosync: CorosyncSection?

    private var name: String { record.name }

    // Swift 6.3's optimiser can crash when it splits this coroutine.
    @_optimize(none)
    func plan(for path: String) async throws -> GuestPlan {
        guard record.nodes.count == 2, record.nodes.contains(local) else {
            throw OperationsError(
                "--add-disk replicates between two nodes, and \(name) may run on \(record.nodes.listed).")
        }
        let earlier: [GuestRecord.Replicated] = (record.addedDisks ?? []).filter { $0.prepared == nil }
        let replica: DRBDReplica = DRBDReplica(name: "\(name)_disk\(earlier.count + 2)", guest: name)
        let devices: [BackingDevice] = try await replica.devices([path])
        var plan: GuestPlan = GuestPlan()
        if let own: String = try replicatedDevice(on: devices[0]) {
            plan.notes = ["\(path) already holds \(own), a disk of \(name); see virsh domblklist \(name)."]
            return plan
        }
        var disk: GuestRecord.Replicated
        if let begun: GuestRecord.Replicated = record.addedDisks?.first(where: {
            $0.prepared != nil && $0.prepared != [local]
        }) {
            disk = begun
        } else {
            disk = try await reserve(replica, on: devices[0])
        }
        disk.prepared = ((disk.prepared ?? []) + [local]).removingDuplicates
        try await replica.addCreation(of: disk.layout, on: devices, node: local, to: &plan)
        var next: GuestRecord = record
        next.addedDisks = earlier + [disk]
        if next != record {
            plan.add(["cluster: record a new disk of \(disk.layout.volumes[0].bytes >> 20) MiB for \(name)"]) {
                [next] in
                try await next.store(in: cluster)
            }
        }
        let missing: [String] = record.nodes.filter { disk.prepared?.contains($0) != true }
        guard missing.isEmpty, survey.host == local else {
            plan.next =
                "run \(request.command) --add-disk DEVICE on \(missing.first ?? survey.host ?? ""), with that node's device."
            return plan
        }
        try await addAttachment(of: disk, replica, record: next, to: &plan)
        return plan
    }

    private func replicatedDevice(on backing: BackingDevice) throws -> String? {
        try record.replicated.flatMap { disk in
            try disk.layout.volumes.filter { try DRBDReplica(name: disk.name).names(backing, for: $0) }
        }.first?.device
    }

    /// The first node's device sets the size.
    private func reserve(_ replica: DRBDReplica, on device: BackingDevice) async throws -> GuestRecord.Replicated {
        let bytes: Int = DRBDLayout.Volume.capacity(of: try await replica.size(of: device.path))
        guard bytes > 0 else { throw OperationsError("\(device.path) is too small. Give a device of at least 3 MiB.") }
        if let own = record.addedDisks?.first(where: { $0.prepared == [local] }), own.layout.volumes[0].bytes <= bytes {
            return own
        }
        guard !FileName.exists(replica.file) else {
            throw OperationsError("\(replica.file) is left from an earlier disk. Remove that DRBD resource first.")
        }
        var addresses: [String: String]? = request.addresses.isEmpty ? record.layouts.first?.addresses : nil
        if addresses == nil {
            addresses = try await DRBDLayout.addresses(
                of: record.nodes, given: request.addresses, corosync: corosync, run: replica.run)
        }
        let (existing, planned): (DRBDConfiguration, [DRBDLayout]) = (
            try await replica.configuration(), GuestRecord.all(in: cib).flatMap(\.layouts)
        )
        let layout: DRBDLayout = DRBDLayout(
            sizes: [bytes], addresses: addresses ?? [:], usedPorts: existing.ports + planned.map(\.port),
            usedMinors: existing.minors + planned.flatMap(\.volumes).map(\.minor))
        return GuestRecord.Replicated(name: replica.name, layout: layout, prepared: [])
    }

    private func addAttachment(
        of disk: GuestRecord.Replicated, _ replica: DRBDReplica, record: GuestRecord, to plan: inout GuestPlan
    )
        async throws
    {
        let primitive: String = record.primitive(of: disk)
        let provider: GuestStorage.Provider = GuestStorage.Provider(
            id: "\(primitive)-clone", isPromoted: true, isExclusive: false)
        let device: String = disk.layout.volumes[0].device
        if !cib.primitives.contains(where: { $0.id == primitive }) {
            plan.add(["\(provider.id): add, primary on both nodes"]) {
                for words in [["adjust"], ["primary", "--force"], ["down"]] {
                    // udev opens a device that has just become readable.
                    _ = await replica.run.result(["udevadm", "settle"], nil)
                    try await replica.run.succeed(["drbdadm"] + words + [disk.name])
                }
                let current: CIBReading = try await cluster.read()
                try await cluster.change(
                    from: current, to: GuestResources(record: record, cib: current).adding(primitive, for: disk.name))
            }
        }
        guard try await isUsable(primitive, replica) else {
            plan.add(["\(name): attach \(device), once both copies are in sync"]) {}
            plan.wait = {
                Console().say("Waiting for the first synchronisation; see drbdadm status \(replica.name) ...")
                while try await !isUsable(primitive, replica) { try await Task.sleep(for: .seconds(5)) }
            }
            return
        }
        var done: GuestRecord = record
        done.storage.providers = (record.storage.providers + [provider]).removingDuplicates
        plan.add(["\(record.resource): run only with and after \(provider.id)"]) { [done] in
            let current: CIBReading = try await cluster.read()
            let draft: XMLTree = try GuestResources(record: done, cib: current).following([provider])
            try await ChangeProof(from: current, to: CIBReading(draft), runner: cluster.runner).requireNoDisruption()
            try await cluster.change(from: current, to: draft)
        }
        done.addedDisks = done.addedDisks?.map { GuestRecord.Replicated(name: $0.name, layout: $0.layout) }
        plan.add(["\(name): attach \(device)"]) { [done] in
            // Whatever follows, the disk is one of the guest's.
            try await done.store(in: cluster)
            try await attach(device)
        }
        plan.changesGuest = true
    }

    private func isUsable(_ primitive: String, _ replica: DRBDReplica) async throws -> Bool {
        let instances: [ResourceView] = try await cluster.resources().filter { $0.id == primitive }
        if instances.count(where: { $0.role == "Promoted" }) == 2, await replica.isInSync() { return true }
        guard !instances.contains(where: \.failed) else {
            throw OperationsError("\(primitive) has failed; see crm_mon -1rf. Correct that, and run the command again.")
        }
        return false
    }

    private func attach(_ device: String) async throws {
        var used: [String] = Array(
            DomainDevices(try await Hypervisor().definition(of: name, isLive: true)).elements.keys)
        used += DomainDevices(try DomainText(GuestFiles.text(GuestFiles(name: name).definition) ?? "")).elements.keys
        let target: String =
            "bcdefghijklmnopqrstuvwxyz".map { "vd\($0)" }.first { !used.contains("disk \($0)") } ?? "vdaa"
        let words: [String] = [
            "attach-disk", name, device, target, "--driver", "qemu", "--subdriver", "raw", "--cache", "none",
            "--targetbus", "virtio",
        ]
        let result: CommandResult = await Hypervisor().result(words)
        guard result.succeeded else {
            throw OperationsError(
                "\(device) is ready, but the running guest did not take it (\(result.complaint)). Add it with virsh edit \(name), with cache='none', and run \(request.command)."
            )
        }
        Console().say("\(name) has the new disk as \(target).")
    }
}
