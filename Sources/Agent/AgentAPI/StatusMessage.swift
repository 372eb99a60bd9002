internal import HealthModel
internal import TerminalText

/// One thing in a status that needs an operator's attention.
package struct StatusMessage: Encodable {
    enum Level: Comparable, Encodable {
        case note, warning, critical

        var label: String {
            switch self {
            case .note: "NOTE"
            case .warning: "WARNING"
            case .critical: "CRITICAL"
            }
        }

        func encode(to encoder: any Encoder) throws { try label.lowercased().encode(to: encoder) }

        var style: TextStyle? { self == .critical ? .red : self == .warning ? .yellow : nil }
    }

    let level: Level
    let text: String

    private init(_ level: Level, _ text: String) {
        self.level = level
        self.text = text
    }

    static let noChannel: String =
        "No notification channel is configured, so nobody is notified. Add a [[channel]] to forewarn.toml."

    /// Most severe first, and each problem once.
    static func all(in status: StatusDocument, _ protection: Protection) -> [StatusMessage] {
        var consequence: String? = FaultResponse(status).consequence
        let messages: [StatusMessage] = status.faults.map {
            problem($0, node: status.node, consequence: consequence.take())
        }
        return (messages + besidesFaults(in: status, protection)).sorted { $0.level > $1.level }
    }

    /// Everything but this node's faulty parts, which the status page shows in more detail.
    package static func besidesFaults(in status: StatusDocument, _ protection: Protection) -> [StatusMessage] {
        let faults: [ProblemDocument] = status.openProblems.filter { $0.severity > .advisory }
        var messages: [StatusMessage] = status.assessment.findings
            .filter { finding in !faults.contains { $0.id == ProblemDocument.id(ofFinding: finding.id) } }
            .map { finding($0, node: status.node) }
        messages += status.peer.compactMap(peer)
        let explained: [String] =
            status.peer.filter { $0.health == .red }.map(\.node)
            + (status.health == .red && !faults.isEmpty ? [status.node] : [])
        messages += protection.reasons.filter {
            !($0.code == .readiness && $0.affects == .evacuation && !$0.isPlanned
                && explained.contains($0.subject))
        }.map {
            StatusMessage(
                $0.isPending == true ? .note : $0.isPlanned || $0.next?.kind == .repair ? .warning : .critical,
                $0.message)
        }
        messages += status.cluster.nodes.flatMap { repairs(of: $0, status, protection) }
        let silent: [String] = status.alarmDetails.filter { $0.code == .peerSilent }.map(\.subject)
        messages += AgentReadiness(status).lostSpares.filter {
            $0.isPlanned || !(explained + silent).contains($0.subject)
        }
        .map { StatusMessage(.warning, $0.message) }
        messages += status.alarmDetails.map {
            StatusMessage($0.severity == .critical ? .critical : .warning, $0.message)
        }
        messages += (status.notifications?.faults ?? []).map { StatusMessage(.warning, $0) }
        if let text: String = status.unfinishedRejoin {
            messages.append(StatusMessage(.warning, "\(text) Run forewarn rejoin."))
        }
        if status.notifications?.channels == [] { messages.append(StatusMessage(.warning, noChannel)) }
        messages += status.assessment.senses.filter { [.never, .stale, .failed].contains($0.freshness) }.map {
            StatusMessage(
                status.health == .unknown ? .warning : .note,
                "\(status.node): no current data from probe \($0.probe). "
                    + ($0.message ?? "See journalctl -u 'forewarn-probe@*'."))
        }
        messages += notes(status, protection).map { StatusMessage(.note, $0) }
        var seen: Set<String> = Set(FaultResponse(status).alarms.map(\.message))
        return messages.filter { seen.insert($0.text).inserted }.sorted { $0.level > $1.level }
    }

    /// Why an absent node crashed, and a rejoin that waits for a person although other copies protect the database.
    private static func repairs(of node: NodeDocument, _ status: StatusDocument, _ protection: Protection)
        -> [StatusMessage]
    {
        var messages: [StatusMessage] = []
        if let crash: CrashReport = node.crash, !node.online, !crash.isOpen {
            messages.append(StatusMessage(crash.state == .fault ? .critical : .note, "\(node.name): \(crash.text)"))
        }
        if let step: NextStep = NextSteps(status: status).step(ofRejoinOn: node), step.kind == .person,
            !protection.reasons.contains(where: { $0.next == step })
        {
            messages.append(StatusMessage(.warning, "A database copy on \(node.name) is out of service. \(step.text)"))
        }
        return messages
    }

    private static func problem(_ problem: ProblemDocument, node: String, consequence: String?) -> StatusMessage {
        let age: String =
            "for \(AgeText.words(problem.ageMilliseconds))" + (problem.observed ? "" : ", no longer visible")
        let sentences: [String?] = [
            "\(node): \(cause(problem)) (\(age)).", problem.advice,
            problem.part.flatMap { $0.isIdentified ? $0.words : nil }.map { "Part: \($0)." }, consequence,
        ]
        return StatusMessage(
            problem.severity == .degraded ? .warning : .critical, sentences.compactMap(\.self).joined(separator: " "))
    }

    /// An advisory or a suspicion.
    private static func finding(_ finding: FindingDocument, node: String) -> StatusMessage {
        let problem: ProblemDocument = ProblemDocument(finding, others: [])
        let age: String =
            finding.confidence == .confirmed ? "for \(AgeText.words(problem.ageMilliseconds))" : "not confirmed"
        return StatusMessage(.note, "\(node): \(cause(problem)) (\(age)). \(problem.advice)")
    }

    /// The first evidence of each finding, with the part's name once.
    private static func cause(_ problem: ProblemDocument) -> String {
        guard problem.isRebuilding != true else { return problem.summary }
        let more: [String] = problem.evidence.prefix(problem.findings.count).dropFirst()
            .map { String($0.trimmingPrefix("\(problem.component): ")) }
        let text: String = ([problem.evidence.first ?? problem.rule] + more)
            .map { $0.hasSuffix(".") ? String($0.dropLast()) : $0 }.joined(separator: "; ")
        return text.contains(problem.component)
            ? text.replacing(problem.component, with: problem.title, maxReplacements: 1) : "\(problem.title): \(text)"
    }

    private static func peer(_ peer: PeerDocument) -> StatusMessage? {
        guard peer.freshness == .fresh else {
            return peer.reason.map { StatusMessage(.warning, "\(peer.node) last reported: \($0.asSentence)") }
        }
        guard peer.health == .yellow || peer.health == .red else { return nil }
        // The reason starts with the escalation level, which adds nothing here.
        let why: String = String(
            (peer.reason ?? "health is \(peer.health.rawValue)").trimmingPrefix("avoid: ").trimmingPrefix("evacuate: "))
        return StatusMessage(
            peer.health == .red ? .critical : .warning, "\(peer.node): \(why.asSentence) Run forewarn status there.")
    }

    private static func notes(_ status: StatusDocument, _ protection: Protection) -> [String] {
        var notes: [String] = []
        if status.decision.underWay != nil, ![.observe, .avoid].contains(status.wanted) {
            notes.append("In progress: \(status.decision.reason.asSentence)")
        }
        let readiness: AgentReadiness = AgentReadiness(status)
        if status.standalone != true {
            notes += readiness.checks.filter { $0.isObstacle && readiness.isPacing($0) }.map(\.message)
        }
        notes += (status.cluster.actions ?? []).prefix(5).compactMap(\.progress).map { "Pacemaker is working: \($0)." }
        notes += (status.notices ?? []) + PlacementText.notes(status.cluster)
        notes += status.peer.filter { $0.lacksAgent == true }.map {
            "Nothing is evacuated to \($0.node), which runs no Forewarn agent."
        }
        notes += ([status.notifications?.mute].compactMap(\.self) + (status.notifications?.partMutes ?? [])).map {
            mute in
            "Notifications\(mute.part.map { " about \($0)" } ?? "") are muted until \(CivilDate.text(mute.until)) UTC (\(mute.reason), by \(mute.owner)). Run forewarn unmute to end that."
        }
        notes += (status.acknowledgements ?? []).map(\.note)
        if protection.state == .monitoringOnly, status.mode == .act {
            notes.append(
                "Pacemaker still fails over after a crash. On the node that is not in mode act, forewarn status says why."
            )
        } else if protection.state == .monitoringOnly {
            notes.append(
                "Pacemaker still fails over after a crash. To move services before one, set policy.mode = \"act\" on \(status.peer.count > 1 ? "every node" : "both nodes")."
            )
        }
        notes += status.cluster.nodes.filter(\.standby).compactMap { node in
            node.standbyUntil.map {
                "The drain of \(node.name) is planned until \(ExplainText.time(Double($0)).prefix(16)) UTC."
            }
        }
        return notes
            + (status.overrides ?? []).map {
                "Override: \($0.summary) (\($0.reason))" + ($0.mismatch.map { ". MATCHES NOTHING: \($0)" } ?? "")
            }
    }
}
