internal import HealthModel

/// What the controller needs of a Node.
struct KubeNode: Equatable, Sendable {
    /// What the controller has done to a node. It is an annotation, so it outlives the controller.
    enum Mark: String, Sendable {
        /// It has only `Taint.failing`.
        case avoided
        case cordoned
        /// Its pods are evicted under somebody else's cordon.
        case evicting
        /// A person has undone the cordon or the taint while the node was failing.
        case overruled

        var isDrain: Bool { self == .cordoned || self == .evicting }
    }

    static let markKey: String = "forewarn/drain"
    static let markTimeKey: String = "forewarn/drain-since"

    let name: String
    let uid: String
    var version: String
    let labels: [String: String]
    let taints: [Taint]
    let isCordoned: Bool
    let isReady: Bool
    let allocatable: Resources
    let mark: Mark?
    let markedAt: Int64?
    /// `HardwareFailing`.
    var hardware: HardwareCondition?

    init(_ json: JSONValue) {
        let conditions: [JSONValue] = json["status", "conditions"]?.array ?? []
        (name, uid) = (json["metadata", "name"]?.string ?? "", json["metadata", "uid"]?.string ?? "")
        version = json["metadata", "resourceVersion"]?.string ?? ""
        labels = json["metadata", "labels"]?.stringMembers ?? [:]
        taints = (json["spec", "taints"]?.array ?? []).map(Taint.init)
        isCordoned = json["spec", "unschedulable"]?.bool == true
        isReady = conditions.contains { $0["type"] == "Ready" && $0["status"] == "True" }
        allocatable = Resources(json["status", "allocatable"])
        mark = json["metadata", "annotations"]?[Self.markKey]?.string.flatMap(Mark.init)
        markedAt = KubeTime.seconds(json["metadata", "annotations"]?[Self.markTimeKey])
        hardware = conditions.compactMap(HardwareCondition.init).first { $0.type == HardwareCondition.failing }
    }

    var isAvoided: Bool { taints.contains { $0.key == Taint.failing.key } }

    func state(at now: Int64) -> NodeVerdict.State { hardware?.state(at: now) ?? .unknown }

    func isTarget(at now: Int64) -> Bool { isReady && !isCordoned && [.healthy, .degraded].contains(state(at: now)) }

    /// More than a heartbeat has happened.
    func differs(from earlier: KubeNode) -> Bool {
        var same: KubeNode = self
        same.version = earlier.version
        same.hardware?.writtenAt = earlier.hardware?.writtenAt ?? 0
        return same != earlier
    }
}
