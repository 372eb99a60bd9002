import HealthModel

/// Keeps this node's location preferences current: an evacuated node covers new resources, and a recovered node removes
/// each preference as soon as that moves nothing. It simulates once for each state of the CIB.
struct PreferenceUpkeep: Equatable, Sendable {
    private var checkedRevision: String?

    mutating func evaluate(_ context: DecisionContext) -> Proposal? {
        let view: ClusterView = context.view
        guard let level = context.local.transientHealth.level,
            level.isEvacuation || context.ownsPreferences,
            view.revision != checkedRevision,
            context.keeper.answers(to: [.quorate, .notInMaintenance, .noTransition]).isOpen
        else { return nil }
        switch context.preview(.preferences(node: context.node)) {
        case .needed(let request): return Proposal(step: .preview(request))
        case .failed(let message):
            return Proposal().raising(
                .simulationFailed, subject: "preferences", severity: .warning,
                "The location preferences of \(context.node) are not updated; check that crm_simulate -LS works: \(message)"
            )
        case .ready(let preview) where preview.changesPreferences == true && preview.changesNothing:
            return context.attempt(
                .updatePreferences, because: "The location preferences of \(context.node) are out of date")
        case .ready:
            checkedRevision = view.revision
            return nil
        }
    }
}
