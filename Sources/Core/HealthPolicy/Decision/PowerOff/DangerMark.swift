import HealthModel

/// The permanent health value in the CIB. It marks a node that can corrupt data, survives a reboot and the loss of the agent's
/// state, and is removed only after an operator's clear.
struct DangerMark: Equatable, Sendable {
    /// Not restored at a start: a dangerous finding may have followed the clear without being saved.
    private var isCleared: Bool = false

    func save(to state: inout DecisionState) { state.mayLiftMark = isCleared ? true : nil }

    func isSet(on local: NodeView) -> Bool { local.carriesMark && !isCleared }

    /// nil if the value is correct.
    func update(for dangerous: [Finding], _ context: DecisionContext) -> Proposal? {
        let level: HealthLevel = dangerous.isEmpty && !context.isMarked ? .unmarked : .marked
        guard context.local.permanentHealth.level != level else { return nil }
        let reason = dangerous.first.map { "\($0.label) must survive a reboot" } ?? "no dangerous finding is latched"
        return context.attempt(.record(level), because: reason)
    }

    func reset(_ context: DecisionContext) -> Proposal? {
        update(for: [], context).map(Proposal.wait("Resetting the permanent health value").then)
    }

    /// Keeps a marked node out of service although its agent knows of no fault.
    func block(_ context: DecisionContext) -> Proposal? {
        guard context.isMarked else { return nil }
        let (node, value) = (context.node, context.local.permanentHealth.words)
        return .wait("The permanent health value is \(value), so a dangerous finding was latched here").raising(
            .dangerMark,
            "\(node) is flagged for a fault that can corrupt data, of which its agent has no record, so nothing is moved "
                + "there; check the hardware, then run forewarn clear \(node)")
    }

    mutating func cleared() { isCleared = true }

    /// A clear covers only the mark that the operator saw, never a later one.
    mutating func observe(_ input: DecisionInput) {
        if isCleared, input.assessment.corruptsData || input.view?.local?.carriesMark == false { isCleared = false }
    }

    /// Only a failed removal keeps the permission, for its retry.
    mutating func finished(_ result: ActionResult) {
        guard case .recordPermanentHealth = result.action.kind else { return }
        if result.outcome.succeeded || result.action.kind != .record(.unmarked) { isCleared = false }
    }
}
