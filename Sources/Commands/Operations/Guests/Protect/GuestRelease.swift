internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Plans one node's run of `forewarn protect vm --undo`. No guest stops, and no disk is changed.
struct GuestRelease {
    let request: GuestRequest
    let cib: CIBReading
    let local: String
    let cluster: ClusterAccess

    private var name: String { request.name }
    private var files: GuestFiles { GuestFiles(name: name) }

    func plan() async throws -> GuestPlan {
        var plan: GuestPlan = GuestPlan()
        if let record: GuestRecord = GuestRecord.all(in: cib).first(where: { $0.name == name }) {
            if record.awaited.isEmpty {
                try await release(record, plan: &plan)
            } else {
                try await abandon(record, plan: &plan)
            }
            let others: [String] = record.prepared.filter { $0 != local }
            if !others.isEmpty { plan.next = "run \(request.command) --undo on \(others.listed)." }
        } else if let user: Resource = cib.primitives.first(where: {
            $0.id == request.resource || $0.parameters["config"] == files.definition
        }) {
            throw OperationsError(
                "The resource \(user.id) was not added by forewarn protect. Remove it with your cluster shell."
            )
        }
        try files.addRemoval(to: &plan)
        return plan
    }

    private func release(_ record: GuestRecord, plan: inout GuestPlan) async throws {
        if let absent: String = record.nodes.first(where: {
            cib.memberNames.contains($0) && !cib.onlineMembers.contains($0)
        }) {
            throw OperationsError("\(absent) is not online. Bring it back first.")
        }
        let hosts: [String] = try await SchedulerRun(.nothing, on: cib, runner: cluster.runner).before.filter {
            $0.resource == record.resource
        }.compactMap(\.node)
        // After an interrupted undo only libvirt knows where the guest is.
        let unlisted: String? =
            hosts.isEmpty
            ? try await GuestSurvey(
                of: name, on: record.nodes.filter(cib.memberNames.contains), from: local, transport: record.transport
            ).host : nil
        if let other: String = (hosts + [unlisted ?? local]).first(where: { $0 != local }) {
            throw OperationsError("\(name) is running on \(other). Run this command there first, then here.")
        }
        guard !OutdatedNodes(resource: record.resource).names(in: cib).contains(local) else {
            throw OperationsError("\(local) has an outdated definition of \(name). Run \(request.command) first.")
        }
        guard let text: String = try GuestFiles.text(files.definition) else {
            throw OperationsError("\(files.definition) is missing. Copy it from another node.")
        }
        let removal: GuestRemoval = GuestRemoval(record: record, cluster: cluster)
        let constraints: [String] = try await removal.prove(on: cib)
        plan.proof = "nothing moves, stops or restarts."
        let autostarts: Bool = record.hadAutostart && record.drbd == nil && record.storage.providers.isEmpty
        let steps: [String] = ["\(local): define \(name) in libvirt\(autostarts ? ", with autostart" : "")"]
        let isRunning: Bool = try await Hypervisor().domain(name)?.isRunning == true
        if let defect: String = DefinitionCheck.defect(of: Array(text.utf8), expecting: name) {
            throw OperationsError("\(files.definition) \(defect). Correct it, or copy it from another node.")
        }
        let firmware: FirmwareCopy? = isRunning ? nil : try await firmwareCopy(of: DomainText(text), record)
        try await firmware?.addNewest(among: record.nodes.filter(cib.memberNames.contains), to: [local], plan: &plan)
        func handBack() async throws {
            var definition: DomainText = try DomainText(text)
            if try await Hypervisor().domain(name)?.isDefined == true,
                case let edited = try await Hypervisor().definition(of: name), edited.digest != record.digest
            {
                definition = try DomainMerge(edited: edited, file: definition, offered: record.editorBaseline).result
            }
            if isRunning {
                // This fails if the guest has moved since the plan was made.
                let live: DomainText = try await Hypervisor().definition(of: name, isLive: true)
                definition = try DomainMerge(definition, live: live, baseline: record.baseline).result
            }
            try await Hypervisor().define(definition.text)
            if autostarts { try await Hypervisor().virsh(["autostart", name]) }
        }
        if cib.primitives.contains(where: { $0.id == record.resource }) {
            plan.add(
                ["\(record.resource): remove from the cluster without stopping it"]
                    + constraints.map { "\($0): remove" } + steps
            ) {
                try await removal.apply(handBack: handBack)
            }
        } else {
            plan.add(steps, action: handBack)
            addForgetting(record, to: &plan)
        }
        if record.drbd != nil || !record.storage.providers.isEmpty {
            plan.notes.append(
                "Its storage stays in the cluster. Shut the guest down before you drain or reboot \(local): Pacemaker fences a node that cannot release its storage."
            )
        }
        if record.drbd != nil {
            plan.notes.append(
                "The current data is on \(record.replicated.flatMap(\.layout.volumes).map(\.device).listed). The original image is out of date."
            )
        }
    }

    /// nil for a guest without such state, whose release needs no other node's libvirt.
    private func firmwareCopy(of definition: DomainText, _ record: GuestRecord) async throws -> FirmwareCopy? {
        guard await FirmwareFile.unshared(of: [name: definition], in: cib)[name]?.isEmpty == false else { return nil }
        let survey: GuestSurvey = try await GuestSurvey(
            of: name, on: record.nodes.filter(cib.memberNames.contains), from: local, transport: record.transport)
        return await FirmwareCopy(of: definition, survey: survey, cib: cib)
    }

    /// The guest never was in the cluster, so it has not run on DRBD.
    private func abandon(_ record: GuestRecord, plan: inout GuestPlan) async throws {
        let replica: DRBDReplica = DRBDReplica(name: name)
        if let layout: DRBDLayout = record.drbd {
            guard local == record.origin else {
                throw OperationsError("\(name) is on \(record.origin). Run this command there first, then here.")
            }
            if FileName.exists(replica.file) {
                plan.add(["\(replica.file): stop the resource and delete the file"]) {
                    _ = try await replica.configuration()
                    try await replica.run.succeed(["drbdadm", "down", name])
                    try FileName.remove(replica.file)
                }
                plan.notes.append("The backing device keeps its copy. Erase it before you use it again.")
            }
            if try await Hypervisor().definition(of: name).writableDisks.contains(where: {
                $0.path == layout.volumes.first?.device
            }),
                let text: String = try GuestFiles.text(files.original)
            {
                plan.add(["\(name): use its original disks again"]) {
                    try await Hypervisor().define(text)
                    try FileName.remove(files.original)
                }
            }
        }
        if record.hadAutostart {
            let survey: GuestSurvey = try await GuestSurvey(
                of: name, on: [record.origin], from: local, transport: record.transport)
            if let domain = survey.domains[record.origin], domain.isDefined, !domain.hasAutostart {
                plan.add(["\(record.origin): turn on autostart for \(name)"]) {
                    try await survey.hypervisor(on: record.origin).virsh(["autostart", name])
                }
            }
        }
        addForgetting(record, to: &plan)
    }

    private func addForgetting(_ record: GuestRecord, to plan: inout GuestPlan) {
        plan.add(["cluster: remove the record of \(name)"]) {
            try await cluster.change(from: cib, to: record.removed(from: cib.stored))
        }
    }
}
