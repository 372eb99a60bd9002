internal import AgentAPI
internal import HealthModel

/// What is wrong according to one poll of the daemon.
struct Problems: Sendable {
    var present: [Notice]
    /// The ids of failed parts and offline peers, which are worse than failing or silent ones.
    private(set) var lost: Set<String> = []
    private var isHealthUnknown: Bool = false
    /// The poll cannot determine these, so their absence resolves nothing.
    private var unknownKinds: Set<Notice.Kind> = []
    private var unknownIDs: Set<String> = []

    init(daemonError: String, node: String, at time: Int64) {
        present = [
            Notice(
                .daemon, key: "unreachable", .critical, node: node, component: "forewarnd",
                summary: "forewarnd does not answer", evidence: [daemonError],
                action: "Hardware faults on this node are not reported until it answers again.",
                advice: "Run systemctl status forewarnd and journalctl -u forewarnd on \(node).", at: time)
        ]
        unknownKinds = [.finding, .alarm, .peer]
    }

    init(_ status: StatusDocument, peers: PeerMemory, at time: Int64) {
        let serious: [FindingDocument] = status.assessment.findings.filter { $0.severity > .advisory }
        let parts: [String: [FindingDocument]] = Dictionary(grouping: serious) { Self.part($0.id) }
        present =
            parts.sorted { $0.key < $1.key }.compactMap { Self.notice(part: $0.key, $0.value, status, at: time) }
            + status.peer.compactMap { Self.notice($0, status, peers, at: time) }
            // A silent peer is reported above, with its last known state.
            + (status.alarmDetails ?? []).filter { $0.code.rawValue != "peer-silent" }
            .map { Self.notice($0, status, at: time) }
        // A restarted daemon has to confirm its findings again.
        unknownIDs = Set(parts.keys.map { Notice.id(.finding, key: $0) })
        if status.health == .unknown || !status.assessment.complete { unknownKinds.insert(.finding) }
        if !status.cluster.reachable, status.standalone != true { unknownKinds.formUnion([.peer, .alarm]) }
        isHealthUnknown = status.health == .unknown
        let failed: [FindingDocument] = serious.filter { $0.severity == .failed && $0.confidence == .confirmed }
        lost = Set(failed.map { Notice.id(.finding, key: Self.part($0.id)) })
            .union(status.cluster.nodes.filter { !$0.online }.map { Notice.id(.peer, key: $0.name) })
    }

    func rulesOut(_ problem: Notice) -> Bool {
        // A restarted daemon waits before it raises these alarms again.
        if isHealthUnknown, problem.kind == .alarm, problem.id.contains("health-unknown/") { return false }
        return !unknownKinds.contains(problem.kind) && !unknownIDs.contains(problem.id)
    }

    /// A finding's id without its rule: a reading that crosses the next threshold is still the same problem.
    static func part(_ finding: String) -> String {
        String(finding.drop { $0 != "/" }.dropFirst())
    }

    private static func notice(
        part: String, _ findings: [FindingDocument], _ status: StatusDocument, at time: Int64
    ) -> Notice? {
        let confirmed: [FindingDocument] = findings.filter { $0.confidence == .confirmed }
        guard let worst: FindingDocument = confirmed.first else { return nil }
        let verb: String = worst.severity == .failed ? "has failed" : "is \(worst.severity.rawValue)"
        return Notice(
            .finding, key: part, worst.severity >= .failing ? .critical : .warning, node: status.node,
            component: worst.component, summary: "\(worst.component) \(verb) (\(worst.rule))",
            evidence: confirmed.flatMap(\.evidence), action: response(status), advice: worst.advice,
            at: time - worst.firstSeenMilliseconds / 1000)
    }

    private static func notice(_ alarm: Alarm, _ status: StatusDocument, at time: Int64) -> Notice {
        let code: String = alarm.code.rawValue
        return Notice(
            .alarm, key: "\(code)/\(alarm.subject)", alarm.severity, node: status.node, component: alarm.subject,
            summary: "alarm \(code)" + (alarm.subject.isEmpty ? "" : " (\(alarm.subject))"), evidence: [alarm.message],
            action: response(status), advice: "Run forewarn status on \(status.node); man forewarnd explains \(code).",
            at: time)
    }

    private static func notice(
        _ peer: PeerDocument, _ status: StatusDocument, _ peers: PeerMemory, at time: Int64
    ) -> Notice? {
        guard let node: NodeDocument = status.cluster.nodes.first(where: { $0.name == peer.node }),
            !node.online || peer.freshness != .fresh
        else { return nil }
        let isDrained: Bool = node.standby && node.standbyOwner != StandbyMark.agentOwner
        var evidence: [String] = [peers.lastKnown(of: peer.node, in: status)]
        if node.standby { evidence.append("It is in standby: \(node.standbyReason ?? "no reason recorded")") }
        if node.unclean { evidence.append("It has not been fenced, so its resources cannot start elsewhere") }
        if node.online, let message: String = peer.message { evidence.append(message) }
        return Notice(
            .peer, key: peer.node, isDrained ? .warning : .critical, node: peer.node,
            summary: node.online ? "its Forewarn agent is silent" : "the node is offline", evidence: evidence,
            action: "Nothing can be evacuated from \(status.node) to it. \(status.placement)",
            advice: node.online
                ? "Run systemctl status forewarnd forewarn-actuator on \(peer.node)."
                : "Check its power and console, and run forewarn explain \(peer.node) on \(status.node).", at: time)
    }

    private static func response(_ status: StatusDocument) -> String {
        if status.standalone == true { return "This server is standalone, so nothing is moved." }
        let isActing: Bool = AgentMode(rawValue: status.mode) == .act
        return (isActing ? "" : "Mode \(status.mode) moves nothing. Decision: ") + status.decision.reason
    }
}

extension StatusDocument {
    /// Where the workload runs, as a sentence.
    var placement: String {
        let places: [String] = cluster.resources.filter(\.workload).map {
            "\($0.id) \($0.nodes.isEmpty ? "stopped" : "on " + $0.nodes.joined(separator: " and "))"
        }
        return places.isEmpty ? "" : "Resources when this was noticed: \(places.joined(separator: ", "))."
    }
}
