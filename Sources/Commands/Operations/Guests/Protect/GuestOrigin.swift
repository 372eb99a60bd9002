internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// The first run, on the node that has the guest: it examines the guest and its disks, and decides for all nodes.
struct GuestOrigin {
    let request: GuestRequest
    let cib: CIBReading
    let cluster: ClusterAccess
    let corosync: CorosyncSection?
    let domain: Hypervisor.Domain
    let definition: DomainText

    private var name: String { request.name }

    /// - Returns: whether the plan changes the domain's definition.
    func prepare(_ record: inout GuestRecord, plan: inout GuestPlan) async throws -> Bool {
        // An interrupted run may have turned it off.
        record.hadAutostart = record.hadAutostart || domain.hasAutostart
        let disks: [DomainText.Disk] = try await GuestStorage.disks(of: definition)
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
                try await GuestReplication(request: request, cib: cib, cluster: cluster, corosync: corosync).add(
                    disks, of: definition, to: &record, plan: &plan)
            }
        }
        try await requireMovable(migrates: record.storage.allowsMigration)
        if let provider = record.storage.providers.first(where: \.isExclusive) {
            plan.notes.append("Only one node at a time can use \(provider.id), so a move restarts the guest.")
        }
        if !definition.keepsTPMState {
            plan.add(["\(name): keep its TPM state when it stops (persistent_state)"]) {
                try await Hypervisor().define(Hypervisor().definition(of: name).keepingTPMState().text)
            }
        }
        return imports || !definition.keepsTPMState
    }

    private func requireMovable(migrates: Bool) async throws {
        let current: DomainText =
            domain.isRunning ? try await Hypervisor().definition(of: name, isLive: true) : definition
        if let change = DomainHardware(definition.xml).differences(from: DomainHardware(current.xml)).first(where: {
            $0.losesData || $0.key == "networks"
        }) {
            throw OperationsError(
                "\(name) \(change.text). Compare virsh dumpxml \(name) with and without --inactive, and correct that."
            )
        }
        guard domain.fields["Managed save"] != "yes" else {
            throw OperationsError(
                "\(name) is suspended to a file, which the cluster would ignore. Start it, or start it and shut it down."
            )
        }
        guard !domain.isRunning || current.keepsTPMState else {
            throw OperationsError(
                "libvirt would delete the TPM state of \(name) whenever the cluster stops it. That can only be changed while the guest is shut off. Run virsh shutdown \(name), then this command again; the cluster will start it."
            )
        }
        guard try await Hypervisor().virsh(["snapshot-list", name, "--name"]).allSatisfy(\.isWhitespace) else {
            throw OperationsError(
                "\(name) has a snapshot, which prevents migration. Delete it first; see virsh snapshot-list \(name).")
        }
        if let refusal: String = await DefinitionProof.whyBound(current, migrates: migrates) {
            throw OperationsError(refusal)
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
