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
            try requireImportable(record)
            imports = disks.compactMap(\.path) != record.drbd?.volumes.map(\.device)
            if imports {
                try await GuestReplication(request: request, cib: cib).add(
                    disks, of: definition, to: &record, plan: &plan)
            }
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
        guard current.writableDisks == definition.writableDisks, current.deviceSummary == definition.deviceSummary
        else {
            throw OperationsError(
                "\(name) runs with other disks or network interfaces than it would start with. Compare virsh dumpxml \(name) with and without --inactive, and correct that."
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

    private func requireImportable(_ record: GuestRecord) throws {
        guard record.nodes.count == 2 else {
            throw OperationsError("--drbd replicates between two nodes. Name them with --node.")
        }
        guard !domain.isRunning else {
            throw OperationsError(
                "\(name) is running, and its disks can only be moved to DRBD while it is shut off. Run: virsh shutdown \(name)"
            )
        }
    }
}
