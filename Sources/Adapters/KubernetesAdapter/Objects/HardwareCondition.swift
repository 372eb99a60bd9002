internal import HealthModel

/// One of the node conditions. They are all that a node may write, so `reason` also says whether a drain is permitted.
struct HardwareCondition: Equatable, Sendable {
    static let degraded: String = "HardwareDegraded"
    static let failing: String = "HardwareFailing"
    static let corruptsData: String = "HardwareCorruptsData"
    static let onHold: String = "ForewarnOnHold"
    static let types: [String] = [onHold, degraded, corruptsData, failing]
    /// Seconds between writes while nothing changes.
    static let heartbeat: Int64 = 61
    /// Seconds after its last write at which a condition counts as unknown.
    static let lifetime: Int64 = 180

    private static let reasons: [(word: String, state: NodeVerdict.State, block: NodeVerdict.Block?)] = [
        ("Healthy", .healthy, nil), ("Degraded", .degraded, nil), ("Recovering", .recovering, nil),
        ("Failing", .evacuate, nil), ("FailingInShadowMode", .evacuate, .mode), ("FailingOnHold", .evacuate, .hold),
        ("FailingAtStartup", .evacuate, .startup),
    ]

    let type: String
    let status: String
    let reason: String
    let message: String
    /// For `HardwareFailing` during an incident, when the latest part failed.
    var changedAt: Int64
    var writtenAt: Int64

    init(_ type: String, _ verdict: NodeVerdict, message: String, at now: Int64) {
        let block: NodeVerdict.Block? = verdict.state == .evacuate ? verdict.blockedBy : nil
        (self.type, self.message, changedAt, writtenAt) = (type, message, now, now)
        reason = Self.reasons.first { $0.state == verdict.state && $0.block == block }?.word ?? "HealthUnknown"
        status =
            switch verdict.state {
            case .unknown: "Unknown"
            case .healthy: "False"
            case _ where type == Self.corruptsData: verdict.corruptsData ? "True" : "False"
            case .degraded: type == Self.degraded ? "True" : "False"
            case .evacuate, .recovering: "True"
            }
    }

    init(isOnHold: Bool, at now: Int64) {
        (type, changedAt, writtenAt) = (Self.onHold, now, now)
        (status, reason, message) =
            isOnHold
            ? ("True", "OnHold", "The node is neither drained nor fenced until forewarn unhold")
            : ("False", "NoHold", "No hold is set")
    }

    init?(_ json: JSONValue) {
        guard let type: String = json["type"]?.string, Self.types.contains(type) else { return nil }
        (self.type, status) = (type, json["status"]?.string ?? "")
        (reason, message) = (json["reason"]?.string ?? "", json["message"]?.string ?? "")
        changedAt = KubeTime.seconds(json["lastTransitionTime"]) ?? 0
        writtenAt = KubeTime.seconds(json["lastHeartbeatTime"]) ?? 0
    }

    var json: JSONValue {
        [
            "type": .string(type), "status": .string(status), "reason": .string(reason), "message": .string(message),
            "lastTransitionTime": .string(KubeTime.text(changedAt)),
            "lastHeartbeatTime": .string(KubeTime.text(writtenAt)),
        ]
    }

    var block: NodeVerdict.Block? { Self.reasons.first { $0.word == reason }?.block }

    func hasLapsed(at now: Int64) -> Bool { abs(now - writtenAt) >= Self.lifetime }

    func state(at now: Int64) -> NodeVerdict.State {
        hasLapsed(at: now) ? .unknown : Self.reasons.first { $0.word == reason }?.state ?? .unknown
    }
}
