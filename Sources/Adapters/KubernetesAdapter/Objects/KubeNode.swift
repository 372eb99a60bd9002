internal import HealthModel

/// What the controller needs of a Node.
struct KubeNode: Equatable, KubeObject {
    /// What the controller has done to a node. It is an annotation, so it outlives the controller.
    enum Mark: String, Sendable {
        /// It has only `Taint.failing`.
        case avoided
        case cordoned
        /// Its pods are evicted under somebody else's cordon.
        case evicting
        /// A person has removed the taint while the node was failing.
        case overruled

        var isDrain: Bool { self == .cordoned || self == .evicting }
        var taint: Taint? { isDrain ? .draining : self == .avoided ? .failing : nil }
    }

    /// What the kubelet reports of its server.
    struct Machine: Equatable, Sendable {
        let uuid: String
        let bootID: String
        let internalAddresses: [String]
        let externalAddresses: [String]
        let kubeletPort: Int
        let hasVolumesInUse: Bool

        var addresses: [String] { internalAddresses + externalAddresses }

        init(_ status: JSONValue?) {
            (uuid, bootID) = (
                status?["nodeInfo", "systemUUID"]?.string ?? "", status?["nodeInfo", "bootID"]?.string ?? ""
            )
            func addresses(_ type: JSONValue) -> [String] {
                (status?["addresses"]?.array ?? []).filter { $0["type"] == type }.compactMap { $0["address"]?.string }
            }
            (internalAddresses, externalAddresses) = (addresses("InternalIP"), addresses("ExternalIP"))
            hasVolumesInUse = status?["volumesInUse"]?.array.isEmpty == false
            kubeletPort =
                status?["daemonEndpoints", "kubeletEndpoint"]?["Port"]?.integer.flatMap { $0 > 0 ? $0 : nil } ?? 10250
        }
    }

    static let markKey: String = "forewarn/drain"
    static let markTimeKey: String = "forewarn/drain-since"
    /// Says that a drain's taint was added, so that its absence is a person's doing.
    static let taintedKey: String = "forewarn/drain-tainted"
    static let poolKey: String = "forewarn/drain-pool"

    let name: String
    let uid: String
    var version: Int
    let labels: [String: String]
    let taints: [Taint]
    let isCordoned: Bool
    let isReady: Bool
    let allocatable: Resources
    let mark: Mark?
    let markedAt: Int64?
    let isTaintRemoved: Bool
    /// Its taints that reserve it for some pods.
    let reservations: Set<String>
    /// The pool in which it was when it was marked.
    let recordedPool: Set<String>?
    /// `HardwareFailing`.
    var hardware: HardwareCondition?
    let corruptsData: Bool
    /// By `forewarn hold`, when it last reported.
    let isOnHold: Bool
    let machine: Machine
    let fence: FenceRecord

    init(_ json: JSONValue) {
        let conditions: [JSONValue] = json["status", "conditions"]?.array ?? []
        (name, uid) = (json["metadata", "name"]?.string ?? "", json["metadata", "uid"]?.string ?? "")
        version = json["metadata", "resourceVersion"]?.string.flatMap { Int($0) } ?? 0
        labels = json["metadata", "labels"]?.stringMembers ?? [:]
        taints = (json["spec", "taints"]?.array ?? []).map(Taint.init)
        isCordoned = json["spec", "unschedulable"]?.bool == true
        isReady = conditions.contains { $0["type"] == "Ready" && $0["status"] == "True" }
        allocatable = Resources(json["status", "allocatable"])
        mark = json["metadata", "annotations"]?[Self.markKey]?.string.flatMap(Mark.init)
        markedAt = KubeTime.seconds(json["metadata", "annotations"]?[Self.markTimeKey])
        let wasTainted: Bool =
            mark == .avoided || mark?.isDrain == true && json["metadata", "annotations"]?[Self.taintedKey] != nil
        isTaintRemoved = wasTainted && !taints.contains { $0.key == Taint.failing.key }
        let annotations: [String: String] = json["metadata", "annotations"]?.stringMembers ?? [:]
        reservations = Set(taints.compactMap(\.reservation))
        recordedPool =
            mark == nil ? nil : annotations[Self.poolKey].map { Set($0.split(separator: ",").map(String.init)) }
        func holds(_ type: String) -> Bool {
            conditions.contains { $0["type"]?.string == type && $0["status"] == "True" }
        }
        (corruptsData, isOnHold) = (holds(HardwareCondition.corruptsData), holds(HardwareCondition.onHold))
        machine = Machine(json["status"])
        fence = FenceRecord(annotations, taints: taints, machine: machine)
        hardware = conditions.compactMap(HardwareCondition.init).first { $0.type == HardwareCondition.failing }
    }

    /// Changes when the Node is created again, or another server reports under its name.
    var server: [String] { [uid, machine.uuid, "\(machine.kubeletPort)"] + machine.addresses }
    /// Those of its roles that each need a majority.
    var votingRoles: [String] { ["control-plane", "etcd"].filter { labels["node-role.kubernetes.io/\($0)"] != nil } }
    var isAvoided: Bool { taints.contains { $0.key == Taint.failing.key } }

    /// A merge patch that the API refuses if the node has changed since it was read.
    func patch(annotations: [String: String?], spec: [String: JSONValue] = [:]) -> JSONValue {
        let values: [String: JSONValue] = annotations.mapValues { $0.map(JSONValue.string) ?? .null }
        return [
            "metadata": ["resourceVersion": .string("\(version)"), "annotations": .object(values)],
            "spec": .object(spec),
        ]
    }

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
