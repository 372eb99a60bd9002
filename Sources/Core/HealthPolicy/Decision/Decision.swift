package import HealthModel

/// What the engine concludes from one input, with everything needed to explain it. The same input gives the same bytes,
/// whether it is then carried out or only recorded (I9).
package struct Decision: Encodable, Equatable, Sendable {
    package enum Step: Codable, Equatable, Sendable {
        /// Nothing to do until something changes; the reason says what stands in the way, if anything does.
        case wait
        /// The cluster has to be read (again) first.
        case refresh
        /// `crm_simulate` has to be asked first.
        case preview(PreviewRequest)
        case act(Action)
    }

    package var decidedAt: MonotonicInstant
    /// The rung that the assessment calls for.
    package var wanted: Rung
    /// The rung that the node is on.
    package var held: Rung
    /// The findings that call for it, by id.
    package var causes: [String]
    /// One sentence: what is decided and why.
    package var reason: String
    /// Every question of the gate that was asked, with answer and evidence; empty where no gate stood in the way.
    package var gate: [GateAnswer]
    package var step: Step
    /// The messages of `alarmDetails`; a member of the journal's format.
    package var alarms: [String]
    /// When to look again even if nothing happens; nil for the ordinary period.
    package var recheckAt: MonotonicInstant?
    /// What `reason` and `gate` are about.
    package var basis: DecisionReason = .ownHealth
    /// The alarms with code, subject and severity. Each ID occurs once.
    package internal(set) var alarmDetails: [Alarm] = []

    /// An alarm already reports this node's fault and what blocks the response to it.
    package var reportsFault: Bool {
        alarmDetails.contains {
            [.evacuationBlocked, .powerOffBlocked, .onlyGoodCopy, .restartedWithFault].contains($0.code)
        }
    }
}

/// What a decision is about. Code branches on this, never on the text of a reason.
package enum DecisionReason: Codable, Equatable, Sendable {
    case ownHealth
    /// A peer's request to be powered off.
    case powerOffRequest(node: String)
    case failedMigration(resource: String)
}

/// One answered question of the gate.
package struct GateAnswer: Codable, Equatable, Sendable {
    package enum Verdict: String, Codable, Sendable {
        case yes
        case no
        /// Could not be told; counts as no.
        case unknown
    }

    package var question: GateQuestion
    package var verdict: Verdict
    /// One sentence of evidence.
    package var evidence: String
    /// Age of the evidence in milliseconds; nil where it has none.
    package var ageMilliseconds: Int64?

    package init(
        _ question: GateQuestion, _ verdict: Verdict, _ evidence: String, ageMilliseconds: Int64? = nil
    ) {
        self.question = question
        self.verdict = verdict
        self.evidence = evidence
        self.ageMilliseconds = ageMilliseconds
    }
}

extension [GateAnswer] {
    /// Unknown is no, and an empty gate is not open.
    package var isOpen: Bool { !isEmpty && allSatisfy { $0.verdict == .yes } }
    package var closed: [GateAnswer] { filter { $0.verdict != .yes } }
    /// Closed only because the cause is getting better: nothing for a person to mend, unless no reading ends it for an hour.
    var isReceding: Bool {
        closed.map(\.question) == [.causeStands] && closed.allSatisfy { $0.ageMilliseconds ?? 0 < 3_600_000 }
    }
    /// "quorate: the partition has no quorum; budget: ..."
    package var closedInWords: String {
        closed.map { "\($0.question.rawValue): \($0.evidence)" }.joined(separator: "; ")
    }
    /// The same without the checks' names, for an alarm.
    var obstacles: String { closed.map(\.evidence).joined(separator: "; ") }
}
