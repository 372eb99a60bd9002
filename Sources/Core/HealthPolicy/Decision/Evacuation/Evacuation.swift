import HealthModel

/// Moves the workload off this node: gate, announcement, preferences or standby, and watching the result.
struct Evacuation: Equatable, Sendable {
    enum Stage {
        /// The gate is closed.
        case blocked(Proposal)
        /// The move is being simulated, announced or ordered.
        case underWay(Proposal)
        /// The value is published, and workload is still here.
        case occupied(Proposal)
        /// The value is published, and the workload has left.
        case vacated(Proposal)
        /// The node is healthy and serving again within its dwell. Nothing is moved off a healthy node.
        case backInUse
    }

    /// What was ordered to empty the node.
    private struct Order: Equatable {
        /// It improves only once the fault has ended.
        var level: HealthLevel
        var startedAt: Stamp?
        /// The last standby that moved what the level could not.
        var standbyID: String?
    }

    private enum Phase: Equatable {
        /// The last order is kept, because an unconfirmed one can still take effect.
        case serving(isAvoided: Bool, last: Order)
        /// A standby empties the node. The level follows.
        case inStandby(Order)
        case evacuated(Order)
    }

    private var phase: Phase
    private(set) var handshake: Handshake
    private(set) var recovery: Recovery
    private(set) var budget: MoveBudget
    /// When the evacuated node last had no peer to move to. Deadlines count from then.
    private var lastAlone: MonotonicInstant?

    init(_ state: DecisionState, _ configuration: DecisionConfiguration) {
        handshake = Handshake(settleTime: configuration.intentSettle)
        recovery = Recovery(state, configuration)
        budget = MoveBudget(state.moves)
        let order: Order = Order(
            level: HealthLevel(wireValue: state.evacuateValue), startedAt: state.evacuatedAt, standbyID: state.aside)
        phase =
            switch state.held {
            case .observe, .avoid: .serving(isAvoided: state.held == .avoid, last: order)
            case .standby: .inStandby(order)
            case .evacuate, .powerOff: .evacuated(order)
            }
    }

    func save(to state: inout DecisionState) {
        recovery.save(to: &state)
        state.moves = budget.moves
        (state.held, state.evacuateValue) = (rung, order.level.wireValue)
        (state.evacuatedAt, state.aside) = (order.startedAt, order.standbyID)
    }

    mutating func configure(_ configuration: DecisionConfiguration) {
        (handshake.settleTime, recovery.configuration) = (configuration.intentSettle, configuration)
    }

    /// The rung that was last put into effect.
    var rung: Rung {
        switch phase {
        case .serving(let isAvoided, _): isAvoided ? .avoid : .observe
        case .inStandby: .standby
        case .evacuated: .evacuate
        }
    }

    private var order: Order {
        switch phase {
        case .serving(_, let order), .inStandby(let order), .evacuated(let order): order
        }
    }

    var hasStamps: Bool { !budget.moves.isEmpty || recovery.hasStamps }

    /// The standby that keeps the node empty until the preferences follow.
    var activeStandbyID: String? { if case .inStandby(let order) = phase { order.standbyID } else { nil } }

    /// The standby that emptied the node can serve a power-off too. One from an earlier boot may have done so already.
    func reusableStandbyID(_ context: DecisionContext) -> String? {
        let standbyID: String? = order.standbyID
        let isOfThisBoot = budget.moves.contains { $0.nonce == standbyID && $0.boot == context.input.boot }
        return isOfThisBoot && context.local.agentStandbyID == standbyID ? standbyID : nil
    }

    /// False also for an evacuation that was ordered and never seen to start.
    func hasBegun(_ local: NodeView) -> Bool {
        rung.isEvacuation
            && (local.hasEvacuationValue || budget.unconfirmed.map { $0.at != order.startedAt?.at } ?? true)
    }

    // MARK: - Starting

    mutating func evaluate(_ choice: LadderChoice, _ context: DecisionContext) -> Stage {
        let target = targetLevel(choice, context)
        if let published = context.local.transientHealth.level, published <= target {
            if !rung.isEvacuation {
                // An earlier run of this agent published it.
                let now: Stamp = Stamp(boot: context.input.boot, at: context.now, node: context.node)
                phase = .evacuated(Order(level: published, startedAt: now, standbyID: order.standbyID))
            }
            return context.workload.isEmpty ? vacated(context) : occupied(choice, context)
        }
        if OwnedStandby(context, powerOffID: nil, evacuationID: activeStandbyID)?.phase == .emptying {
            return .underWay(awaitStandby(context))
        }
        guard choice.rung.isEvacuation || context.workload.isEmpty else { return .backInUse }

        let route = EvacuationGate(choice, level: target, isEvacuated: rung.isEvacuation, context).route()
        if route.isOpen { return .underWay(route.proposal.then(handshake.advance(route, choice, context))) }
        guard route.proposal.isWaiting else { return .underWay(route.proposal) }
        if let withdrawal = withdraw(route) { return .underWay(withdrawal) }
        return .blocked(route.proposal.then(Self.refusal(route.proposal.gate, choice, context)))
    }

    private func targetLevel(_ choice: LadderChoice, _ context: DecisionContext) -> HealthLevel {
        guard choice.rung.isEvacuation else { return order.level }
        // A lower value needs the gate, and neither the mark of a dangerous node nor its power-off may wait for that.
        let isEnough =
            choice.rung == .powerOff
            && (context.local.hasEvacuationValue
                || rung.isEvacuation && (!context.isMarked || context.workload.isEmpty))
        let marksFirst: Bool = isEnough && context.local.hasEvacuationValue && !context.isMarked
        let wanted: HealthLevel =
            !marksFirst && LesserRisk.overridesDwell(choice, context.keeper)
            ? .urgent : isEnough ? .evacuate : choice.level
        return rung.isEvacuation ? min(order.level, wanted) : wanted
    }

    private mutating func withdraw(_ route: EvacuationGate.Route) -> Proposal? {
        handshake.cancel("The announced move is withdrawn: \(route.proposal.gate.closedInWords)").map(
            route.proposal.then)
    }

    private static func refusal(_ gate: [GateAnswer], _ choice: LadderChoice, _ context: DecisionContext) -> Proposal {
        let (names, failed) = (context.workload.map(\.id).commaList, gate.closedInWords)
        let reason =
            names.isEmpty ? "Not marked as evacuated: \(failed)" : "\(names) cannot be moved away now: \(failed)"
        let isDangerous = !choice.dangerous.isEmpty
        let isOnlyRateLimited = gate.closed.allSatisfy {
            [.moveInterval, .budget].contains($0.question)
                || $0.question == .peerBetter && !context.keeper.recovering.isEmpty
                    && TargetSelection(context.keeper).keeper.peerWell().verdict == .yes
        }
        // A drain is refused too if a service has nowhere to go.
        let isPinned: Bool = context.view.faults?.contains { $0.code == .crash && $0.subject == context.node } == true
        let drain: String? = isOnlyRateLimited && !isPinned && !names.isEmpty ? "forewarn drain \(context.node)" : nil
        // An empty node matters too if its power-off is held up.
        let obstacle: String =
            (names.isEmpty ? "is not marked as evacuated: " : "\(names) cannot be moved away now: ")
            + gate.obstacles + (drain == nil ? "" : "; a drain moves them now")
        return Proposal.wait(reason).raising(
            .evacuationBlocked, if: (!names.isEmpty || isDangerous) && choice.rung.isEvacuation && !gate.isReceding,
            brief: "\(context.node) is unhealthy and \(obstacle)" + (drain.map { "; run \($0)" } ?? ""), remedy: drain,
            "\(context.node) is unhealthy (\(choice.causes.map(\.label).commaList)) and \(obstacle)")
    }

    // MARK: - Watching

    private mutating func awaitStandby(_ context: DecisionContext) -> Proposal {
        let rest = context.workload.isEmpty ? nil : "; still here: \(context.workload.map(\.id).commaList)"
        let proposal = Proposal.wait("In standby" + (rest ?? "; waiting for the workload to start elsewhere"))
        let age = order.startedAt.map(context.input.age) ?? .zero
        guard context.isOverdue(.standby, after: age) else { return proposal }
        // An intent that never ends would make both agents poll the cluster every second.
        handshake.end()
        return proposal.raising(
            .standbyOverdue,
            "\(context.node) went into standby \(age.inSeconds) ago to be evacuated, and the cluster has "
                + "not settled\(rest ?? ""); see crm_mon -rf")
    }

    private mutating func vacated(_ context: DecisionContext) -> Stage {
        // With the value published, nothing returns when the standby ends.
        if case .inStandby(let order) = phase, context.view.transition == .idle { phase = .evacuated(order) }
        let due = handshake.endOnceSettled(at: context.now)
        return .vacated(.wait("Evacuated; only fence devices and clone instances run here", until: due))
    }

    private mutating func occupied(_ choice: LadderChoice, _ context: DecisionContext) -> Stage {
        let (node, remaining) = (context.node, context.workload.map(\.id))
        let pins = PinnedWorkload(on: node, in: context.view)
        let pinned = remaining.compactMap { name in pins.reason(for: name).map { "\(name), because \($0)" } }
        var proposal = Proposal.wait("Evacuated; still here: \(remaining.commaList)").raising(
            .evacuationPartial, if: !pinned.isEmpty && choice.rung.isEvacuation,
            "\(node) is only partly evacuated and keeps running \(pinned.joined(separator: "; ")). "
                + (choice.dangerous.isEmpty ? "" : "It can corrupt data and is not powered off meanwhile. ")
                + "To stop what is pinned: forewarn drain \(node) --allow-stop")
        guard context.view.hasServingPeer else {
            handshake.end()
            let message =
                "\(node) should be empty but runs \(remaining.commaList), because no other node can serve; bring one back"
            return .occupied(proposal.raising(.lastNodeServing, if: choice.rung.isEvacuation, message))
        }
        guard pinned.count < remaining.count else {
            let due = handshake.endOnceSettled(at: context.now)
            return .occupied(proposal.then(.wait("Partly evacuated; pinned here: \(remaining.commaList)", until: due)))
        }
        // Nothing has to leave a node that is healthy again.
        guard choice.rung.isEvacuation else { return .occupied(proposal) }

        // Workload that came back while no peer served may be bound here. Moving it by standby is a new move.
        let gate = EvacuationGate(choice, level: order.level, isEvacuated: true, context)
        if context.view.transition == .idle, !context.local.standby {
            if let stage = moveRemainder(gate, choice, context) { return stage }
        } else if gate.hasBoundWorkload {
            handshake.endIfPublished()
            if let route = gate.routeForBoundWorkload() {
                proposal = proposal.then(route.proposal)
                if route.isOpen { return .underWay(proposal.then(handshake.advance(route, choice, context))) }
                if proposal.isWaiting { proposal = proposal.then(withdraw(route)) }
                if !proposal.isWaiting || proposal.gate.isReceding { return .underWay(proposal) }
            }
        }
        guard let age = ageIfOverdue(context) else { return .occupied(proposal) }
        handshake.end()
        let advice =
            proposal.gate.closed.isEmpty
            ? "look for constraints with crm_simulate -LS, and for unmanaged or failed resources on the peer with crm_mon -rf"
            : "it is bound here, and a standby is blocked: \(proposal.gate.obstacles)"
        let message =
            "\(node) began its evacuation \(age.inSeconds) ago and still runs \(remaining.commaList); \(advice)"
        return .occupied(proposal.raising(.evacuationOverdue, message))
    }

    /// Preferences move only what was planned. What stayed behind or came later needs a new move, through the gate.
    /// - Returns: nil while Pacemaker has yet to carry out the present preferences. Ordering them again would only use up budget.
    private mutating func moveRemainder(_ gate: EvacuationGate, _ choice: LadderChoice, _ context: DecisionContext)
        -> Stage?
    {
        if let due = handshake.settling(at: context.now) {
            return .occupied(.wait("Waiting for the move to start", until: due))
        }
        handshake.endIfPublished()
        if case .ready(let preview) = gate.preview, preview.changesPreferences != true,
            preview.leaving.contains(where: { $0.isWorkload && $0.node == context.node })
        {
            return handshake.withdrawal("The move is under way already").map(Stage.underWay)
        }
        let route: EvacuationGate.Route = gate.route()
        if route.isOpen { return .underWay(route.proposal.then(handshake.advance(route, choice, context))) }
        guard route.proposal.isWaiting else { return .underWay(route.proposal) }
        if let withdrawal = withdraw(route) { return .underWay(withdrawal) }
        var (causes, explained): ([String], Int) = ([], 0)
        switch gate.preview {
        case .needed(let request): return .underWay(.preview(request, "Simulating why workload has stayed"))
        case .ready(let preview):
            let check: PlacementCheck = PlacementCheck(preview, gate.keeper)
            (causes, explained) = (check.groupedReasonsToStay, check.reasonsToStay.count)
        case .failed: break
        }
        if explained < context.workload.count {
            causes.append("another move is blocked: \(route.proposal.gate.obstacles)")
        }
        let names: String = context.workload.map(\.id).commaList
        return .occupied(
            route.proposal.then(.wait("Partly evacuated; still here: \(names)")).raising(
                .evacuationPartial,
                "\(context.node) is only partly evacuated and keeps running \(names): \(causes.joined(separator: "; "))"
                    + (choice.dangerous.isEmpty ? "" : ". It can corrupt data and is not powered off meanwhile")))
    }

    private func ageIfOverdue(_ context: DecisionContext) -> Duration? {
        let total = order.startedAt.map(context.input.age) ?? .zero
        let age = min(total, lastAlone?.age(at: context.now) ?? total)
        return context.isOverdue(.evacuate, after: age) ? age : nil
    }

    /// For an overdue move that `evaluate` does not report, because the node is now healthy, unknown or on hold.
    func overdueAlarms(_ choice: LadderChoice?, _ context: DecisionContext) -> [Alarm] {
        guard rung.isEvacuation, context.local.hasEvacuationValue, context.view.hasServingPeer,
            !context.workload.isEmpty,
            ageIfOverdue(context) != nil
        else { return [] }
        let (node, names) = (context.node, context.workload.map(\.id).commaList)
        let isHeld = context.facts.hold != nil || context.facts.peers.anyReports { $0.hold == true }
        return Proposal().raising(
            .evacuationOverdue, if: choice.map { !$0.rung.isEvacuation && context.view.transition != .idle } ?? true,
            "The evacuation of \(node) is overdue, and it still runs \(names); crm_mon -rfj shows what hangs or has failed"
        ).raising(
            // Never advise how to keep a workload on a node that corrupts it.
            .holdTooLate, severity: .warning, if: isHeld && !context.assessment.corruptsData && !context.isMarked,
            "The hold does not cancel the evacuation of \(node): Pacemaker moves \(names) as soon as it can; "
                + "to prevent that, use its maintenance mode"
        ).alarms
    }

    // MARK: - Events

    mutating func observe(_ input: DecisionInput, _ configuration: DecisionConfiguration) {
        recovery.observe(input)
        budget.countPeerMoves(input)
        guard let view = input.view, let local = view.local else { return }
        if let move = budget.unconfirmed {
            let isSet = rung == .standby ? local.standbyMark?.id == move.nonce : local.hasEvacuationValue
            // A reboot erases the value, but does not undo the move.
            if isSet || move.boot != input.boot || view.workload(on: local.name).count < move.unseen ?? 0 {
                budget.confirm()
                // The order took effect after its cause had ended.
                if !rung.isEvacuation, move.at == order.startedAt?.at, local.hasEvacuationValue {
                    phase = .evacuated(order)
                }
            }
        }
        if rung.isEvacuation, !view.hasServingPeer { lastAlone = input.now }
        handshake.expire(after: configuration.deadline(of: .evacuate), at: input.now)
    }

    mutating func carry(across reboot: UptimeLog.Reboot) {
        budget.carry(across: reboot)
        recovery.carry(across: reboot)
    }

    /// The value of observe or avoid is published.
    mutating func end(at rung: Rung) { phase = .serving(isAvoided: rung == .avoid, last: order) }

    /// A cause outside the node's own health calls for the evacuation.
    mutating func causePersists() { recovery.relapse() }

    /// The pair is to stay consolidated on the peer.
    mutating func consolidationContinues() { recovery.restartDwell() }

    mutating func cleared() { recovery.cleared() }

    /// - Returns: the withdrawal of a move that was only announced.
    mutating func moveNoLongerNeeded() -> Proposal? { handshake.cancel("The announced move is no longer needed") }

    mutating func announcementLost() { handshake.end() }

    mutating func finished(_ result: ActionResult, isConsolidating: Bool) {
        switch result.action.kind {
        case .announce(let intent): handshake.announced(intent, result.outcome)
        case .withdraw: handshake.withdrawn(at: result.outcome.finishedAt)
        // The standby of a drain or a power-off.
        case .standby where !result.action.countsAsMove: break
        case .standby(_, let mark) where result.mayHaveTakenEffect:
            let start: Stamp? = begin(result, isConsolidating: isConsolidating)
            phase = .inStandby(Order(level: handshake.intent?.level ?? .evacuate, startedAt: start, standbyID: mark.id))
            handshake.published(valueAt: nil)
        case .move(let level) where result.mayHaveTakenEffect:
            let start: Stamp? = begin(result, isConsolidating: isConsolidating)
            phase = .evacuated(Order(level: level, startedAt: start, standbyID: order.standbyID))
            handshake.published(valueAt: result.outcome.finishedAt)
        case .publish(let level) where result.mayHaveTakenEffect:
            // `LastServingNode` relaxes the level without ending the evacuation.
            let isRelaxed = level == .avoid && rung.isEvacuation && !recovery.isOver(result.input)
            if !isRelaxed { end(at: level == .observe ? .observe : .avoid) }
            handshake.end()
        // Nothing was written, so the intent would hold up the peer for nothing.
        case .standby, .move, .publish: handshake.end()
        default: break
        }
    }

    /// - Returns: the time from which the evacuation's deadlines count.
    private mutating func begin(_ result: ActionResult, isConsolidating: Bool) -> Stamp? {
        let isRehearsal: Bool = result.input.assessment.isRehearsal
        if result.action.countsAsMove, !isRehearsal {
            // Repeating an order that had no effect is one move and one evacuation.
            if let earlier = budget.unconfirmed { recovery.redate(earlier, to: result.stamp) }
            budget.record(result, intent: handshake.intent)
        }
        guard case .serving = phase else { return result.action.countsAsMove ? result.stamp : order.startedAt }
        recovery.evacuated(at: result.stamp, forOwnFault: !isConsolidating, isRehearsal: isRehearsal)
        return result.stamp
    }
}
