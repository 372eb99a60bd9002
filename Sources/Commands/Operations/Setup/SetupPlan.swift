internal import Cluster
internal import HealthModel
internal import LinuxAccess
internal import PowerControl

/// The changes that a cluster still needs. Pure: planning again on the result gives no change.
struct SetupPlan {
    struct Facts {
        let local: String
        let peers: [String]
        var report: NodeReport
        var converts: Bool = false
        var isUnproven: Bool = false
        var usesQuorumDevice: Bool = false
        /// Corosync is configured with `two_node`.
        var hasTwoNodeQuorum: Bool = false
        /// The peers on which no run of setup is expected, because they are offline or run no agent.
        var agentless: Set<String> = []
        /// The peers whose enrolled device this node has just logged in with.
        var verified: Set<String> = []
        /// The preferences of removed nodes stay, because services would move without them.
        var keepsPreferences: Bool = false
        /// The outlets that this run has checked.
        var outlets: [Outlet] = []
        /// Set once sbd runs on every node.
        var sbd: SBDRollout.Level?
        /// Until Corosync notices a lost node.
        var detectionTime: Duration = .zero

        var members: [String] { (peers + [local]).sorted() }

        func isPair(_ cib: CIBReading) -> Bool { peers.count == 1 && !HostRule.areUsed(in: cib) }
    }

    private(set) var draft: CIBDraft
    /// What setup leaves to the operator.
    private(set) var notes: [String] = []
    /// Changes that wait for a run on another node.
    private(set) var deferred: [String] = []
    /// The nodes on which setup has yet to run.
    private(set) var awaited: [String] = []
    /// An unclean node without a fence device, for whose sake the plan is applied without a simulation.
    var awaitedFencing: String?
    private let facts: Facts
    private let view: ClusterView

    init(_ cib: CIBReading, view: ClusterView, facts: Facts) throws {
        draft = CIBDraft(cib)
        self.facts = facts
        self.view = view
        if facts.isPair(cib) {
            notes += DepartedNodes(cib, joining: facts.peers).devices.map { DepartedNodes.note(on: $0.id, of: $0.node) }
            try planPair(cib, peer: facts.peers[0])
        } else {
            try planLargerCluster(cib)
        }
        try FallbackPlan(facts: facts, isSymmetric: view.symmetric).apply(to: &draft)
        for node in facts.members { try planMonitoring(of: node) }
        try planFencingOptions()
    }

    private mutating func planLargerCluster(_ cib: CIBReading) throws {
        notes += DepartedNodes(cib, joining: facts.peers).remove(from: &draft, keepsPreferences: facts.keepsPreferences)
        let rollout: DeviceRollout = try DeviceRollout(draft.reading(), facts: facts)
        for change in rollout.changes { try perform(change.task, for: change.node, settings: change.settings) }
        try HostPlan(facts: facts, view: view, changes: rollout.changes).apply(to: &draft)
        for node in facts.members {
            let report: NodeReport? = rollout.reports[node]
            draft.note(
                NodeReport.noteName(of: node), try report?.note(),
                step: report == nil
                    ? "cluster: remove the recorded checks of \(node)" : "cluster: record the checks made on \(node)")
        }
        notes += rollout.notes
        deferred = rollout.deferred
        awaited = try FenceAccess(draft.reading()).unchecked.subtracting(facts.agentless).union(rollout.awaited)
            .sorted()
        if facts.members.count > 2, !facts.hasTwoNodeQuorum, cib.respectsQuorum { try withdrawDelays() }
    }

    /// Only a partition with quorum fences, so the delays that setup gave a pair would just slow down recovery.
    private mutating func withdrawDelays() throws {
        let cib: CIBReading = try draft.reading()
        for owner in cib.section("crm_config") + cib.primitives.map(\.element) {
            for pair in owner.descendants("nvpair") {
                guard let id = pair["id"], let name = pair["name"],
                    ["pcmk_delay_base", "priority-fencing-delay", "delay", "head_start"].contains(name),
                    pair["value"].flatMap(ClusterTime.duration) != .zero, draft.hasWritten(pair)
                else { continue }
                draft.withdraw(id, label: "\(owner.name == "primitive" ? owner["id"] ?? "" : "cluster"): \(name)")
            }
        }
    }

    private mutating func planPair(_ cib: CIBReading, peer: String) throws {
        var reports = [facts.local: facts.report]
        reports[peer] = NodeReport.read(of: peer, in: cib)
        for (node, other) in [(facts.local, peer), (peer, facts.local)].sorted(by: <) {
            guard let task = FenceTask(for: node, in: cib) else {
                if FenceTask.bmcDevices(of: node, in: cib).isEmpty {
                    notes.append(FenceTask.keptNote(for: node))
                }
                continue
            }
            if let checked = reports[other]?.peerDevice, checked.basis == task.basis, let own = reports[node] {
                if !facts.isUnproven { try checked.requireOwnership(by: node, uuid: own.uuid, checkedOn: other) }
                try perform(task, for: node, settings: checked.settings(for: own.uuid), allowing: other)
            } else if case .convert(let device) = task, !facts.converts {
                notes.append(FenceTask.unconvertedNote(for: device))
            } else {
                deferred.append(task.summary(for: node))
            }
        }
        guard deferred.isEmpty else {
            awaited = [peer]
            return draft.note(
                NodeReport.noteName(of: facts.local), try facts.report.note(),
                step: "cluster: record the checks made on \(facts.local)")
        }
        for node in reports.keys.sorted() {
            draft.note(NodeReport.noteName(of: node), nil, step: "cluster: remove the recorded checks of \(node)")
        }
    }

    private mutating func perform(
        _ task: FenceTask, for node: String, settings: [String: String], allowing other: String? = nil
    ) throws {
        let id = task.device?.id ?? draft.unusedID("fence-\(node)")
        switch task {
        case .create:
            draft.add(
                XMLTree("primitive", ["id": id, "class": "stonith", "type": "fence_forewarn"]), toSection: "resources",
                step: "\(id): create a fence_forewarn device")
            if !view.symmetric, let other {
                draft.add(
                    SetupElements.permission(id: draft.unusedID("\(id)-allow"), for: id, on: other),
                    toSection: "constraints", step: "\(id): allow on \(other)")
            }
        case .convert(let device):
            draft.change(id, to: "fence_forewarn", step: "\(id): convert from \(device.type) to fence_forewarn")
        case .enrol: break
        }
        var settings = settings
        if task.device?.goesByList != true { settings["pcmk_host_list"] = node }
        for (name, value) in settings.sorted(by: <) { draft.apply(ClusterSetting(.parameter(of: id), name, value)) }
        let devices = ConfiguredDevice.devices(in: try draft.reading().tree)
        if let device = devices.first(where: { $0.id == id }), let address = device.address(for: node),
            let pin = device.pin, let claim = BMCClaim.find(besides: node, among: devices, address: address, pin: pin)
        {
            throw OperationsError(
                "\(node) and \(claim.node) would share one BMC. \(claim.reason) Give each node its own BMC's address.")
        }
    }

    /// A device shows that fencing works only while it is monitored from another node.
    private mutating func planMonitoring(of node: String) throws {
        let cib = try draft.reading()
        for device in FenceTask.dedicatedDevices(of: node, in: cib) {
            let id: String = device.id
            guard let primitive = cib.primitives.first(where: { $0.id == id }) else { continue }
            for (name, value) in SetupElements.deviceAttributes
            where primitive.ownMeta[name] == nil {
                draft.apply(ClusterSetting(.meta(of: id), name, value))
            }
            if device.type == "fence_forewarn", device.text("pcmk_monitor_timeout") == nil {
                // It also limits the monitor with which the device starts, for which Pacemaker allows 20 s by default.
                let limit: Duration = FenceDevice.timeLimit(ofAction: "monitor", options: device.plainOptions)
                if limit > .seconds(20) {
                    draft.apply(
                        ClusterSetting(
                            .parameter(of: id), "pcmk_monitor_timeout", ClusterTime.text(limit + .seconds(1))))
                }
            }
            if !primitive.element.descendants("op").contains(where: { $0["name"] == "monitor" }) {
                let monitor: XMLTree = SetupElements.monitor(id: draft.unusedID("\(id)-monitor"))
                draft.add(operation: monitor, to: id, step: "\(id): monitor every 60 s")
            }
            // The view still has the ban of a device that this plan has replaced.
            let bans: [ConstraintView] = view.constraints.filter { $0.kind == .ban && draft.unusedID($0.id) != $0.id }
            if !bans.contains(where: { $0.node == node && $0.resources.contains(id) }) {
                let ban: XMLTree = SetupElements.ban(id: draft.unusedID("\(id)-place"), of: id, from: node)
                draft.add(ban, toSection: "constraints", step: "\(id): ban from \(node)")
            }
        }
    }

    private func survival() throws -> SurvivalCheck {
        var check: SurvivalCheck = SurvivalCheck(try draft.reading())
        check.totem.hasQuorumDevice = facts.usesQuorumDevice
        check.usesQuorumDevice = facts.usesQuorumDevice
        check.busiest = view.busiestNode
        check.convertsToHeadStart = true
        return check
    }

    /// Applies the remedies of doctor's fencing checks.
    private mutating func planFencingOptions() throws {
        // Pacemaker starts no resource if fencing is enabled without a device.
        guard try survival().unfenceable.isEmpty else { return }
        try planAction()
        let check: SurvivalCheck = try survival()
        let isEnrolled = check.fencing.nodes.allSatisfy { node in
            check.fencing.devices.contains { $0.type == "fence_forewarn" && $0.pin != nil && $0.names(node) }
        }
        let rows: [Check] = (isEnrolled ? check.disabledFencing : []) + check.deviceRowsWithoutTimeouts
        if !isEnrolled, !check.fencing.isEnabled {
            notes.append(
                "Fencing stays disabled until \(facts.peers.count == 1 ? "both" : "all") BMCs are enrolled: an unchecked device could fence the wrong node."
            )
        }
        apply(rows.flatMap(\.remedy.settings), check.fencing)
        apply(TimeoutCheck(fencing: try survival().fencing).settings, check.fencing)
    }

    /// An action that the operator has set stays, and so does the default if the operator has removed setup's "off".
    private mutating func planAction() throws {
        let check: SurvivalCheck = try survival()
        let name: String = FencingOption.action.name(in: check.cib.options)
        guard check.cib.options[name] != nil || draft.hasSet(option: name) else {
            return apply(check.powerOffSettings, check.fencing)
        }
        guard check.fencing.action != "off" else { return }
        notes.append(
            "\(name) stays reboot, as you chose. A node that can corrupt data is then evacuated, but not powered off.")
    }

    private mutating func apply(_ settings: [ClusterSetting], _ fencing: FencingConfiguration) {
        for setting in settings {
            guard
                let device = fencing.devices.first(where: {
                    $0.needsUnfencing && setting.place == .parameter(of: $0.id)
                })
            else {
                draft.apply(setting)
                continue
            }
            let note: String =
                "Changing \(device.id) would restart the services. At a quiet time, run: \(setting.command)"
            if !notes.contains(note) { notes.append(note) }
        }
    }
}
