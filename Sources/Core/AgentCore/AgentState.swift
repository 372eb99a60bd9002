package import HealthPolicy

/// What the daemon must still know after a crash or a reboot, in one file: what was decided, and what a person has yet
/// to answer for.
package struct AgentState: Codable, Equatable, Sendable {
    package var decision: DecisionState
    package var assessor: AssessorMemory
    /// The mode that was last run in.
    package var mode: String?
    package var ledger: DecisionLedger?
    /// The version that began this state, or the last that had a full pass on it.
    package var release: String?
    /// Why the state before this one was written over, until a person has reloaded the daemon; nil if none was. It stands here
    /// because this file can be written on a full disk, and no other.
    package var loss: String?
    /// nil without a recent incident.
    package var verdict: VerdictTracker.Record?

    package init(
        decision: DecisionState = DecisionState(), assessor: AssessorMemory = AssessorMemory(), mode: String? = nil,
        ledger: DecisionLedger? = nil, release: String? = nil, loss: String? = nil
    ) {
        self.decision = decision
        self.assessor = assessor
        self.mode = mode
        self.ledger = ledger
        self.release = release
        self.loss = loss
    }
}
