internal import AgentAPI
internal import HealthModel

/// What is wrong according to one poll of the daemon.
struct Problems: Sendable {
    /// A restarted daemon waits up to five minutes before it raises an alarm again.
    private static let settlingSeconds: Int64 = 330
    /// Alarms that the daemon can only raise, or only drop, while it knows the node's health.
    private static let hardwareAlarms: [String] = [
        "node-unhealthy", "health-unknown", "standalone-health-unknown", "evacuation-", "power-off-", "environment-",
        "only-good-copy", "restarted-with-fault", "shutdown-imminent", "last-node-serving", "event-log-full",
    ]

    var present: [Notice]
    /// The ids of present problems that this node does not begin to report. It still follows one that it has reported.
    private(set) var withheld: Set<String> = []
    /// The ids of offline peers, which are worse than silent ones.
    private(set) var lost: Set<String> = []
    /// The daemon's newest record of each hardware problem, by notice id.
    private(set) var records: [String: ProblemDocument] = [:]
    private var otherLevels: [String: [String: Int]] = [:]
    private var keepsRecords: Bool = false
    private var isHealthUnknown: Bool = false
    /// When the daemon started, if that was a moment ago.
    private var restartedAt: Int64?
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

    /// - Parameter isBlockSent: a blocked evacuation has been sent as an event.
    init(_ status: StatusDocument, peers: PeerMemory, isBlockSent: Bool, at time: Int64) {
        let open: [ProblemDocument] = status.openProblems
        let response: FaultResponse = FaultResponse(status)
        let folded: [Alarm] = response.alarms.filter { isBlockSent || $0 != response.blocked }
        let action: String = response.consequence ?? Self.response(status)
        present = open.map {
            Self.notice($0, action: $0.severity >= .failing ? action : Self.noMove(status), status, at: time)
        }
        present += status.peer.compactMap { Self.notice($0, status, peers, at: time) }
        // A silent peer is reported above, with its last known state.
        present += (status.alarmDetails ?? []).filter { $0.code.rawValue != "peer-silent" && !folded.contains($0) }
            .map { Self.notice($0, status, at: time) }
        let duty: ReportingDuty = ReportingDuty(status)
        for peer in status.peer where !duty.reports(node: peer.node) {
            withheld.insert(Notice.id(.peer, key: peer.node))
        }
        withheld.formUnion(
            (status.alarmDetails ?? []).filter { !duty.reports($0) }.map { Self.notice($0, status, at: time).id })
        for record in (status.problems ?? []) + open { records[Notice.id(.finding, key: record.id)] = record }
        unknownIDs = Set(
            status.assessment.findings.map {
                Notice.id(.finding, key: ProblemDocument.id(ofFinding: $0.id, $0.severity))
            }
        )
        .union(folded.map { Self.notice($0, status, at: time).id })
        if status.health == .unknown || !status.assessment.complete { unknownKinds.insert(.finding) }
        if !status.cluster.reachable, status.standalone != true { unknownKinds.formUnion([.peer, .alarm]) }
        (keepsRecords, isHealthUnknown) = (status.problems != nil, status.health == .unknown)
        restartedAt = status.uptimeMilliseconds.flatMap { $0 / 1000 < Self.settlingSeconds ? time - $0 / 1000 : nil }
        lost = Set(status.cluster.nodes.filter { !$0.online }.map { Notice.id(.peer, key: $0.name) })
        let protection: ProtectionProblems = ProtectionProblems(status, beside: present, at: time)
        present += protection.present
        withheld.formUnion(protection.withheld)
        unknownIDs.formUnion(protection.unknown)
        otherLevels = protection.levels
    }

    /// How bad each part of a problem is. A rise is notified.
    func levels(of id: String) -> [String: Int] { records[id]?.levels ?? otherLevels[id] ?? [:] }

    /// How a problem that is not present has ended; nil if this poll does not show that it has.
    func outcome(of problem: Notice) -> ProblemDocument.Outcome? {
        if let recorded: ProblemDocument.Outcome = records[problem.id]?.outcome { return recorded }
        guard !unknownKinds.contains(problem.kind), !unknownIDs.contains(problem.id) else { return nil }
        if problem.kind == .alarm {
            if isHealthUnknown, Self.hardwareAlarms.contains(where: { problem.id.hasPrefix("alarm/\($0)") }) {
                return nil
            }
            if let restartedAt, problem.startedAt < restartedAt { return nil }
        }
        // The record was lost, or the problem was raised before an upgrade.
        return problem.kind == .finding && keepsRecords ? .unobserved : .resolved
    }

    private static func notice(_ problem: ProblemDocument, action: String, _ status: StatusDocument, at time: Int64)
        -> Notice
    {
        var notice: Notice = Notice(
            .finding, key: problem.id,
            problem.severity >= .failing ? .critical : problem.severity == .advisory ? .advisory : .warning,
            node: status.node, component: problem.component, summary: problem.summary, evidence: problem.evidence,
            action: action, advice: problem.advice, at: time - problem.ageMilliseconds / 1000)
        notice.part = problem.part
        if problem.isEvent == true { notice.state = .event }
        return notice
    }

    private static func noMove(_ status: StatusDocument) -> String {
        status.standalone == true || status.wanted != .avoid ? response(status) : "Nothing is moved for this."
    }

    private static func notice(_ alarm: Alarm, _ status: StatusDocument, at time: Int64) -> Notice {
        let code: String = alarm.code.rawValue
        return Notice(
            .alarm, key: "\(code)/\(alarm.subject)", alarm.severity == .critical ? .critical : .warning,
            node: status.node, component: alarm.subject,
            summary: "alarm \(code)" + (alarm.subject.isEmpty ? "" : " (\(alarm.subject))"), evidence: [alarm.message],
            action: response(status), advice: "Run forewarn status on \(status.node); man forewarnd explains \(code).",
            at: time)
    }

    private static func notice(
        _ peer: PeerDocument, _ status: StatusDocument, _ peers: PeerMemory, at time: Int64
    ) -> Notice? {
        guard let node: NodeDocument = status.cluster.nodes.first(where: { $0.name == peer.node }),
            !node.online || peer.freshness != .fresh && (peer.lacksAgent != true || peers.hasReported(peer.node))
        else { return nil }
        let isDrained: Bool = node.standby && node.standbyOwner != StandbyMark.agentOwner
        let shed: Alarm? = status.alarmDetails?.first {
            $0.code == .peerShed && $0.subject == node.name && !node.unclean
        }
        let offlineAdvice: String =
            shed.map { $0.message + "." }
            ?? "Check its power and console, and run forewarn explain \(peer.node) on \(status.node)."
        var evidence: [String] = [peers.lastKnown(of: peer.node, in: status)]
        if node.standby { evidence.append("It is in standby: \(node.standbyReason ?? "no reason recorded")") }
        if node.unclean { evidence.append("It has not been fenced, so its resources cannot start elsewhere") }
        if node.online, let message: String = peer.message { evidence.append(message) }
        return Notice(
            .peer, key: peer.node, isDrained || shed != nil ? .warning : .critical, node: peer.node,
            summary: node.online ? "its Forewarn agent is silent" : "the node is offline", evidence: evidence,
            action: "Nothing can be evacuated from \(status.node) to it. \(status.placement)",
            advice: node.online
                ? "Run systemctl status forewarnd forewarn-actuator on \(peer.node)."
                : offlineAdvice
                    + (node.unclean && status.cluster.quorate
                        ? " If fencing keeps failing: \(ManualFencing.steps(for: peer.node))." : ""),
            at: time)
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
