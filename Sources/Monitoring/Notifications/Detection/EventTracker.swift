internal import AgentAPI
internal import HealthModel

/// Finds new evacuations and fencings in the daemon's ledger and Pacemaker's history. Both are records rather than states,
/// so an event between two polls, or while this service was stopped, is still found.
struct EventTracker: Codable, Equatable, Sendable {
    private enum Phase: String {
        case blocked, recorded, failed, started, done
    }

    private struct Failure: Codable, Equatable {
        let completed: Int64
        let uptime: Int64
    }

    /// Seconds of the past that a first start notifies.
    private static let lookBack: Int64 = 60
    /// Seconds that a decision in mode act may take to be carried out.
    private static let actionTime: Int64 = 120

    /// What was last notified, by ledger entry and by fenced node.
    private var entries: [Int: String] = [:]
    private var fencings: [String: String] = [:]
    /// Decisions without effect that were notified, by active problem. A hovering reading repeats them in the ledger.
    private var ineffective: [String: Set<String>] = [:]
    /// The uptime at which a ledger entry was first seen without an outcome.
    private var undecided: [Int: Int64]?
    /// The failed fencing that was last notified, by node.
    private var failures: [String: Failure]?
    /// The last network outage that was notified.
    private var outage: NetworkOutage?
    /// Older events are history.
    private var horizon: Int64

    init(startingAt time: Int64) {
        horizon = time - Self.lookBack
    }

    /// Call at each poll, also during a mute. Once the clock has gone back that far, a time no longer tells history from news.
    mutating func read(wall: Int64) { if wall < horizon { horizon = 0 } }

    mutating func update(
        _ ledger: LedgerDocument, _ status: StatusDocument, peers: PeerMemory, active: [String: Notice], uptime: Int64
    ) -> [Notice] {
        ineffective = ineffective.filter { active[$0.key] != nil }
        read(wall: ledger.wall)
        var events: [Notice] = []
        let requests: [LedgerDocument.Entry] = ledger.withoutMove.filter { $0.rung == Rung.powerOff.rawValue }
        let all: [LedgerDocument.Entry] = ledger.entries + requests
        entries = entries.filter { number, _ in all.contains { $0.number == number } }
        undecided = undecided?.filter { number, _ in all.contains { $0.number == number && !$0.carriedOut } }
        for entry in all where status.standalone != true {
            let seen: Int64 = undecided?[entry.number] ?? uptime
            let age: Int64 = Clocks(wall: ledger.wall, uptime: uptime).age(of: entry.wall, uptime: seen)
            guard let phase: Phase = Self.phase(of: entry, age: age, in: ledger) else {
                undecided = (undecided ?? [:]).merging([entry.number: seen]) { $1 }
                continue
            }
            let mark: String = "\(entry.wall) \(phase.rawValue)"
            let isOver: Bool = !status.assessment.findings.contains { entry.causes.contains($0.id) }
            let isRehearsal: Bool = entry.causes == [TestFault.findingID]
            // Nothing has to leave a node that has booted with a fault. A power-off that is held up has its own alarm.
            if phase == .blocked, !requests.contains(entry), entry.follows == nil, !status.cluster.resources.isEmpty,
                status.workload(on: status.node).isEmpty
            {
                if isOver { entries[entry.number] = mark }
                continue
            }
            guard entries.updateValue(mark, forKey: entry.number) != mark else { continue }
            if isRehearsal, isOver, !entry.carriedOut { continue }
            if !entry.carriedOut, entry.wall >= horizon, let cause: String = entry.causes.first {
                let problem: String = Notice.id(.finding, key: ProblemDocument.id(ofFinding: cause))
                guard ineffective[problem, default: []].insert("\(phase.rawValue) \(entry.rung ?? "")").inserted else {
                    continue
                }
            }
            var event: Notice = Self.notice(entry, phase, isRequestOfPeer: requests.contains(entry), status)
            if isRehearsal { event.isRehearsal = true }
            let causes: [Notice] = entry.causes.compactMap {
                active[Notice.id(.finding, key: ProblemDocument.id(ofFinding: $0))]
            }
            if let cause: Notice = causes.first(where: { $0.severity == .critical }) {
                (event.incident, event.part) = (cause.incident, cause.part)
                // The fault has paged already. Only a response that goes wrong pages again.
                if ![.blocked, .failed].contains(phase) {
                    (event.severity, event.change) = (.warning, .progress)
                }
            }
            // The notice of the peer's absence pages, and so has a test fault that is over.
            if requests.contains(entry) || event.isRehearsal == true, phase == .done {
                (event.severity, event.change) = (.warning, .progress)
            }
            events.append(event)
        }
        for node in status.cluster.nodes where node.name != status.node {
            guard let record: FencingRecord = node.lastFencing else { continue }
            // Pacemaker retries a failed fencing every few seconds: one notification an hour.
            let mark: String = record.succeeded ? "\(record.completed)" : "failed \(record.completed / 3600)"
            let isReporter: Bool = ReportingDuty(status).reports(node: node.name)
            let absence: Notice? = active[Notice.id(.peer, key: node.name)]
            // The notice of the absence comes within the alarm delay, and says where the services run.
            if record.succeeded, !node.online, absence == nil, isReporter,
                status.peer.contains(where: { $0.node == node.name })
            {
                continue
            }
            let failure: Failure? = record.succeeded ? nil : failures?[node.name]
            let isRepeated: Bool =
                failure.map { $0.completed != record.completed && uptime &- $0.uptime >= 3600 } ?? false
            guard fencings.updateValue(mark, forKey: node.name) != mark || isRepeated else { continue }
            failures = failures ?? [:]
            failures?[node.name] = record.succeeded ? nil : Failure(completed: record.completed, uptime: uptime)
            guard isReporter else { continue }
            var event: Notice = Self.notice(record, of: node, status, peers)
            event.incident = absence?.incident
            if record.succeeded, absence?.severity == .critical { event.change = .progress }
            if record.succeeded, node.crash?.state == .restarting {
                (event.severity, event.change) = (.warning, .progress)
            }
            events.append(event)
        }
        if let last: NetworkOutage = status.cluster.networkOutages?.last, outage.map(last.overlaps) != true {
            outage = last
            // Both nodes know of it, and one message is enough.
            if status.peer.allSatisfy({ $0.node > status.node || $0.lacksAgent == true }) {
                events.append(Self.notice(last, status))
            }
        }
        return events.filter { $0.startedAt >= horizon }
    }

    /// A queued event in the words of this poll. One that is no longer on record keeps its own.
    /// - Returns: nil for a failed fencing that has since been overtaken.
    static func current(_ queued: Notice, _ ledger: LedgerDocument, _ status: StatusDocument, _ peers: PeerMemory)
        -> Notice?
    {
        let key: [Substring] = queued.id.split(separator: "/")
        if key.count == 2, let number: Int = Int(key[1]),
            let entry = (ledger.entries + ledger.withoutMove).first(where: {
                $0.number == number && $0.wall == queued.startedAt
            }),
            let phase: Phase = phase(of: entry, age: .max, in: ledger)
        {
            return queued.rewritten(
                as: notice(entry, phase, isRequestOfPeer: ledger.withoutMove.contains(entry), status))
        }
        guard queued.kind == .fencing, key.count == 3,
            let node = status.cluster.nodes.first(where: { $0.name == queued.node })
        else { return queued }
        if queued.hasFailed == true,
            status.cluster.networkOutages?.contains(where: { $0.covers(queued.startedAt) }) == true
        {
            return nil
        }
        guard let record: FencingRecord = node.lastFencing else { return queued }
        let now: Notice = notice(record, of: node, status, peers)
        guard queued.hasFailed == true else {
            return now.id == queued.id ? queued.rewritten(as: now) : queued
        }
        return record.succeeded ? nil : queued.rewritten(as: now)
    }

    var isBlockSent: Bool { ineffective.values.joined().contains { $0.hasPrefix(Phase.blocked.rawValue) } }

    /// nil while the outcome is open.
    private static func phase(of entry: LedgerDocument.Entry, age: Int64, in ledger: LedgerDocument) -> Phase? {
        guard entry.carriedOut else {
            if entry.stoppedBy != nil { return .blocked }
            return ledger.mode == .act && age < actionTime ? nil : .recorded
        }
        guard entry.underWay == true || ["confirmed", "already"].contains(entry.outcome) else { return .failed }
        return entry.unfinished == true ? .started : .done
    }

    private static func notice(
        _ entry: LedgerDocument.Entry, _ phase: Phase, isRequestOfPeer: Bool, _ status: StatusDocument
    ) -> Notice {
        let isEvacuation: Bool = !isRequestOfPeer && entry.follows == nil
        let subject: String =
            isEvacuation ? "evacuation" : isRequestOfPeer ? "power-off of its peer" : "power-off request"
        let blockers: [String] = (entry.stoppedBy ?? [:]).values.sorted()
        let (outcome, action): (String, String) =
            switch phase {
            case .blocked:
                (
                    "is blocked",
                    FaultResponse(status).blocks.isEmpty
                        ? "Blocked because \(blockers.joined(separator: "; "))."
                        : FaultResponse(status).consequence ?? ""
                )
            case .recorded where status.mode == .act:
                ("was decided but not carried out", "The \(subject) was called off, or decided in another mode.")
            case .recorded:
                (
                    "was decided but not carried out",
                    "Would have carried out the \(subject); the mode is \(status.mode)."
                )
            case .failed: ("is not confirmed", "Attempted the \(subject); result: \(entry.outcome ?? "unknown").")
            case .started: ("has started", "Asked Pacemaker to move the workload.")
            case .done where entry.wasEmpty == true && isEvacuation:
                ("is not needed", "The node is empty, and gets no services until it is repaired.")
            case .done: ("is complete", isEvacuation ? "" : "Carried out the \(subject).")
            }
        let cause: FindingDocument? = status.assessment.findings.first { entry.causes.contains($0.id) }
        let explain: String = "Run forewarn explain --at \(Notice.timestamp(entry.wall + 1)) on \(status.node)."
        return Notice(
            isEvacuation ? .evacuation : .fencing, key: "\(entry.number)", .critical, node: status.node,
            component: cause?.component ?? "", summary: "\(subject) \(outcome)",
            evidence: entry.evidence ?? entry.causes.map(Finding.label),
            action: [action, status.placement].filter { !$0.isEmpty }.joined(separator: " "),
            advice: isRequestOfPeer && phase == .done ? "" : cause?.advice ?? explain,
            at: entry.wall)
    }

    private static func notice(_ outage: NetworkOutage, _ status: StatusDocument) -> Notice {
        Notice(
            .fencing, key: "network/\(outage.endedAt)", .warning, node: status.node,
            summary: "the network failed, and both nodes kept running", evidence: [outage.sentence],
            action: "Neither node was powered off. \(status.placement)",
            advice: "If no switch was restarted on purpose, check the switch and the cables.", at: outage.endedAt)
    }

    private static func notice(
        _ record: FencingRecord, of member: NodeDocument, _ status: StatusDocument, _ peers: PeerMemory
    ) -> Notice {
        let node: String = member.name
        var notice: Notice = Notice(
            .fencing, key: "\(node)/\(record.completed)", .critical, node: node,
            summary: record.succeeded ? "the node was fenced (\(record.action))" : "fencing failed (\(record.action))",
            evidence: peers.evidence(about: member, in: status),
            action:
                "Pacemaker \(record.succeeded ? "confirmed" : "could not confirm") the fencing. \(status.placement)",
            advice: record.succeeded
                ? status.step(about: node)?.text ?? "Nothing: the node is back."
                : "Its resources cannot be recovered until it is fenced: run forewarn test-fence \(node) on \(status.node). "
                    + "If it cannot be fenced: \(ManualFencing.steps(for: node)).",
            at: record.completed)
        if !record.succeeded { notice.hasFailed = true }
        return notice
    }
}
