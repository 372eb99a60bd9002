internal import AgentAPI
internal import HealthModel
internal import HealthPolicy

extension AgentSettings.Mode {
    /// Whether an action is carried out, or only recorded.
    func allows(_ action: Action) -> Bool {
        switch action.kind {
        // They only undo what this agent did in mode act: the engine lifts no standby but those before its power-offs.
        case .withdrawPowerOffRequest, .liftStandby: return true
        case .publishHealth(let value) where self == .advise: return value >= RungValue.avoid && !action.countsAsMove
        default: return self == .act
        }
    }

    var words: String {
        switch self {
        case .shadow: "what would be done is decided and recorded, and not done"
        case .advise:
            "what would be done is decided and recorded; new resources are kept away from a node that is not well"
        case .act: "what is decided is done"
        }
    }
}

extension DecisionLoop {
    /// A sick node is told in every mode: where nothing is moved away from it, and where it stands empty and nobody has
    /// noticed that there is no second node any more. nil if the decision's own alarms speak of it, or the move is under way.
    var sickness: String? {
        guard let choice = LadderChoice.wanted(by: assessment), choice.rung.isEvacuation,
            let worst = choice.causes.first,
            !(decision?.alarms ?? []).contains(where: { $0.contains(worst.id) })
        else { return nil }
        let sick = "\(localNode) is sick (\(choice.causes.map(\.id).joined(separator: ", ")))"
        guard case .view(let view) = cluster else {
            return "\(sick), and nothing can be moved away from it while the cluster does not answer"
        }
        guard !DecisionEngine.workload(on: localNode, in: view).isEmpty else {
            return "\(sick) and runs no service now; "
                + (settings.mode == .act
                    ? "nothing is moved to it until it is repaired"
                    : "Pacemaker may start some there all the same, because mode is \(settings.mode.rawValue)")
        }
        guard settings.mode != .act else { return nil }
        return "\(sick), and its services stay on it, because mode is \(settings.mode.rawValue): move them with "
            + "forewarn drain \(localNode), or \(wayToAct)"
    }

    /// Where something else than the configuration has set the mode, it is no use to change that.
    private var wayToAct: String {
        troubles["observe-only"] == nil && troubles["installation"] == nil
            ? "set policy.mode to \"act\"" : "remove the reason for which this agent only observes"
    }

    /// Written down at each start, and told apart when it is another one than before.
    func noteMode() async {
        let mode = settings.mode
        let before = lastMode.flatMap { $0 == mode.rawValue ? nil : $0 }
        let change = before.map { ", it was \($0)" } ?? ""
        // The fencer has it, and cannot be called back.
        let begun = underWay.map { "; what was begun before goes on: \($0.action.reason)" } ?? ""
        await recorder.note(
            .mode, node: localNode, "Mode \(mode.rawValue)\(change): \(mode.words)\(begun)",
            ["mode": .string(mode.rawValue), "before": before.map { .string($0) } ?? .null])
        lastMode = mode.rawValue
        await keep()
    }

    /// An evacuation that was made in mode act outlives a change of mode, and in mode shadow nobody would end it.
    func noteLeftover() {
        troubles["leftover"] = nil
        guard settings.mode == .shadow, let local = lastView?.local, case .integer(let value) = local.transientHealth,
            value <= RungValue.evacuate
        else { return }
        troubles["leftover"] =
            "\(local.name) stays evacuated, also when it is well, because mode is \(settings.mode.rawValue): \(wayToAct), "
            + "or, once it is well, end it with crm_attribute -N \(local.name) -n '#health-forewarn' -l reboot -v 0"
    }

    /// Mode advise: an evacuation is not made, but new resources are kept away.
    /// - Parameter last: for all simulations but the first; that of the evacuation may have used the time up.
    /// - Returns: false if it gave up, because no simulation held for long enough.
    func advise(simulatingUntil last: MonotonicInstant) async -> Bool {
        var hasSimulated = false
        for _ in 0..<DecisionLoop.refreshLimit {
            let input = makeInput()
            let advice = engine.advice(input)
            switch advice.step {
            case .wait: return true
            case .refresh: await refresh()
            case .preview where hasSimulated && time.now() > last: return false
            case .preview(let request):
                hasSimulated = true
                await preview(request)
            case .act(let action):
                guard settings.mode.allows(action) else { return true }
                enterIfAvoided(advice)
                await carryOut(action, input)
                return true
            }
        }
        return !hasSimulated
    }
}
