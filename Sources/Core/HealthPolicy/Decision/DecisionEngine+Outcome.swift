package import HealthModel

extension DecisionEngine {
    /// How an action ended. Asked for and not seen is counted as done where that is the careful side.
    package mutating func finished(_ action: Action, _ outcome: ActionOutcome, _ input: DecisionInput) {
        let now = outcome.finishedAt
        let local: String = if case .view(let view) = input.cluster { view.localNode } else { "" }
        func stamp() -> DecisionState.Stamp { DecisionState.Stamp(boot: input.boot, at: now, node: local) }
        let key = Self.retryKey(action.kind)
        if outcome.succeeded {
            retryAfter[key] = nil
            failing?[key] = nil
        } else {
            retryAfter[key] = now.advanced(by: .seconds(2))
            // One of long ago was another matter.
            let earlier = failing?[key].flatMap { $0.last.age(at: now) < .seconds(120) ? $0 : nil }
            failing = failing ?? [:]
            failing?[key] = Failure(since: earlier?.since ?? now, last: now, message: outcome.message)
        }
        switch action.kind {
        case .announce(let intent):
            if outcome.succeeded {
                let rounds = announced?.intent == intent ? (announced?.rounds ?? 0) : 0
                announced = Announcement(intent: intent, at: now, rounds: rounds + 1, published: false)
            } else {
                announced = nil
            }
        case .withdraw:
            announced = nil
            backOffUntil = now.advanced(by: configuration.intentSettle * 3)
        case .publishHealth(let value):
            published(value, outcome, action, stamp(), input)
        case .banGuests: break
        case .retryMigration(let resource): migrations?.retried(resource)
        case .requestPowerOff:
            if outcome.succeeded { state.powerOff?.requested = true }
        case .withdrawPowerOffRequest:
            if state.powerOff?.requested == true { state.withdrawn = state.powerOff }
            state.powerOff = nil
        case .fencePeer(let node, let nonce, _):
            fenced(node, nonce, outcome, stamp())
        case .liftStandby(let node, let markID):
            if outcome.succeeded {
                for index in state.fenced.indices
                where state.fenced[index].node == node && state.fenced[index].nonce == markID {
                    state.fenced[index].standbyLifted = true
                }
            }
        case .recordPermanentHealth(let value):
            // A write of rest that did not succeed is tried again; a mark that was asked for is never to be lifted by it.
            if outcome.succeeded || value != RungValue.permanentAtRest { state.mayLiftMark = nil }
        case .standby(_, let mark):
            // That before a power-off moves nothing, and neither does a person's by our word.
            if action.countsAsMove { stoodAside(mark, outcome, stamp(), input) }
        }
        state.trim()
    }

    /// One a cause, whatever came of it. A refusal has touched nothing and may be asked again.
    private mutating func fenced(
        _ node: String, _ nonce: String, _ outcome: ActionOutcome, _ stamp: DecisionState.Stamp
    ) {
        if outcome.status != .refused {
            state.fenced.removeAll { $0.nonce == nonce && $0.node == node }
            state.fenced.append(
                DecisionState.FencedPeer(
                    node: node, nonce: nonce, at: stamp, succeeded: outcome.succeeded, standbyLifted: false,
                    isOpen: outcome.status == .unconfirmed ? true : nil))
        }
        // What may have been asked already is in no hurry; what the record does not prove even less.
        if !outcome.succeeded, state.fenced.contains(where: { $0.nonce == nonce }) {
            retryAfter["fence \(node)"] = outcome.finishedAt.advanced(
                by: .seconds(outcome.status == .refused ? 60 : 10))
        }
    }

    private mutating func published(
        _ value: Int, _ outcome: ActionOutcome, _ action: Action, _ stamp: DecisionState.Stamp, _ input: DecisionInput
    ) {
        let mayStand = outcome.succeeded || outcome.status == .unconfirmed
        guard mayStand else {
            // Nothing was written. An intent that stays announced would hold the peer back for nothing.
            announced = nil
            if outcome.status == .refused {
                let pause = value <= RungValue.evacuate ? Self.refusalPause : Self.mildRefusalPause(input)
                retryAfter[Self.retryKey(action.kind)] = stamp.at.advanced(by: pause)
            }
            return
        }
        // One that is not confirmed is tried again and again, and is one change.
        if outcome.succeeded, Self.nextValue(before: action, input) != nil {
            state.mildChanges = (state.mildChanges ?? []) + [stamp]
        }
        if action.countsAsMove { recordMove(stamp, outcome, input) }
        if value <= RungValue.evacuate {
            beginEvacuation(stamp, input)
            // What has come back to an evacuated node leaves it anew.
            if action.countsAsMove { state.evacuatedAt = stamp }
            state.held = .evacuate
            state.evacuateValue = value
            announced?.published = true
            announced?.publishedAt = stamp.at
        } else if value == RungValue.avoid, state.held.isEvacuation, !isDwellOver(input) {
            // It is to be empty as before (`givesWay`).
            announced = nil
        } else {
            state.held = value == RungValue.observe ? .observe : .avoid
            announced = nil
        }
    }

    /// The same order given again, because nothing came of it, is one move and one evacuation.
    mutating func recordMove(_ stamp: DecisionState.Stamp, _ outcome: ActionOutcome, _ input: DecisionInput) {
        if let earlier = state.unseenMove {
            state.moves.removeAll { !$0.isSeen }
            if state.held.isEvacuation, state.evacuatedAt?.at == earlier.at { state.evacuatedAt = stamp }
            for index in (state.evacuations ?? []).indices
            where state.evacuations?[index].at == earlier.at && state.evacuations?[index].boot == earlier.boot {
                state.evacuations?[index] = stamp
            }
        }
        var move = stamp
        move.nonce = announced?.intent.nonce
        if !outcome.succeeded, case .view(let view) = input.cluster {
            move.unseen = Self.workload(on: view.localNode, in: view).count
        }
        state.moves.append(move)
    }

    /// A move that was ordered and not confirmed counts like any other, except against being ordered again while all that it was
    /// to move is still here: a failing node would keep its workload for the move interval because one write was lost.
    mutating func trackUnseen(_ view: ClusterView, boot: String) {
        guard let move = state.unseenMove, let count = move.unseen, let local = view.local else { return }
        let stands =
            state.held == .standby ? local.standbyMark?.id == move.nonce : Self.evacuationStands(local)
        // A reboot takes the value, and not what has moved before it.
        guard stands || move.boot != boot || Self.workload(on: view.localNode, in: view).count < count else { return }
        for index in state.moves.indices { state.moves[index].unseen = nil }
        // It came after all, when its cause had ended.
        if !state.held.isEvacuation, move.at == state.evacuatedAt?.at, Self.evacuationStands(local) {
            state.held = .evacuate
        }
    }

    /// The evacuation itself was ordered and never seen to begin.
    func hasYetToBegin(_ local: NodeView) -> Bool {
        guard let move = state.unseenMove else { return false }
        return move.at == state.evacuatedAt?.at && !Self.evacuationStands(local)
    }

    static func evacuationStands(_ local: NodeView) -> Bool {
        if case .integer(let value) = local.transientHealth { return value <= RungValue.evacuate }
        return false
    }

    mutating func beginEvacuation(_ stamp: DecisionState.Stamp, _ input: DecisionInput) {
        guard !state.held.isEvacuation else { return }
        state.evacuatedAt = stamp
        if !leavesByThePlan(input) { state.evacuations = (state.evacuations ?? []) + [stamp] }
        state.mayRecover = nil
    }
}
