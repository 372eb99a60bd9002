import HealthModel

/// What was ordered and has not happened, where no step of the ladder waits for it any more and so none would say it.
extension DecisionEngine {
    mutating func trackDeadlines(_ input: DecisionInput) {
        guard case .view(let view) = input.cluster, let local = view.local else { return }
        if state.held.isEvacuation, !Self.isServed(without: view.localNode, in: view) { aloneAt = input.now }
        // An intent that was followed holds the peers back, and so must not outlast its deadline, whatever our health is by then.
        if let own = announced, own.published, isLate(.evacuate, after: (own.publishedAt ?? own.at).age(at: input.now))
        {
            announced = nil
        }
        // By our own clock: the time in the drain's mark is the wall clock's, which may be stepped.
        let isDrained = local.standby && local.standbyMark.map { $0.owner != Self.markOwner } == true
        drainedSince = isDrained ? drainedSince ?? input.now : nil
    }

    /// For how long the workload has had to leave, and a node to go to.
    func evacuationAge(_ input: DecisionInput) -> Duration {
        let age = state.evacuatedAt?.age(at: input.now, boot: input.boot) ?? .zero
        return aloneAt.map { min(age, $0.age(at: input.now)) } ?? age
    }

    /// Of a node that is still failing.
    /// - Parameter gate: that of the standby which would move what is bound here; empty if nothing is.
    func overdueAlarm(_ names: String, behind gate: [GateAnswer], _ input: DecisionInput, _ view: ClusterView) -> String
    {
        let advice =
            gate.closed.isEmpty
            ? "look for constraints with crm_simulate -LS, and for what is unmanaged or failed on the peer with crm_mon -rf"
            : "it is bound here, and a standby waits for this: \(gate.closedInWords)"
        return
            "\(view.localNode) was to be evacuated \(evacuationAge(input).wholeMilliseconds / 1000) s ago and still runs "
            + "\(names); \(advice)"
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
            guard isLate(.standby, after: drainedSince.age(at: input.now) - view.migrationAllowance) else { return [] }
            return ["\(view.localNode) was drained and still runs \(names); \(advice)"]
        }
        guard case .integer(...RungValue.evacuate) = local.transientHealth,
            Self.isServed(without: view.localNode, in: view),
            isLate(.evacuate, after: evacuationAge(input) - view.migrationAllowance)
        else { return [] }
        var alarms: [String] = []
        // Of a failing node the ladder says it (`overdueAlarm`). On one that is well again nothing must leave, but nothing may hang either.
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
