package import HealthModel
package import HealthPolicy

/// Chosen by the driver; unique among the commands that have not had their last answer.
package typealias CommandID = UInt64

package enum OperatorCommand: Sendable {
    case hold(owner: String, reason: String, duration: Duration?)
    case unhold
    case clear
    case clearParts([Component])
    case acknowledge(component: String)
    case revokeAcknowledgement([Component])
    case verdict(entry: Int, DecisionLedger.Verdict, owner: String)
    case cluster(ClusterCommand)
}

/// A command that needs Pacemaker, and so runs between two evaluations. It works in every mode.
package enum ClusterCommand: Sendable {
    case drain(node: String, mark: StandbyMark, options: DrainOptions, isDryRun: Bool)
    case undrain(node: String, owner: String, isDryRun: Bool)
    /// Reads the cluster, to follow the progress of one of the above.
    case read
}

/// A command's last answer is `finished`, `unplanned` or `alreadyHeld`.
package enum CommandAnswer: Sendable {
    /// The command has begun another request, so its timeout starts again.
    case working
    /// Comes before anything is changed.
    case planned(DrainPlan)

    case holdSet(DecisionState.OperatorHold)
    case alreadyHeld(DecisionState.OperatorHold)
    /// nil if there was no hold.
    case holdLifted(DecisionState.OperatorHold?)
    case cleared(ClearResult)
    case acknowledged(AcceptResult)
    /// False if nothing was acknowledged.
    case revoked(Bool)
    /// nil if there is no such entry.
    case judged(DecisionLedger.Entry?)
    /// The state has been saved, or that has failed. nil if the cluster was not changed.
    case finished(ActionOutcome?)
    /// No plan could be made, for this reason.
    case unplanned(String)
}
