internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Plans one node's run of `forewarn protect vm`. The last node to be prepared adds the guest to the cluster: without the
/// definition, Pacemaker could not see the guest on a node.
struct GuestProtection {
    let request: GuestRequest
    let cib: CIBReading
    let local: String
    let cluster: ClusterAccess
    var corosync: CorosyncSection?

    private var name: String { request.name }
    private var files: GuestFiles { GuestFiles(name: name) }

    func plan() async throws -> GuestPlan {
        let stored: GuestRecord? = GuestRecord.all(in: cib).first { $0.name == name }
        guard let existing: Resource = cib.primitives.first(where: manages) else {
            // A complete record without its resource is left from a guest that was deleted by hand.
            return try await adoption(continuing: stored?.awaited.isEmpty == true ? nil : stored)
        }
        guard let stored, stored.awaited.isEmpty, existing.parameters["config"] == files.definition
        else {
            throw OperationsError(
                "The cluster already has the resource \(existing.id) for \(name). "
                    + (stored == nil
                        ? "Check it with forewarn doctor." : "To finish an interrupted undo, run it again."))
        }
        return try await repair(stored)
    }

    private func manages(_ primitive: Resource) -> Bool {
        let file: String = primitive.parameters["config"] ?? ""
        return primitive.agent.isGuest
            && (primitive.id == request.resource || file.hasSuffix("/\(name).xml")
                || GuestFiles.domainName(in: file) == name)
    }

    private func adoption(continuing stored: GuestRecord?) async throws -> GuestPlan {
        let nodes: [String] =
            request.nodes.isEmpty ? stored?.nodes ?? cib.memberNames : request.nodes.removingDuplicates
        try requireCluster(nodes)
        try files.requireOwn()
        let transport: String = request.transport ?? stored?.transport ?? "ssh"
        let survey: GuestSurvey = try await GuestSurvey(of: name, on: nodes, from: local, transport: transport)
        let candidates: [String] = [survey.host, stored?.origin, local].compactMap(\.self) + nodes
        guard let origin: String = candidates.first(where: { survey.domains[$0] != nil }),
            let domain = survey.domains[origin]
        else {
            throw OperationsError("No node has a libvirt domain named \(name). See virsh list --all.")
        }
        let definition: DomainText = try await survey.hypervisor(on: origin).definition(of: name)
        var record: GuestRecord =
            stored
            ?? GuestRecord(name: name, resource: request.resource, origin: origin, nodes: nodes, transport: transport)
        let isCurrent: Bool =
            (record.origin, Set(record.nodes), record.transport, record.digest) == (
                origin, Set(nodes), transport, definition.digest
            )
        guard record.drbd == nil || record.origin == origin && Set(record.nodes) == Set(nodes) else {
            throw OperationsError(
                "The import of \(name) began on \(record.origin) for \(record.nodes.listed). Continue it there, or run it there with --undo."
            )
        }
        var plan: GuestPlan = GuestPlan()
        var isRedefined: Bool = false
        if local == origin {
            (record.origin, record.nodes, record.transport, record.digest) = (
                origin, nodes, transport, definition.digest
            )
            isRedefined = try await GuestOrigin(
                request: request, cib: cib, cluster: cluster, corosync: corosync, domain: domain, definition: definition
            )
            .prepare(&record, plan: &plan)
            if !isCurrent || isRedefined { record.prepared = [] }
        } else {
            guard isCurrent, record.prepared.contains(origin),
                record.drbd == nil ? request.devices.isEmpty : !domain.isRunning
            else {
                throw OperationsError(
                    "\(name) is on \(origin). Run this command there first, then here; also after a change of the guest or the options."
                )
            }
            try await preparePeer(record, definition, survey, plan: &plan)
        }
        if local != origin {
            record.editorBaseline = DomainMerge.baseline(offering: definition)
            record.baseline = DomainMerge.baseline(of: [definition, try await survey.liveDefinition() ?? definition])
        }
        record.prepared = (record.prepared + [local]).removingDuplicates
        record.nodesWithAgent = record.nodes.filter {
            $0 == local ? FileName.exists(GuestAgent.path) : record.nodesWithAgent?.contains($0) == true
        }
        let resources: GuestResources = GuestResources(record: record, cib: cib)
        try await GuestProof(resources: resources, runner: cluster.runner).require()
        plan.proof =
            "\(name) \(domain.isRunning ? "keeps running" : "starts") on \(origin), nothing else moves or restarts, and it fails over after a crash."
        files.addShutdownOrder(to: &plan)
        if try record != stored || !files.holds(definition) {
            plan.add(["\(files.definition): write the guest's definition"]) {
                let final: DomainText = isRedefined ? try await Hypervisor().definition(of: name) : definition
                try files.write(final)
                record.digest = final.digest
                if !record.awaited.isEmpty { try await record.store(in: cluster) }
            }
        }
        guard record.awaited.isEmpty else {
            plan.next =
                "run \(request.command)\(String(repeating: " --drbd DEVICE", count: record.drbd?.volumes.count ?? 0)) on \(record.awaited.listed). The guest is not protected until then."
            return plan
        }
        try GuestHandover(resources: resources, survey: survey, cluster: cluster).add(to: &plan)
        plan.next =
            "forewarn doctor."
            + (record.drbd == nil
                ? "" : " The guest is protected once the first synchronisation ends (drbdadm status).")
        return plan
    }

    private func requireCluster(_ nodes: [String]) throws(OperationsError) {
        guard nodes.count > 1, nodes.contains(local), nodes.allSatisfy(cib.memberNames.contains) else {
            throw OperationsError(
                "A guest needs this node and at least one other. Choose with --node from \(cib.memberNames.listed).")
        }
        if let absent: String = nodes.first(where: { !cib.onlineMembers.contains($0) }) {
            throw OperationsError("\(absent) is not online. Bring it back first.")
        }
        guard PacemakerBoolean.holds(FencingOption.enabled.value(in: cib.options) ?? "true") else {
            throw OperationsError(
                "Fencing is disabled, so the guest could run twice on the same disk. Run forewarn setup first.")
        }
        guard !PacemakerBoolean.holds(cib.options["maintenance-mode"]) else {
            throw OperationsError("The cluster is in maintenance mode. End that first.")
        }
    }

    private func preparePeer(
        _ record: GuestRecord, _ definition: DomainText, _ survey: GuestSurvey, plan: inout GuestPlan
    ) async throws {
        try await record.storage.requireSame(as: record.origin, run: ProgramRunner())
        let guests: ClusterGuests = try await ClusterGuests(
            from: local, in: CIBReading(GuestResources(record: record, cib: cib).added()), runner: cluster.runner)
        // A migration takes the guest as it runs.
        for domain in [definition, try await survey.liveDefinition()].compactMap(\.self) {
            try await DefinitionCheck.requireStart(of: domain, as: record.resource, among: guests, on: local)
        }
        try await FirmwareCopy(of: definition, survey: survey, cib: cib).add(
            from: record.origin, to: [local], plan: &plan)
        guard let layout: DRBDLayout = record.drbd else { return }
        let replica: DRBDReplica = DRBDReplica(name: name)
        try await replica.requireNoData()
        try await replica.addCreation(of: layout, on: replica.devices(request.devices), node: local, to: &plan)
    }

    /// After a change of the guest or an interruption, on a reinstalled node, or for a replaced drive. What the operator has tuned stays.
    private func repair(_ record: GuestRecord) async throws -> GuestPlan {
        var plan: GuestPlan = GuestPlan()
        let online: [String] = (record.nodes + [local]).removingDuplicates.filter(cib.onlineMembers.contains)
        let resources: GuestResources = GuestResources(record: record, cib: cib)
        // A change of a guest that runs here must be saved even if a peer's libvirt is down.
        let runsHere: Bool = try await Hypervisor().domain(name)?.isRunning == true
        let survey: GuestSurvey = try await GuestSurvey(
            of: name, on: online, from: local, transport: request.transport ?? record.transport,
            toleratesSilence: runsHere && resources.isHandedOver)
        let nodes: [String] = online.filter { survey.silent[$0] == nil }
        plan.notes += survey.silent.sorted(by: <).map { "\($0.key) is left out: \($0.value)" }
        if !resources.isHandedOver { try requireCluster(record.nodes) }
        survey.addEndOfAutostart(to: &plan)
        try await GuestUpdate(resources: resources, survey: survey, nodes: nodes, local: local, cluster: cluster).add(
            to: &plan)
        files.addShutdownOrder(to: &plan)
        try await addReplicas(of: record, to: &plan)
        let handover: GuestHandover = GuestHandover(resources: resources, survey: survey, cluster: cluster)
        handover.addRemainder(to: &plan)
        plan.add([], action: handover.requestChecks)
        return plan
    }

    private func addReplicas(of record: GuestRecord, to plan: inout GuestPlan) async throws {
        let all: [GuestRecord.Replicated] = record.nodes.contains(local) ? record.replicated : []
        guard !request.devices.isEmpty || all.contains(where: { !FileName.exists(DRBDReplica(name: $0.name).file) })
        else { return }
        guard !all.isEmpty else {
            throw OperationsError(
                "\(name) is protected already, on storage that this command did not create. Run it without --drbd.")
        }
        let count: Int = all.flatMap(\.layout.volumes).count
        guard request.devices.count == count else {
            throw OperationsError(
                "\(name) has \(count) replicated disk(s). Give one --drbd DEVICE of this node for each. --add-disk adds another."
            )
        }
        var devices: [BackingDevice] = try await DRBDReplica(name: name).devices(request.devices)
        for resource in all {
            let replica: DRBDReplica = DRBDReplica(name: resource.name, guest: name)
            let own: [BackingDevice] = Array(devices.prefix(resource.layout.volumes.count))
            devices.removeFirst(own.count)
            try await replica.addCreation(of: resource.layout, on: own, node: local, to: &plan)
            plan.add([]) {
                // A resource that Pacemaker has started without its disk attaches the new one.
                if await replica.run.result(["drbdsetup", "status", replica.name], nil).succeeded {
                    try await replica.run.succeed(["drbdadm", "adjust", replica.name])
                }
            }
        }
    }
}
