import HealthModel

/// What was ordered and has not happened, where no step of the ladder waits for it any more and so none would say it.
extension DecisionEngine {
    /// By our own clock: the time in the drain's mark is the wall clock's, which may be stepped.
    mutating func trackDrain(_ input: DecisionInput) {
        guard case .view(let view) = input.cluster, let local = view.local else { return }
        let isDrained = local.standby && local.standbyMark.map { $0.owner != Self.markOwner } == true
        drainedSince = isDrained ? drainedSince ?? input.now : nil
    }

    /// - Parameter choice: nil while the node's health is unknown.
    func stalledAlarms(_ choice: LadderChoice?, _ input: DecisionInput, _ view: ClusterView, _ local: NodeView)
        -> [String]
    {
        guard drainedSince != nil || state.held.isEvacuation else { return [] }
        let names = Self.workload(on: view.localNode, in: view).map(\.id).joined(separator: ", ")
        guard !names.isEmpty else { return [] }
        let advice = "crm_mon -rfj shows what hangs or has failed"
        if let drainedSince {
            guard isLate(.standby, after: drainedSince.age(at: input.now)) else { return [] }
            return ["\(view.localNode) was drained and still runs \(names); \(advice)"]
        }
        guard case .integer(...RungValue.evacuate) = local.transientHealth,
            Self.isServed(without: view.localNode, in: view),
            isLate(.evacuate, after: state.evacuatedAt?.age(at: input.now, boot: input.boot) ?? .zero)
        else { return [] }
        var alarms: [String] = []
        // Of a failing node the ladder says it. On one that is well again nothing must leave, but nothing may hang either.
        if choice.map({ !$0.rung.isEvacuation && view.transition != .idle }) ?? true {
            alarms.append("The evacuation of \(view.localNode) is overdue, and it still runs \(names); \(advice)")
        }
        // Nobody is to be told how to keep a workload where it is corrupted.
        if state.hold != nil || anyPeerSays({ $0.hold == true }), !input.assessment.corruptsData, !isMarked(local) {
            alarms.append(
                "The hold does not take back the evacuation of \(view.localNode): Pacemaker moves \(names) as soon as it can; "
                    + "to keep that from happening, use its maintenance mode")
        }
        return alarms
    }
}
