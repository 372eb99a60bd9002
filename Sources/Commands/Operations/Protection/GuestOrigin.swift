internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// The first run, on the node that has the guest: it examines the guest and its disks, and decides for all nodes.
struct GuestOrigin {
    let request: GuestRequest
    let cib: CIBReading
    let domain: Hypervisor.Domain
    let definition: DomainText

    private var name: String { request.name }

    /// - Returns: whether the plan changes the domain's definition.
    func prepare(_ record: inout GuestRecord, plan: inout GuestPlan) async throws -> Bool {
        record.hadAutostart = domain.fields["Autostart"] == "enable"
        let disks: [DomainText.Disk] = try await disks()
        var imports: Bool = false
        record.storage = GuestStorage()
        if request.devices.isEmpty, record.drbd == nil {
            for disk in disks {
                guard let path = disk.path, try await record.storage.add(path, cib: cib, run: ProgramRunner()) else {
                    throw OperationsError(
                        "The disk \(disk.target) (\(disk.path ?? "no path")) is local to this node. Move it to shared storage, or shut the guest down and replicate it: \(request.command) --drbd DEVICE"
                    )
                }
            }
        } else {
            imports = try await replicate(disks, &record, plan: &plan)
        }
        try await requireMovable(migrates: record.storage.allowsMigration)
        if let provider = record.storage.providers.first(where: \.isExclusive) {
            plan.notes.append("Only one node at a time can use \(provider.id), so a move restarts the guest.")
        }
        if let variables: String = definition.xml.element(at: ["os", "nvram"])?.text,
            variables.hasPrefix("/var/lib/libvirt/")
        {
            plan.notes.append(
                "The UEFI variables are local. Copy \(variables) to the other nodes, or the guest may not find its boot loader there after a crash."
            )
        }
        if !definition.emulatedTPMs.isEmpty {
            plan.notes.append(
                "The TPM state in /var/lib/libvirt/swtpm is local. Copy it to the other nodes, or the guest gets an empty TPM there after a crash."
            )
        }
        return imports
    }

    /// Without network disks, which every node can reach.
    private func disks() async throws -> [DomainText.Disk] {
        var disks: [DomainText.Disk] = definition.writableDisks.filter { !$0.isNetwork }
        for index in disks.indices {
            guard let volume: [String] = disks[index].volume else { continue }
            let path: String = try await Hypervisor().virsh(["vol-path"] + volume).filter { $0 != "\n" }
            disks[index].path = path
        }
        return disks.filter { $0.path?.hasPrefix("/") != false }
    }

    private func requireMovable(migrates: Bool) async throws {
        let current: DomainText =
            domain.isRunning ? try await Hypervisor().definition(of: name, isLive: true) : definition
        guard current.writableDisks == definition.writableDisks else {
            throw OperationsError(
                "\(name) runs with other disks than it would start with. Compare virsh domblklist \(name) with and without --inactive, and correct that."
            )
        }
        guard domain.fields["Managed save"] != "yes" else {
            throw OperationsError(
                "\(name) is suspended to a file, which the cluster would ignore. Start it, or start it and shut it down."
            )
        }
        guard (definition.emulatedTPMs + current.emulatedTPMs).allSatisfy({ $0["persistent_state"] == "yes" }) else {
            throw OperationsError(
                "libvirt would delete the TPM state of \(name) whenever the cluster stops it. Add persistent_state='yes' to the TPM's backend (virsh edit), and restart the guest."
            )
        }
        guard try await Hypervisor().virsh(["snapshot-list", name, "--name"]).allSatisfy(\.isWhitespace) else {
            throw OperationsError(
                "\(name) has a snapshot, which prevents migration. Delete it first; see virsh snapshot-list \(name).")
        }
        guard
            current.xml.descendants("hostdev").allSatisfy({
                $0.child("source")?["startupPolicy"] == "optional" || $0.child("teaming") != nil
            })
        else {
            throw OperationsError(
                "\(name) has a passed-through device (hostdev), which the other nodes do not have. Remove it, or give a USB device startupPolicy='optional'."
            )
        }
        if migrates, let obstacle: String = await DomainCheck(current.xml).obstacle() {
            throw OperationsError("\(name) cannot live-migrate because it has \(obstacle). Remove that first.")
        }
    }

    /// - Returns: false if the disks are imported already.
    private func replicate(_ disks: [DomainText.Disk], _ record: inout GuestRecord, plan: inout GuestPlan) async throws
        -> Bool
    {
        guard record.nodes.count == 2 else {
            throw OperationsError("--drbd replicates between two nodes. Name them with --node.")
        }
        guard !domain.isRunning else {
            throw OperationsError(
                "\(name) is running, and its disks can only be moved to DRBD while it is shut off. Run: virsh shutdown \(name)"
            )
        }
        if disks.compactMap(\.path) == record.drbd?.volumes.map(\.device) { return false }
        let (replica, node): (DRBDReplica, LocalNode) = (DRBDReplica(name: name), LocalNode())
        let devices: [BackingDevice] = try await replica.devices(request.devices)
        let images: ImageImport = try await ImageImport(of: name, disks: disks, to: devices)
        // Only an import that was interrupted may write over a DRBD device.
        let resumes: Bool = record.drbd != nil && record.prepared.isEmpty
        guard resumes || !FileName.exists(replica.file) else {
            throw OperationsError(
                "\(replica.file) exists, and its device may hold newer data than the guest's image. Remove that DRBD resource first, or run \(request.command) --undo."
            )
        }
        let addresses: [String: String] = try await DRBDLayout.addresses(
            of: record.nodes, given: request.addresses, corosync: node.corosync, run: replica.run)
        if !resumes {
            for (device, bytes) in zip(devices, images.sizes) {
                try await device.requireEmpty(bytes: DRBDLayout.Volume(minor: 0, bytes: bytes).backingBytes)
            }
        }
        let existing: DRBDConfiguration = try await replica.configuration()
        let planned: [DRBDLayout] = GuestRecord.all(in: cib).compactMap(\.drbd)
        let layout: DRBDLayout =
            record.drbd
            ?? DRBDLayout(
                sizes: images.sizes, addresses: addresses, usedPorts: existing.ports + planned.map(\.port),
                usedMinors: existing.minors + planned.flatMap(\.volumes).map(\.minor))
        (record.drbd, record.prepared) = (layout, [])
        plan.add([]) { [record] in try await record.store(in: node.cluster) }
        try await replica.addCreation(of: layout, on: devices, node: record.origin, to: &plan)
        try images.add(to: &plan, layout: layout, definition: definition)
        return true
    }
}
