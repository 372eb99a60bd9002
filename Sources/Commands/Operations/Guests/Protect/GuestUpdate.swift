internal import Cluster
internal import HealthModel

/// Gives the nodes a protected guest's current definition and firmware state. A run on the guest's node updates every node;
/// a run elsewhere updates only its own, from the guest's node.
struct GuestUpdate {
    let resources: GuestResources
    let survey: GuestSurvey
    /// Those that are online.
    let nodes: [String]
    let local: String
    let cluster: ClusterAccess
    /// Only an operator may have a node's firmware state replaced without a proof that it is older.
    var replacesFirmware: Bool = true

    private var record: GuestRecord { resources.record }
    private var name: String { record.name }
    private var files: GuestFiles { GuestFiles(name: name) }
    private var bans: OutdatedNodes { OutdatedNodes(resource: record.resource) }
    private var command: String { "forewarn protect vm \(name)" }

    func add(to plan: inout GuestPlan) async throws {
        var texts: [String: String] = [:]
        for node in nodes {
            // Without the padding that `NodeFiles` may have added.
            texts[node] = try await survey.files(on: node).read(files.definition).map {
                String(decoding: $0.reversed().drop { $0 <= 0x20 }.reversed(), as: UTF8.self) + "\n"
            }
        }
        let outdated: [String] = bans.names(in: resources.cib)
        guard
            let source: String = survey.host
                ?? ([local] + nodes).first(where: { texts[$0] != nil && !outdated.contains($0) })
        else {
            throw OperationsError(
                "No node that is online has the current definition of \(name). Bring back the node that ran it last, or restore \(files.definition)."
            )
        }
        let live: DomainText? = try await survey.liveDefinition()
        let wanted: DomainText = try await definition(on: source, texts: texts, live: live, notes: &plan.notes)
        try requireSharedConsole(wanted, texts: texts)
        var targets: [String] = [local]
        if source == local {
            targets = try await addChange(to: wanted, texts: texts, live: live, plan: &plan)
        } else {
            guard wanted.text == texts[source] else {
                throw OperationsError(
                    "\(name) has changed on \(source). Run \(command) there; that updates every node.")
            }
            if texts[local] != wanted.text {
                try await record.storage.requireSame(as: source, run: ProgramRunner())
                plan.notes.append("This takes the definition from \(source). To change the guest, edit it there.")
            }
            addWriting(wanted, on: targets, texts: texts, to: &plan)
        }
        let firmware: FirmwareCopy = await FirmwareCopy(of: wanted, survey: survey, cib: resources.cib)
        if replacesFirmware, live == nil {
            try await firmware.addNewest(among: nodes, to: targets, plan: &plan)
        } else if replacesFirmware {
            try await firmware.add(from: source, to: targets, plan: &plan)
        }
        bans.addEndOfBans(
            of: targets.filter(outdated.contains), having: wanted, since: resources.cib, in: cluster, to: &plan)
        try await addSavingOfUnusedEdits(source: source, wanted: wanted, to: &plan)
    }

    /// Every node gets the same file, and could not start the guest on another node's address.
    private func requireSharedConsole(_ wanted: DomainText, texts: [String: String]) throws {
        for (node, text) in texts.sorted(by: <) {
            guard let address: String = wanted.consoleAddresses.first,
                let own: String = (try? DomainText(text))?.consoleAddresses.first, own != address
            else { continue }
            throw OperationsError(
                "The console of \(name) listens on \(own) on \(node), and the new definition has \(address). Use 127.0.0.1 or 0.0.0.0 in \(files.definition) on the guest's node."
            )
        }
    }

    /// libvirt's definitions may predate other changes.
    private func addSavingOfUnusedEdits(source: String, wanted: DomainText, to plan: inout GuestPlan) async throws {
        for node in survey.defining where resources.isHandedOver {
            let (defined, path): (DomainText, String) = (
                try await survey.hypervisor(on: node).definition(of: name), files.definition + ".unused"
            )
            guard defined.digest != record.digest else { continue }
            if node == source, defined.settings != wanted.settings {
                plan.notes.append(
                    "Of a virsh edit, only the memory, processors and devices are taken. Make other changes in \(files.definition), and run the command again."
                )
            }
            plan.add(["\(node): keep libvirt's own definition, which the cluster does not use, in \(path)"]) {
                try await survey.files(on: node).write(Array(defined.text.utf8), to: path)
            }
        }
    }

    /// The file, with the changes of `virsh edit` and of the running guest.
    private func definition(on source: String, texts: [String: String], live: DomainText?, notes: inout [String])
        async throws -> DomainText
    {
        var text: String? = ([source] + nodes).compactMap { texts[$0] }.first ?? live?.text
        // Before the handover, libvirt has only its old definitions.
        if resources.isHandedOver, survey.defining.contains(source) {
            let defined: DomainText = try await survey.hypervisor(on: source).definition(of: name)
            if defined.digest != record.digest {
                let file: DomainText = (try? DomainText(text ?? "")) ?? defined
                let merge: DomainMerge = try DomainMerge(
                    edited: defined, file: file, offered: record.editorBaseline, live: live, process: survey.process)
                text = merge.result.text
                notes += merge.declined.map {
                    "The \($0) stays as it is in \(files.definition), although libvirt's own definition differs. To change it, edit that file, or attach or detach it with virsh."
                }
            }
        }
        guard let text else {
            throw OperationsError("No node that is online has \(files.definition). Restore it from a backup.")
        }
        if let defect: String = DefinitionCheck.defect(of: Array(text.utf8), expecting: name) {
            throw OperationsError(
                "\(files.definition) on \(source) \(defect). Correct it, or copy it from another node.")
        }
        let stored: DomainText = try files.marked(DomainText(text)).keepingTPMState()
        let unedited: [DomainText] = nodes.filter { $0 != source }.compactMap { try? DomainText(texts[$0] ?? "") }
        let baseline: DomainMerge.Baseline? = record.baseline ?? unedited.first.map { DomainMerge.baseline(of: [$0]) }
        return try live.map { try DomainMerge(stored, live: $0, baseline: baseline).result } ?? stored
    }

    /// - Returns: the nodes that get the definition.
    private func addChange(to wanted: DomainText, texts: [String: String], live: DomainText?, plan: inout GuestPlan)
        async throws -> [String]
    {
        var new: GuestRecord = record
        new.baseline = DomainMerge.baseline(of: [wanted, live ?? wanted])
        // Only an edit makes the offer differ from the running guest.
        let process: String? =
            survey.defining.contains(local) ? survey.process : record.editorBaseline?[DomainMerge.processKey]?.first
        new.editorBaseline = DomainMerge.baseline(
            offering: live == nil ? wanted : try await Hypervisor().definition(of: name), process: process)
        let old: [DomainText] = texts.values.filter { $0 != wanted.text }.compactMap { try? DomainText($0) }
        if nodes.contains(where: { texts[$0] != wanted.text }) {
            let proof: DefinitionProof = DefinitionProof(
                resources: resources, survey: survey, local: local, cluster: cluster)
            try await proof.requireMedia(of: wanted, on: nodes.filter { $0 != local })
            try await proof.requireMovable(wanted, unlike: old)
            let hosts: HostProof = HostProof(survey: survey, wanted: wanted, old: old)
            try await hosts.requireMemory(on: nodes)
            try await hosts.requireNetworks(on: nodes.filter { $0 != local })
            try await proof.requireValid(wanted, unlike: old + [live].compactMap(\.self))
            new.storage = try await proof.storage(of: wanted, old: old)
        }
        // Only a run on the node itself can prove that such a name means the same disk there.
        let devices: [String] = new.storage.identities.keys.filter {
            $0.hasPrefix("/dev/") && !$0.hasPrefix("/dev/disk/by-id/")
        }
        let targets: [String] =
            [local]
            + nodes.filter { node in
                let known: [String?] = (try? DomainText(texts[node] ?? "").writableDisks.map(\.path)) ?? []
                return node != local && (texts[node] == wanted.text || devices.allSatisfy(known.contains))
            }
        let added: [GuestStorage.Provider] = new.storage.providers.filter { !record.storage.providers.contains($0) }
        if new.storage != record.storage {
            var interim: GuestRecord = record
            interim.storage = new.storage
            let draft: XMLTree = try GuestResources(record: interim, cib: resources.cib).following(added)
            try await ChangeProof(from: resources.cib, to: CIBReading(draft), runner: cluster.runner)
                .requireNoDisruption()
            plan.add(added.map { "\(record.resource): run only with and after \($0.id)" }) {
                try await cluster.change(from: resources.cib, to: draft)
            }
        }
        let remaining: [String] = record.nodes.filter {
            resources.cib.memberNames.contains($0) && !targets.contains($0)
        }
        if DomainMerge.changesDisks(wanted, since: record.baseline ?? DomainMerge.baseline(of: old + [wanted])) {
            bans.addBans(of: remaining.filter { !bans.names(in: resources.cib).contains($0) }, in: cluster, to: &plan)
        }
        addWriting(wanted, on: targets, texts: texts, to: &plan)
        // Last, or a second run would take the running guest's changes for old ones.
        if (new.baseline, new.editorBaseline) != (record.baseline, record.editorBaseline) {
            plan.add(plan.lines.isEmpty ? ["cluster: record the current hardware of \(name)"] : []) { [new] in
                try await new.store(in: cluster)
            }
        }
        var pending: [String] = DomainHardware(wanted.xml).differences(from: DomainHardware((live ?? wanted).xml)).map(
            \.text)
        let running: DomainDevices = DomainDevices(live ?? wanted)
        pending += DomainDevices(wanted).elements.filter {
            running.elements[$0] == nil && DomainHardware.key(of: $1.xml) == nil
        }
        .map { "gets its \($0.value.xml.name) at its next start" }.sorted()
        plan.notes += pending.map {
            "\(name) \($0). To apply that, run: crm_resource --restart --resource \(record.resource)"
        }
        if !remaining.isEmpty { plan.next = "run \(command) on \(remaining.listed), which this run cannot update." }
        return targets
    }

    private func addWriting(
        _ wanted: DomainText, on targets: [String], texts: [String: String], to plan: inout GuestPlan
    ) {
        var shown: Set<String> = []
        for node in targets where texts[node] != wanted.text {
            let changes: [String] = texts[node].map { shown.insert($0).inserted ? wanted.changes(from: $0) : [] } ?? []
            plan.add(
                ["\(node): \(texts[node] == nil ? "write" : "update") \(files.definition)"] + changes.map { "  " + $0 }
            ) {
                try await survey.files(on: node).write(Array(wanted.text.utf8), to: files.definition, isText: true)
            }
        }
    }
}
