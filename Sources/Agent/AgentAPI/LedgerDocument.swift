package import HealthModel

/// What `GET /v1/ledger` answers: what was decided, and what it was worth.
package struct LedgerDocument: Codable, Equatable, Sendable {
    package static let currentSchema = "forewarn.ledger/1"

    package struct Entry: Codable, Equatable, Sendable {
        package var number: Int
        /// Seconds since 1970.
        package var wall: Int64
        package var causes: [String]
        package var rules: [String]
        package var value: Int
        /// false: it was only recorded, or stopped.
        package var carriedOut: Bool
        package var outcome: String?
        /// "true", "false" or nil: nobody said yet.
        package var verdict: String?
        /// Where the ladder was to end, what was measured, and the questions of the gate that were answered yes; nil if they
        /// were not recorded.
        package var rung: String?
        package var evidence: [String]?
        package var gate: [String]?
        /// The answers that kept it from beginning, by question; nil where the gate let it pass.
        package var stoppedBy: [String: String]?
        /// The number of the evacuation to which this adds a power-off; nil if it is an evacuation itself.
        package var follows: Int?
        /// It was ordered and did not succeed, or its workload has not been seen running elsewhere since. nil is no.
        package var unfinished: Bool?
        /// It is unfinished, and Pacemaker has the order. nil is no.
        package var underWay: Bool?
        /// The node ran no workload, so it was only marked. nil is no.
        package var wasEmpty: Bool?

        package init(
            number: Int, wall: Int64, causes: [String], rules: [String], value: Int, carriedOut: Bool, outcome: String?,
            verdict: String?, rung: String?, evidence: [String]?, gate: [String]?, stoppedBy: [String: String]?,
            follows: Int? = nil, unfinished: Bool? = nil
        ) {
            self.number = number
            self.wall = wall
            self.causes = causes
            self.rules = rules
            self.value = value
            self.carriedOut = carriedOut
            self.outcome = outcome
            self.verdict = verdict
            self.rung = rung
            self.evidence = evidence
            self.gate = gate
            self.stoppedBy = stoppedBy
            self.follows = follows
            self.unfinished = unfinished
        }
    }

    package struct Rule: Codable, Equatable, Sendable {
        package var rule: String
        package var right: Int
        package var wrong: Int
        /// 0...1.
        package var precision: Double

        package init(rule: String, right: Int, wrong: Int, precision: Double) {
            self.rule = rule
            self.right = right
            self.wrong = wrong
            self.precision = precision
        }
    }

    package var schema: String
    package var node: String
    package var mode: AgentMode
    /// Seconds since 1970, now.
    package var wall: Int64
    /// Evacuations, oldest first.
    package var entries: [Entry]
    /// Decisions that move nothing from this node, oldest first: of the rung "avoid" new resources are kept away from it, of
    /// "power-off" a peer is switched off at its request.
    package var withoutMove: [Entry]
    package var rules: [Rule]
    /// The number of the entry that was stopped and is still called for.
    package var waiting: Int?
    /// How many older entries are no longer kept, and the time of the newest of them where that is known.
    package var forgotten: Int?
    package var forgottenUntil: Int64?
    /// Only `forewarn report` adds it.
    package var timeline: TimelineDocument?

    package init(
        node: String, mode: AgentMode, wall: Int64, entries: [Entry], withoutMove: [Entry], rules: [Rule],
        waiting: Int?,
        forgotten: Int?,
        forgottenUntil: Int64?
    ) {
        schema = LedgerDocument.currentSchema
        self.node = node
        self.mode = mode
        self.wall = wall
        self.entries = entries
        self.withoutMove = withoutMove
        self.rules = rules
        self.waiting = waiting
        self.forgotten = forgotten
        self.forgottenUntil = forgottenUntil
    }
}
