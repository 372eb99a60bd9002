internal import Cluster
internal import HealthModel
internal import PowerControl

/// The changes that a cluster still needs. Pure: planning again on the result gives no change.
struct SetupPlan {
    struct Facts {
        let local: String
        let peer: String
        let report: NodeReport
        var converts: Bool = false
        var isUnproven: Bool = false
        var usesQuorumDevice: Bool = false
    }

    private(set) var draft: CIBDraft
    /// What setup leaves to the operator.
    private(set) var notes: [String] = []
    /// Changes that wait for a run on the peer.
    private(set) var deferred: [String] = []
    private let facts: Facts
    private let view: ClusterView

    init(_ cib: CIBReading, view: ClusterView, facts: Facts) throws {
        draft = CIBDraft(cib)
        self.facts = facts
        self.view = view
        try planHealth(cib)
        try planDevices(cib)
        for node in [facts.local, facts.peer].sorted() { try planMonitoring(of: node) }
        try planFencingOptions()
    }

    private mutating func planHealth(_ cib: CIBReading) throws {
        guard view.symmetric else {
            notes.append(
                "The health options are left out: with symmetric-cluster=false they would let every resource run on "
                    + "every node. Forewarn monitors and fences this cluster, but does not evacuate.")
            return
        }
        draft.apply(ClusterSetting(.option, "node-health-strategy", "progressive"))
        let check = ConfigurationCheck(cib: cib)
        if !(90_000..<HealthOptions.infinity).contains(view.healthBase ?? 0) {
            draft.apply(ClusterSetting(.option, "node-health-base", "100000"))
            notes += check.negativeScores.map(\.text)
        }
        for (name, value) in [("node-health-red", "-20000"), ("node-health-yellow", "-500")]
        where cib.options[name] == nil {
            draft.apply(ClusterSetting(.option, name, value))
        }
        for setting in check.stickiness.flatMap(\.settings) { draft.apply(setting) }
        for bundle in BundleReading.unguarded(in: try draft.reading()) ?? [] {
            draft.add(
                BundleReading.rule(for: bundle), toSection: "constraints", step: "\(bundle): ban from container nodes")
        }
    }

    private mutating func planDevices(_ cib: CIBReading) throws {
        var reports = [facts.local: facts.report]
        reports[facts.peer] = NodeReport.read(of: facts.peer, in: cib)
        for (node, other) in [(facts.local, facts.peer), (facts.peer, facts.local)].sorted(by: <) {
            guard let task = FenceTask(for: node, in: cib) else {
                if FenceTask.bmcDevices(of: node, in: cib).isEmpty {
                    notes.append("\(node) keeps its fence device: setup converts only plain devices for one BMC.")
                }
                continue
            }
            if let checked = reports[other]?.peerDevice, checked.basis == task.basis, let own = reports[node] {
                try requireOwnership(of: checked, by: node, uuid: own.uuid, checkedOn: other)
                try perform(task, for: node, settings: checked.settings)
                continue
            }
            switch task {
            case .create: deferred.append("create the fence device of \(node)")
            case .enrol(let device): deferred.append("enrol the BMC of \(device.id)")
            case .convert(let device) where facts.converts: deferred.append("convert \(device.id) to fence_forewarn")
            case .convert(let device):
                notes.append("\(device.id) keeps using \(device.type). Add --convert to change it to fence_forewarn.")
            }
        }
        guard deferred.isEmpty else {
            return draft.note(
                NodeReport.noteName(of: facts.local), try facts.report.note(),
                step: "cluster: record the checks made on \(facts.local)")
        }
        for node in reports.keys.sorted() {
            draft.note(NodeReport.noteName(of: node), nil, step: "cluster: remove the recorded checks of \(node)")
        }
    }

    private func requireOwnership(
        of checked: NodeReport.Device, by node: String, uuid: String?, checkedOn other: String
    ) throws(OperationsError) {
        let guid = checked.settings["bmc_identity"].flatMap { BMCPin($0) }?.systemGUID
        let machine = uuid.flatMap { SystemUUID($0) }
        guard guid.flatMap({ machine?.order(in: $0) }) == nil, !facts.isUnproven else { return }
        let cause =
            guid == nil || machine == nil
            ? "cannot be compared with that server, because one of the two has no UUID."
            : "does not have that server's UUID, so it may control another server. If its address is wrong, run setup on "
                + "\(other) with the right one."
        throw OperationsError(
            "The BMC given for \(node) \(cause) If its identify light shows that it is the right BMC, add --unproven.")
    }

    private mutating func perform(_ task: FenceTask, for node: String, settings: [String: String]) throws {
        let id = task.device?.id ?? draft.unusedID("fence-\(node)")
        switch task {
        case .create:
            draft.add(
                XMLTree("primitive", ["id": id, "class": "stonith", "type": "fence_forewarn"]), toSection: "resources",
                step: "\(id): create a fence_forewarn device")
            if !view.symmetric {
                let other = node == facts.local ? facts.peer : facts.local
                draft.add(
                    XMLTree(
                        "rsc_location", ["id": draft.unusedID("\(id)-allow"), "rsc": id, "node": other, "score": "0"]),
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

    /// A device shows that fencing works only while it is monitored from the other node.
    private mutating func planMonitoring(of node: String) throws {
        let cib = try draft.reading()
        for id in FenceTask.bmcDevices(of: node, in: cib).map(\.id) {
            guard let primitive = cib.primitives.first(where: { $0["id"] == id }) else { continue }
            for (name, value) in [("allow-unhealthy-nodes", "true"), ("failure-timeout", "300s")]
            where CIBReading.meta(name, of: primitive) == nil {
                draft.apply(ClusterSetting(.meta(of: id), name, value))
            }
            if !primitive.descendants("op").contains(where: { $0["name"] == "monitor" }) {
                let monitor = XMLTree(
                    "op",
                    ["id": draft.unusedID("\(id)-monitor"), "name": "monitor", "interval": "60s", "timeout": "30s"])
                draft.add(operation: monitor, to: id, step: "\(id): monitor every 60 s")
            }
            if !view.constraints.contains(where: { $0.kind == .ban && $0.node == node && $0.resources.contains(id) }) {
                let ban = XMLTree(
                    "rsc_location",
                    ["id": draft.unusedID("\(id)-place"), "rsc": id, "node": node, "score": "-INFINITY"])
                draft.add(ban, toSection: "constraints", step: "\(id): ban from \(node)")
            }
        }
    }

    /// Applies the remedies of doctor's fencing checks.
    private mutating func planFencingOptions() throws {
        let cib = try draft.reading()
        var check = SurvivalCheck(cib)
        check.usesQuorumDevice = facts.usesQuorumDevice
        check.busiest = view.busiestNode
        // Pacemaker starts no resource if fencing is enabled without a device.
        guard check.unfenceable.isEmpty else { return }
        let isEnrolled = check.plan.nodes.allSatisfy { node in
            check.devices.contains { $0.type == "fence_forewarn" && $0.pin != nil && $0.targets.contains(node) }
        }
        var rows = check.plan.nodes.flatMap(check.rows)
        if !isEnrolled, let disabled = rows.first(where: { $0.check == "fencing-disabled" }) {
            rows.removeAll { $0 == disabled }
            notes.append(
                "Fencing stays disabled until both BMCs are enrolled: an unchecked device could fence the wrong node.")
        }
        for setting in rows.flatMap(\.settings) { draft.apply(setting) }
        draft.apply(ClusterSetting(.option, FencingOption.action.name(in: cib.options), "off"))
    }
}
