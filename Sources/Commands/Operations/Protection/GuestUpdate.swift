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

    private var record: GuestRecord { resources.record }
    private var name: String { record.name }
    private var files: GuestFiles { GuestFiles(name: name) }
    private var command: String { "forewarn protect vm \(name)" }

    func add(to plan: inout GuestPlan) async throws {
        var texts: [String: String] = [:]
        for node in nodes {
            // Without the padding that `NodeFiles` may have added.
            texts[node] = try await survey.files(on: node).read(files.definition).map {
                String(decoding: $0.reversed().drop { $0 <= 0x20 }.reversed(), as: UTF8.self) + "\n"
            }
        }
        let source: String = survey.host ?? ([local] + nodes).first { texts[$0] != nil } ?? local
        let live: DomainText? = try await survey.liveDefinition()
        let wanted: DomainText = try await definition(on: source, texts: texts, live: live)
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
        try await FirmwareCopy(of: wanted, survey: survey, cib: resources.cib).add(
            from: source, to: targets, replaces: live != nil, plan: &plan)
    }

    /// What `virsh edit` has left in libvirt, or else the file, with the changes of the running guest.
    private func definition(on source: String, texts: [String: String], live: DomainText?) async throws -> DomainText {
        var text: String? = ([source] + nodes).compactMap { texts[$0] }.first ?? live?.text
        // Before the handover, libvirt has only its old definitions.
        if resources.isHandedOver, let node: String = ([source] + nodes).first(where: survey.defining.contains) {
            let defined: DomainText = try await survey.hypervisor(on: node).definition(of: name)
            if defined.digest != record.digest {
                let file: DomainText = (try? DomainText(text ?? "")) ?? defined
                text = try DomainMerge(edited: defined, file: file, offered: record.editorBaseline).result.text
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
        new.editorBaseline = DomainMerge.baseline(of: [
            live == nil ? wanted : try await Hypervisor().definition(of: name)
        ])
        let old: [DomainText] = texts.values.filter { $0 != wanted.text }.compactMap { try? DomainText($0) }
        if nodes.contains(where: { texts[$0] != wanted.text }) {
            try await requireValid(wanted, unlike: old + [live].compactMap(\.self))
            new.storage = try await storage(of: wanted, old: old)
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
        addWriting(wanted, on: targets, texts: texts, to: &plan)
        // Last, or a second run would take the running guest's changes for old ones.
        if (new.baseline, new.editorBaseline) != (record.baseline, record.editorBaseline) {
            plan.add(plan.lines.isEmpty ? ["cluster: record the current hardware of \(name)"] : []) { [new] in
                try await new.store(in: cluster)
            }
        }
        for change in DomainHardware(wanted.xml).differences(from: DomainHardware((live ?? wanted).xml)) {
            plan.notes.append(
                "\(name) \(change.text). To apply that, run: crm_resource --restart --resource \(record.resource)")
        }
        let remaining: [String] = record.nodes.filter {
            resources.cib.memberNames.contains($0) && !targets.contains($0)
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

    /// A mistake must not reach the other nodes. libvirt's objection counts only if it accepts an earlier definition.
    private func requireValid(_ wanted: DomainText, unlike earlier: [DomainText]) async throws {
        let guests: ClusterGuests = try await ClusterGuests(from: local, in: resources.cib, runner: cluster.runner)
        try await DefinitionCheck.requireStart(of: wanted, as: record.resource, among: guests, on: local)
        guard let objection: String = await Hypervisor().objection(to: wanted), let last: DomainText = earlier.last,
            await Hypervisor().objection(to: last) == nil
        else { return }
        throw OperationsError(
            "libvirt rejects the new definition of \(name) (\(objection)). Correct \(files.definition) on \(local).")
    }

    private func storage(of wanted: DomainText, old: [DomainText]) async throws -> GuestStorage {
        var storage: GuestStorage = record.storage
        let disks: [DomainText.Disk] = try await GuestStorage.disks(of: wanted)
        storage.identities = storage.identities.filter { disks.map(\.path).contains($0.key) }
        for disk in disks where record.drbd?.volumes.contains(where: { $0.device == disk.path }) != true {
            // The storage of a stopped guest may be inactive.
            if survey.host == nil, old.allSatisfy({ $0.writableDisks.contains(disk) }) { continue }
            guard let path: String = disk.path, try await storage.add(path, cib: resources.cib, run: ProgramRunner())
            else {
                throw OperationsError(
                    "The disk \(disk.target) (\(disk.path ?? "no path")) is local to this node, so no other node could start \(name). Move it to shared storage (virsh blockcopy --pivot), merge a backup's overlay (virsh blockcommit --active --pivot), or detach it."
                )
            }
        }
        return storage
    }
}
