/// What `GET /v1/explain?at=SECONDS` answers: what stood at a time that is over, from the journal.
package struct PastDocument: Codable, Equatable, Sendable {
    package static let currentSchema = "forewarn.explain-past/1"

    /// Something that was found and not yet gone.
    package struct Found: Codable, Equatable, Sendable {
        package var finding: String
        package var rule: String
        package var component: String
        package var severity: String
        package var confidence: String
        package var scope: String
        package var consequence: String
        package var latched: Bool
        package var evidence: [String]
        /// Seconds since 1970: when it was found first, and when enough readings agreed.
        package var firstSeen: Double
        package var confirmedAt: Double?
        /// Points that it took from the score; nil if the journal does not say.
        package var penalty: Int?

        package init(
            finding: String, rule: String, component: String, severity: String, confidence: String, scope: String,
            consequence: String, latched: Bool, evidence: [String], firstSeen: Double, confirmedAt: Double?,
            penalty: Int? = nil
        ) {
            self.finding = finding
            self.rule = rule
            self.component = component
            self.severity = severity
            self.confidence = confidence
            self.scope = scope
            self.consequence = consequence
            self.latched = latched
            self.evidence = evidence
            self.firstSeen = firstSeen
            self.confirmedAt = confirmedAt
            self.penalty = penalty
        }
    }

    package var schema: String
    package var node: String
    /// Seconds since 1970: the time that was asked for, and the first that the journal knows of.
    package var at: Double
    package var begins: Double
    /// When the daemon had started that ran then; nil if the journal begins later than it.
    package var startedAt: Double?
    /// The daemon did not run then: when it had stopped.
    package var stoppedAt: Double?
    /// The daemon ended without a word some time after this, and may not have run then: all else is as of this time.
    package var lastSignOfLife: Double?
    /// true if the clock was set back across this time, and showed it more than once.
    package var isAmbiguous: Bool?
    /// The other node that was asked for; all else is of `node`, which answers.
    package var about: About?
    /// nil where the journal does not say.
    package var mode: String?
    package var health: String
    package var score: Int?
    /// Worst first.
    package var findings: [Found]
    /// The decision in force; nil if none had been made since the daemon started.
    package var decision: JournalDocument?
    package var gate: [GateDocument]
    /// Of the decision: sentences that stood then.
    package var alarms: [String]
    /// Alarms written down in the hour before; the journal does not say when one was over.
    package var alarmsSaid: [JournalDocument]
    /// The newest word of a person about a hold.
    package var hold: JournalDocument?
    /// What was done on the decision in force, and how it ended, also after the time.
    package var actions: [JournalDocument]
    /// What was written down around the time, oldest first.
    package var journal: [JournalDocument]
    /// What would have been decided otherwise, and what would have had to change for it.
    package var changes: [String]
    /// The evacuation that begins within a second after the time, or else the one that held then, or else one that begins
    /// within a minute; nil for none.
    package var evacuation: Evacuation?

    package init(
        node: String, at: Double, begins: Double, startedAt: Double?, mode: String?, health: String, score: Int?,
        findings: [Found], decision: JournalDocument?, gate: [GateDocument], alarms: [String],
        alarmsSaid: [JournalDocument], hold: JournalDocument?, actions: [JournalDocument], journal: [JournalDocument],
        changes: [String] = []
    ) {
        schema = PastDocument.currentSchema
        self.node = node
        self.at = at
        self.begins = begins
        self.startedAt = startedAt
        self.mode = mode
        self.health = health
        self.score = score
        self.findings = findings
        self.decision = decision
        self.gate = gate
        self.alarms = alarms
        self.alarmsSaid = alarmsSaid
        self.hold = hold
        self.actions = actions
        self.journal = journal
        self.changes = changes
    }
}

extension PastDocument {
    /// A move takes a second or two, and then the decision in force is to wait: this keeps what allowed it.
    package struct Evacuation: Codable, Equatable, Sendable {
        /// The one with which it began.
        package var decision: JournalDocument
        package var gate: [GateDocument]
        /// What was done from then on, and how it ended.
        package var actions: [JournalDocument]
        /// true if it was announced and taken back, and moved nothing; nil is no.
        package var calledOff: Bool?

        package init(decision: JournalDocument, gate: [GateDocument], actions: [JournalDocument], calledOff: Bool?) {
            self.decision = decision
            self.gate = gate
            self.actions = actions
            self.calledOff = calledOff
        }
    }

    /// What one node's journal holds of another, which may be off and unable to answer for itself.
    package struct About: Codable, Equatable, Sendable {
        package var node: String
        /// The newest entries that concern it up to that time, oldest first.
        package var journal: [JournalDocument]

        package init(node: String, journal: [JournalDocument]) {
            self.node = node
            self.journal = journal
        }
    }
}
