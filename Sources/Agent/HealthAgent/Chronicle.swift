internal import AgentCore
internal import FoundationEssentials
internal import HealthModel
internal import HealthPolicy

/// Tells transitions from levels: what was written down once is not written again while it stands.
struct Chronicle: Sendable {
    struct Note: Equatable, Sendable {
        var kind: JournalEntry.Kind
        var message: String
        var detail: JSONValue
    }

    private var known: [String: Finding] = [:]
    private var health: NodeHealth?
    private var points: Int?
    /// What the decision rests on, and the steps that were written down since it has been so: an action that is refused
    /// again and again alternates with the waiting in between.
    private var situation: String?
    private var told: Set<String> = []
    private var activeAlarms: [Alarm] = []
    /// Requests of peers that were written down.
    private var knownRequests: Set<String> = []

    // MARK: - Health

    mutating func changes(_ assessment: Assessment) -> [Note] {
        var notes: [Note] = []
        var present: [String: Finding] = [:]
        for finding in assessment.findings where present[finding.id] == nil {
            present[finding.id] = finding
            let before = known[finding.id]
            if before == nil { notes.append(note(.firstBad, finding, finding.evidence.first ?? finding.rule)) }
            if finding.confidence == .confirmed, before?.confidence != .confirmed {
                notes.append(note(.confirmed, finding, finding.evidence.first ?? finding.rule))
            } else if let before, !Chronicle.weighsTheSame(before, finding) {
                let words =
                    "\(finding.severity.rawValue), \(finding.confidence.rawValue)\(finding.latched ? ", latched" : "")"
                notes.append(note(.changed, finding, "\(finding.label) is now \(words), \(finding.penalty) points"))
            }
        }
        for finding in known.values.sorted(by: { $0.id < $1.id }) where present[finding.id] == nil {
            notes.append(note(.gone, finding, "\(finding.label) is no longer found"))
        }
        known = present
        if health != assessment.health {
            let before = health?.rawValue ?? "unknown"
            let score = assessment.score.map { JSONValue.integer(Int64($0.points)) } ?? .null
            if health != nil || assessment.health != .unknown {
                notes.append(
                    Note(
                        kind: .health, message: "This node is \(assessment.health.rawValue), it was \(before)",
                        detail: ["from": .string(before), "to": .string(assessment.health.rawValue), "score": score]))
            }
            health = assessment.health
        } else if let score = assessment.score?.points, score != points {
            notes.append(
                Note(
                    kind: .score, message: "This node is still \(assessment.health.rawValue), with \(score) points",
                    detail: ["score": .integer(Int64(score))]))
        }
        points = assessment.score?.points
        return notes
    }

    /// Evidence and times change with every reading, and are no transition.
    private static func weighsTheSame(_ one: Finding, _ other: Finding) -> Bool {
        one.severity == other.severity && one.confidence == other.confidence && one.scope == other.scope
            && one.consequence == other.consequence && one.latched == other.latched && one.penalty == other.penalty
    }

    private func note(_ kind: JournalEntry.Kind, _ finding: Finding, _ message: String) -> Note {
        Note(
            kind: kind, message: message,
            detail: [
                "finding": .string(finding.id), "rule": .string(finding.rule),
                "component": .string(finding.component.name), "severity": .string(finding.severity.rawValue),
                "confidence": .string(finding.confidence.rawValue), "scope": .string(finding.scope.rawValue),
                "consequence": .string(finding.consequence.rawValue), "latched": .bool(finding.latched),
                "penalty": .integer(Int64(finding.penalty)),
                "evidence": .array(finding.evidence.map(JSONValue.string)),
                "observed_ms": .integer(finding.lastSeen.nanoseconds / 1_000_000),
            ])
    }

    // MARK: - Decisions

    /// A decision is written down when its causes, its rung or the closed questions of its gate change, and else each step
    /// once. A read or a simulation on the way to it is not.
    mutating func decided(_ decision: Decision, carriedOut: Bool) -> Note? {
        switch decision.step {
        case .refresh, .preview: return nil
        case .wait, .act: break
        }
        let closed = decision.gate.closed.map(\.question.rawValue)
        let key = "\(decision.causes)|\(closed)|\(decision.held.rawValue)"
        if key != situation { (situation, told) = (key, []) }
        guard told.insert(decision.step.word).inserted else { return nil }
        return Note(
            kind: .decision, message: decision.reason,
            detail: [
                "step": .string(decision.step.word), "wanted": .string(decision.wanted.rawValue),
                "held": .string(decision.held.rawValue), "causes": .array(decision.causes.map(JSONValue.string)),
                "gate": .array(decision.gate.map(Chronicle.answer)), "carried_out": .bool(carriedOut),
                "decision": Chronicle.json(decision),
            ])
    }

    /// What follows is another attempt at something else, or the same thing anew.
    mutating func actionSucceeded() { told = [] }

    /// The decision itself, every byte of it: a dry run records the same (I9).
    private static func json(_ decision: Decision) -> JSONValue {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        // Only a number that is not finite cannot be encoded, and a decision holds none.
        guard let data = try? encoder.encode(decision),
            let value = try? JSONDecoder().decode(JSONValue.self, from: data)
        else { return .null }
        return value
    }

    private static func answer(_ answer: GateAnswer) -> JSONValue {
        [
            "question": .string(answer.question.rawValue), "verdict": .string(answer.verdict.rawValue),
            "evidence": .string(answer.evidence),
            "age_ms": answer.ageMilliseconds.map(JSONValue.integer) ?? .null,
        ]
    }

    // MARK: - Alarms

    /// An alarm is journalled when it is raised, when its severity changes, and when it clears, with its last message.
    mutating func alarms(_ present: [Alarm]) -> [Note] {
        defer { activeAlarms = present }
        let cleared: [Alarm] = activeAlarms.filter { old in !present.contains { $0.id == old.id } }
        let raised: [Alarm] = present.filter { new in
            !activeAlarms.contains { $0.id == new.id && $0.severity == new.severity }
        }
        return cleared.map { Self.note(.alarmCleared, $0) } + raised.map { Self.note(.alarm, $0) }
    }

    static func note(_ kind: JournalEntry.Kind, _ alarm: Alarm, adding more: [String: String] = [:]) -> Note {
        let detail: [String: String] = [
            "code": alarm.code.rawValue, "subject": alarm.subject, "severity": alarm.severity.rawValue,
        ]
        return Note(
            kind: kind, message: kind == .alarmCleared ? "Cleared: \(alarm.message)" : alarm.message,
            detail: .object(detail.merging(more) { $1 }.mapValues(JSONValue.string)))
    }

    // MARK: - Requests

    /// A peer asks to be switched off.
    mutating func requests(_ statements: [NodeStatement], besides local: String) -> [Note] {
        var notes: [Note] = []
        for entry in statements where entry.node != local {
            guard case .statement(let statement) = entry.reading, let request = statement.powerOff,
                knownRequests.insert("\(entry.node) \(request.nonce)").inserted
            else { continue }
            // Anybody in the cluster's group can write requests: what is remembered of them is bounded.
            if knownRequests.count > 256 { knownRequests.removeAll() }
            notes.append(
                Note(
                    kind: .powerOffRequested, message: "\(entry.node) asks to be powered off: \(request.reason)",
                    detail: [
                        "target": .string(entry.node), "nonce": .string(request.nonce),
                        "reason": .string(request.reason),
                    ]))
        }
        return notes
    }
}
