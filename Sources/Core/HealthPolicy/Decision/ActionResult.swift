import HealthModel

/// A finished action, as the components receive it.
struct ActionResult {
    let action: Action
    let outcome: ActionOutcome
    /// What it was decided on.
    let input: DecisionInput

    var mayHaveTakenEffect: Bool { outcome.succeeded || outcome.status == .unconfirmed }
    var stamp: Stamp { Stamp(boot: input.boot, at: outcome.finishedAt, node: input.view?.localNode ?? "") }
}
