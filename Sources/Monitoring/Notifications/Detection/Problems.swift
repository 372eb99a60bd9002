internal import AgentAPI
internal import HealthModel

/// What is wrong according to one poll of the daemon.
struct Problems: Sendable {
    /// A restarted daemon waits up to five minutes before it raises an alarm again.
    private static let settlingSeconds: Int64 = 330

    var present: [Notice]
    /// The ids of present problems that this node does not begin to report. It still follows one that it has reported.
    private(set) var withheld: Set<String> = []
    /// The ids of offline peers, which are worse than silent ones.
    private(set) var lost: Set<String> = []
    /// The ids of present problems that need no delay.
    private(set) var settled: Set<String> = []
    /// The ids of present problems that usually end by themselves. They begin only if they last much longer.
    private(set) var patient: Set<String> = []
    /// What follows for the cluster when a hardware problem ends.
    private(set) var afterRepair: String?
    /// The daemon's newest record of each hardware problem, by notice id.
    private(set) var records: [String: ProblemDocument] = [:]
    /// By ID, when those problems began that a repair or an operator has ended.
    private(set) var dismissed: [String: [Int64?]] = [:]
    private var otherLevels: [String: [String: Int]] = [:]
    private var keepsRecords: Bool = false
    private var isProtected: Bool = false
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
        let folded: [Alarm] = response.alarms.filter { isBlockSent || !response.blocks.contains($0) }
        let action: String = response.consequence ?? Self.response(status)
        present = open.map {
            Self.notice($0, action: $0.severity >= .failing ? action : Self.noMove(status), status, at: time)
        }
        withheld = Set(open.filter { $0.repeats != nil }.map { Notice.id(.finding, key: $0.id) })
        let absent: [PeerProblem] = status.peer.compactMap { PeerProblem($0, status, peers, at: time) }
        present += absent.map(\.notice)
        (lost, settled) = (
            Set(absent.filter(\.isLost).map(\.notice.id)), Set(absent.filter(\.isSettled).map(\.notice.id))
        )
        afterRepair = status.protection?.pausedUntil.map {
            "\(status.placement) The cluster is protected, and evacuation is paused until \($0)."
        }
        // A silent peer is reported above, with its last known state.
        present += status.alarmDetails.filter { $0.code != .peerSilent && !folded.contains($0) }
            .map { Self.notice($0, status, at: time) }
        let duty: ReportingDuty = ReportingDuty(status)
        for peer in status.peer where !duty.reports(node: peer.node) {
            withheld.insert(Notice.id(.peer, key: peer.node))
        }
        withheld.formUnion(
            status.alarmDetails.filter {
                !duty.reports($0) || $0.facts.has(.duringMoves) && status.cluster.transition != .idle
            }.map { Self.notice($0, status, at: time).id })
        for record in status.problems ?? [] where [.cleared, .replaced, .acknowledged].contains(record.outcome) {
            dismissed[Notice.id(.finding, key: record.id), default: []].append(record.startedAt)
        }
        for record in (status.problems ?? []) + open { records[Notice.id(.finding, key: record.id)] = record }
        unknownIDs = Set(
            status.assessment.findings.map {
                Notice.id(.finding, key: ProblemDocument.id(ofFinding: $0.id, $0.severity))
            }
        )
        .union(folded.map { Self.notice($0, status, at: time).id })
        unknownIDs.formUnion(status.peer.filter { $0.isAwaited == true }.map { Notice.id(.peer, key: $0.node) })
        if status.health == .unknown || !status.assessment.complete { unknownKinds.insert(.finding) }
        if !status.cluster.reachable, status.standalone != true { unknownKinds.formUnion([.peer, .alarm]) }
        (keepsRecords, isHealthUnknown) = (status.problems != nil, status.health == .unknown)
        restartedAt = status.uptimeMilliseconds.flatMap { $0 / 1000 < Self.settlingSeconds ? time - $0 / 1000 : nil }
        let protection: ProtectionProblems = ProtectionProblems(status, beside: present, at: time)
        present += protection.present
        withheld.formUnion(protection.withheld)
        unknownIDs.formUnion(protection.unknown)
        for index in present.indices where status.rehearsal != nil && present[index].kind == .alarm {
            present[index].duringRehearsal = true
        }
        otherLevels = protection.levels
        for problem in absent where problem.hasCause { otherLevels[problem.notice.id] = ["cause": 1] }
        (patient, isProtected) = (
            protection.patient, status.protection.map { $0.state != .notProtected } ?? false
        )
    }

    /// Muted problems neither begin, worsen nor end.
    mutating func hide(_ ids: Set<String>) {
        present.removeAll { ids.contains($0.id) }
        for id in ids { records[id] = nil }
        unknownIDs.formUnion(ids)
    }

    /// How bad each part of a problem is. A rise is notified.
    func levels(of id: String) -> [String: Int] { records[id]?.levels ?? otherLevels[id] ?? [:] }

    /// Whether this poll speaks against a problem that is not present. An alarm that another obstacle hides has not ended,
    /// but status does not show it either. A part that cannot be read keeps its last known state, but an operator may
    /// have ended a pause while the daemon was away.
    func contradicts(_ problem: Notice) -> Bool {
        outcome(of: problem) != nil || problem.kind == .alarm && !unknownKinds.contains(.alarm)
            || ProtectionProblems.isPause(problem.id)
    }

    /// How a problem that is not present has ended; nil if this poll does not show that it has.
    func outcome(of problem: Notice) -> ProblemDocument.Outcome? {
        if let recorded: ProblemDocument.Outcome = records[problem.id]?.outcome { return recorded }
        guard !unknownKinds.contains(problem.kind), !unknownIDs.contains(problem.id) else { return nil }
        if ProtectionProblems.isLoss(problem.id) { return isProtected ? .resolved : nil }
        // These are read from the cluster, so a restarted daemon need not raise them again.
        if ProtectionProblems.isPause(problem.id) || ProtectionProblems.isOutage(problem.id) { return .resolved }
        if problem.kind == .alarm {
            // The ID is "alarm/CODE/SUBJECT".
            let code: Alarm.Code = Alarm.Code(
                rawValue: String(problem.id.split(separator: "/").dropFirst().first ?? ""))
            if isHealthUnknown, AlarmFacts(code).has(.needsHealth) { return nil }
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
        if problem.rule == TestFault.rule { notice.isRehearsal = true }
        if problem.isEvent == true { notice.state = .event }
        return notice
    }

    private static func noMove(_ status: StatusDocument) -> String {
        status.standalone == true && status.platform == nil ? response(status) : "Nothing is moved for this."
    }

    private static func notice(_ alarm: Alarm, _ status: StatusDocument, at time: Int64) -> Notice {
        Notice(
            .alarm, key: "\(alarm.code.rawValue)/\(alarm.subject)", alarm.severity == .critical ? .critical : .warning,
            node: status.node, component: alarm.subject,
            summary: alarm.facts.title + (alarm.subject.isEmpty ? "" : " (\(alarm.subject))"), evidence: [alarm.cause],
            action: alarm.severity == .critical ? status.placement : "",
            advice: alarm.remedy.map { "Run \($0)" } ?? alarm.facts.advice, at: time)
    }

    private static func response(_ status: StatusDocument) -> String {
        let isActing: Bool = status.mode == .act
        if status.platform != nil, status.health != .red { return "Nothing is moved for this now." }
        if status.standalone == true {
            return (status.platform ?? .pacemaker).responseToFailure(
                of: status.node, acts: isActing, isHeld: status.hold != nil)
        }
        guard isActing else { return "Mode \(status.mode) moves nothing. \(status.placement)" }
        // The assessment can be newer than the decision.
        let isRed: Bool = status.health == .red
        let corruptsData: Bool = status.assessment.findings.contains {
            $0.confidence == .confirmed && $0.consequence == .corruptsData
        }
        return status.wanted == .powerOff || (isRed && corruptsData)
            ? "It moves this node's services away, and then has the node powered off, because the fault can corrupt data."
            : !isRed && [.observe, .avoid].contains(status.wanted)
                ? "Nothing is moved for this now." : "It moves this node's services away."
    }
}
