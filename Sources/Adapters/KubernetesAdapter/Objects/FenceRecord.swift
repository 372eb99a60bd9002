internal import HealthModel

/// What the fencer has done to a node. It is in the Node's annotations and taints, so a new leader continues from it.
struct FenceRecord: Equatable, Sendable {
    enum Stage: String, Sendable {
        /// The server was running, and its power may have been cut. It is written first, so that it counts in the budget.
        case poweringOff = "powering-off"
        case poweredOff = "powered-off"
        case foundOff = "found-off"
    }

    /// An operator's annotation, for a planned reboot.
    static let exemptKey: String = "forewarn/no-fence"
    private static let stageKey: String = "forewarn/fence"
    private static let bootKey: String = "forewarn/fence-boot-id"
    private static let timeKey: String = "forewarn/fenced-at"
    private static let faultKey: String = "forewarn/fenced-for-fault-at"
    private static let disprovedKey: String = "forewarn/bmc-disproved"
    private static let portKey: String = "forewarn/port-answered"
    private static let restartKey: String = "forewarn/restarted-at"
    /// Until the node is NotReady, only this keeps a pod away that tolerates the other taint for a time.
    private static let barrier: Taint = Taint(["key": "forewarn/fenced", "effect": "NoSchedule"])

    let stage: Stage?
    /// Of the kernel that was stopped.
    let bootID: String?
    let fencedAt: Int64?
    /// When the fault that corrupts data began for which it was last off. It stays, so that a boot for the repair is left alone.
    let fault: Int64?
    /// Forewarn's taint is recognised by its time.
    let hasOwnTaint: Bool
    let hasForeignTaint: Bool
    /// Its BMC has read off while it ran.
    let isDisproved: Bool
    /// Where the port of its present server has accepted a connection.
    let provenAddresses: [String]
    /// The time of the last fencing after which it was powered on.
    let restartedAt: Int64?
    let isExempt: Bool

    init(_ annotations: [String: String], taints: [Taint], machine: KubeNode.Machine) {
        func time(_ key: String) -> Int64? { KubeTime.seconds(annotations[key].map(JSONValue.string)) }
        (stage, bootID) = (annotations[Self.stageKey].flatMap(Stage.init), annotations[Self.bootKey])
        (fencedAt, fault) = (time(Self.timeKey), time(Self.faultKey))
        (isDisproved, isExempt) = (annotations[Self.disprovedKey] != nil, annotations[Self.exemptKey] != nil)
        restartedAt = time(Self.restartKey)
        let proof: [Substring] = annotations[Self.portKey]?.split(separator: " ") ?? []
        provenAddresses =
            proof.first == Self.port(of: machine)[...] ? machine.addresses.filter { proof.contains($0[...]) } : []
        let own: Taint? = fencedAt.map(Self.taint)
        hasOwnTaint = taints.contains { $0 == own }
        hasForeignTaint = !hasOwnTaint && taints.contains { $0.key == Self.taint(at: 0).key }
    }

    var hasCutPower: Bool { stage == .poweringOff || stage == .poweredOff }

    /// With it, Kubernetes detaches the node's volumes without waiting for its kubelet.
    static func taint(at time: Int64) -> Taint {
        Taint([
            "key": "node.kubernetes.io/out-of-service", "value": "nodeshutdown", "effect": "NoExecute",
            "timeAdded": .string(KubeTime.text(time)),
        ])
    }

    /// Whether the taint makes this pod leave. One that tolerates it would come back.
    static func releases(_ pod: KubePod) -> Bool {
        !pod.belongsToNode
            && !taint(at: 0).isTolerated(by: pod.needs.tolerations.filter { $0["tolerationSeconds"] == nil })
    }

    /// A pod that is created on the node after its fencing has never run, and would only be created there again. The margin
    /// is for the API server's clock.
    static func releases(_ pod: KubePod, fencedAt: Int64) -> Bool { releases(pod) && pod.createdAt <= fencedAt + 5 }

    /// Once a day, so that a server that keeps hanging stays off, and only at once: later, a person may be working on it.
    func allowsRestart(at now: Int64) -> Bool {
        guard stage == .poweredOff, let fencedAt, now - fencedAt < 600 else { return false }
        return restartedAt.map { fencedAt - $0 >= 86_400 } != false
    }

    private static func port(of machine: KubeNode.Machine) -> String { "\(machine.uuid):\(machine.kubeletPort)" }

    static func claim(_ node: KubeNode) -> JSONValue { node.patch(annotations: [stageKey: Stage.poweringOff.rawValue]) }

    static func claimRestart(_ node: KubeNode) -> JSONValue {
        node.patch(annotations: [restartKey: node.fence.fencedAt.map(KubeTime.text)])
    }

    static func forgetFault(_ node: KubeNode) -> JSONValue { node.patch(annotations: [faultKey: nil]) }

    static func trust(_ node: KubeNode, isDisproved: Bool, provenAddresses: [String]) -> JSONValue {
        let proof: String = ([port(of: node.machine)] + provenAddresses).joined(separator: " ")
        return node.patch(annotations: [
            disprovedKey: isDisproved ? "true" : nil, portKey: provenAddresses.isEmpty ? nil : proof,
        ])
    }

    static func fence(_ node: KubeNode, at now: Int64) -> JSONValue {
        var annotations: [String: String?] = [
            stageKey: (node.fence.hasCutPower ? Stage.poweredOff : .foundOff).rawValue, bootKey: node.machine.bootID,
            timeKey: KubeTime.text(now),
        ]
        if node.corruptsData, let start: Int64 = node.hardware?.changedAt {
            annotations[faultKey] = KubeTime.text(start)
        }
        let taints: [Taint] = node.taints.filter { $0.key != barrier.key } + [taint(at: now), barrier]
        return node.patch(annotations: annotations, spec: ["taints": .array(taints.map(\.json))])
    }

    static func release(_ node: KubeNode) -> JSONValue {
        let own: Taint? = node.fence.fencedAt.map(taint)
        return node.patch(
            annotations: [stageKey: nil, bootKey: nil, timeKey: nil],
            spec: ["taints": .array(node.taints.filter { $0 != own && $0.key != barrier.key }.map(\.json))])
    }
}
