internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Plans a new DRBD resource on the node that has the guest, and the copy of its disks.
struct GuestReplication {
    let request: GuestRequest
    let cib: CIBReading
    let cluster: ClusterAccess
    let corosync: CorosyncSection?

    private var replica: DRBDReplica { DRBDReplica(name: request.name) }

    // Swift 6.3's optimiser can crash when it splits this coroutine.
    @_optimize(none)
    func add(_ disks: [DomainText.Disk], of definition: DomainText, to record: inout GuestRecord, plan: inout GuestPlan)
        async throws
    {
        let devices: [BackingDevice] = try await replica.devices(request.devices)
        let images: ImageImport = try await ImageImport(of: request.name, disks: disks, to: devices)
        let addresses: [String: String] = try await DRBDLayout.addresses(
            of: record.nodes, given: request.addresses, corosync: corosync, run: replica.run)
        // Only an import that was interrupted may write over a DRBD device.
        if record.drbd == nil || !record.prepared.isEmpty {
            try requireNoResource()
            for index in devices.indices {
                try await devices[index].requireEmpty(
                    bytes: DRBDLayout.Volume(minor: 0, bytes: images.sizes[index]).backingBytes)
            }
        }
        let existing: DRBDConfiguration = try await replica.configuration()
        let layout: DRBDLayout = reserve(images.sizes, addresses, beside: existing, in: &record, plan: &plan)
        try await replica.addCreation(of: layout, on: devices, node: record.origin, to: &plan)
        try images.add(to: &plan, layout: layout, definition: definition)
    }

    private func requireNoResource() throws {
        guard FileName.exists(replica.file) else { return }
        throw OperationsError(
            "\(replica.file) exists, and its device may hold newer data than the guest's image. Remove that DRBD resource first, or run \(request.command) --undo."
        )
    }

    private func reserve(
        _ sizes: [Int], _ addresses: [String: String], beside existing: DRBDConfiguration, in record: inout GuestRecord,
        plan: inout GuestPlan
    ) -> DRBDLayout {
        let planned: [DRBDLayout] = GuestRecord.all(in: cib).flatMap(\.layouts)
        let layout: DRBDLayout =
            record.drbd
            ?? DRBDLayout(
                sizes: sizes, addresses: addresses, usedPorts: existing.ports + planned.map(\.port),
                usedMinors: existing.minors + planned.flatMap(\.volumes).map(\.minor))
        (record.drbd, record.prepared) = (layout, [])
        plan.add([]) { [record] in try await record.store(in: cluster) }
        return layout
    }
}
