package import HealthModel

/// What is done when both nodes of a pair suffer from what they share: warm air, or no mains.
package enum EnvironmentPlan: String, Codable, Sendable, CaseIterable {
    /// Nothing is moved because of it.
    case stay
    /// Everything runs on one node, and the other is switched off: half the heat, and twice the time on batteries.
    case consolidate
}

/// The plan "consolidate" is ScanCore's (https://github.com/ClusterLabs/anvil: both nodes hot or on batteries for two
/// minutes), by our own means: the node that leaves is evacuated, goes into standby, and is switched off at its peer's hand.
extension DecisionEngine {
    /// The causes that both nodes of a whole pair see.
    func sharedTroubles(_ input: DecisionInput) -> [SharedCause] {
        guard input.assessment.hasEnvironmentFinding, case .view(let view) = input.cluster, view.nodes.count == 2,
            let local = view.local,
            let peer = view.peers.first, Self.mayServe(local), Self.mayServe(peer),
            let word = peerKnowledge(of: peer.name, at: input.now).fresh
        else { return [] }
        return input.assessment.sharedCausesForThePlan.filter(word.names)
    }

    /// Our own standby is a part of the plan.
    private static func mayServe(_ node: NodeView) -> Bool {
        let standsAside = node.standby && node.standbyMark?.owner != markOwner
        return node.online && !node.unclean && !node.pending && !node.shutdown && !standsAside
    }

    /// Of the cause that has lasted longest: one that follows another does not inherit its time.
    private var sharedSince: MonotonicInstant? { causesSharedSince?.values.min() }

    /// Since when each cause has been shared without a break; and with its end the causes that it was, so that the next heat may be
    /// answered as well.
    mutating func trackEnvironment(_ input: DecisionInput) {
        let since = sharedTroubles(input).map { ($0.rawValue, causesSharedSince?[$0.rawValue] ?? input.now) }
        causesSharedSince = since.isEmpty ? nil : Dictionary(uniqueKeysWithValues: since)
        trackSharedHeat(input)
        let answered = state.answeredCauses.compactMap(SharedCause.init(id:))
        guard !answered.isEmpty else { return }
        // What is only suspected counts: so it is in the first pass after a boot. And heat that grows or eases is the same heat.
        let standing = input.assessment.findings.filter { finding in
            finding.severity > .advisory && SharedCause(id: finding.id).map(answered.contains) == true
        }
        state.answeredCauses += unanswered(standing)
        guard input.assessment.complete, standing.isEmpty, case .view(let view) = input.cluster else { return }
        // A sensor that gives nothing for a while, or a cool minute on one node, does not end it: the peer has to say so too.
        let isOver = view.peers.allSatisfy { peer in
            guard let word = peerKnowledge(of: peer.name, at: input.now).fresh else { return false }
            return !answered.contains(where: word.names)
        }
        if isOver { state.answeredCauses.removeAll(where: SharedCause.isOne) }
    }

    /// The wait for heat sinks is in the state: no start of the daemon shortens it, and none begins it a second time.
    private mutating func trackSharedHeat(_ input: DecisionInput) {
        if isHeatShared(input) {
            (state.coolsDown, state.coolingSince) = (true, nil)
        } else if state.coolsDown == true {
            (state.coolsDown, state.coolingSince) = (nil, .init(boot: input.boot, at: input.now, node: ""))
        } else if let since = state.coolingSince, since.age(at: input.now, boot: input.boot) >= SharedCause.coolingDown
        {
            state.coolingSince = nil
        }
    }

    /// With a node that the gate asks. It stays so while none of those knows how it is, unless this node knows that it is cool.
    private func isHeatShared(_ input: DecisionInput) -> Bool {
        let isHot = input.assessment.sharedCauses.contains(.heat)
        guard isHot || state.coolsDown == true else { return false }
        var names = Array(peers.keys)
        if case .view(let view) = input.cluster { names = asked(beside: view.localNode, input, view).map(\.name) }
        let words = names.compactMap { peerKnowledge(of: $0, at: input.now).fresh }
        if isHot, words.contains(where: { $0.names(.heat) }) { return true }
        let mayBeHot = input.assessment.health == .unknown || !input.assessment.findings(of: .heat).isEmpty
        return state.coolsDown == true && mayBeHot && words.allSatisfy { $0.health == .unknown }
    }

    /// Until the first good reading; and where heat alone makes the plan due, once it has lasted as long. An extension or a
    /// demoted rule counts only against a peer that has no better word either: it may lift what its like has stopped.
    private func isWithoutMains(_ input: DecisionInput, like peer: PeerStatement) -> Bool {
        let isHot = input.assessment.sharedCauses.contains(.heat)
        let findings = peer.mainsUnsure == true ? input.assessment.findings : input.assessment.findingsForThePlan
        return findings.contains {
            SharedCause.of($0) == .mains && $0.isReceding != true
                && (!isHot || $0.firstSeen.age(at: input.now) >= configuration.consolidateAfter)
        }
    }

    /// The plan is to consolidate, and both nodes have suffered from the same for long enough.
    package func isPlanDue(at now: MonotonicInstant) -> Bool {
        configuration.environmentPlan == .consolidate
            && sharedSince.map { $0.age(at: now) >= configuration.consolidateAfter } ?? false
    }

    /// By the plan this node leaves, if its peer is the one to stay. What is the node's own comes first.
    func byThePlan(_ choice: LadderChoice?, _ input: DecisionInput, _ view: ClusterView) -> LadderChoice? {
        guard let planned = planned(for: choice, input, view), mode(ofSurvivor: planned, input) == "act" else {
            return choice
        }
        return planned
    }

    /// What the plan would have this node do but for the peer's mode, which is how a pair is after its installation.
    /// - Returns: the findings that would call for the power-off, and what stops it in words; nil if it is not so.
    package func planStoppedByMode(_ input: DecisionInput) -> (causes: [Finding], words: String)? {
        guard isPlanDue(at: input.now), case .view(let view) = input.cluster,
            let planned = planned(for: LadderChoice.wanted(by: input.assessment), input, view),
            let peer = planned.consolidatesOn, let mode = mode(ofSurvivor: planned, input), mode != "act"
        else { return nil }
        return (planned.causes, "\(peer) is in mode \(mode); with both in mode act the plan switches this node off")
    }

    private func mode(ofSurvivor planned: LadderChoice, _ input: DecisionInput) -> String? {
        planned.consolidatesOn.flatMap { peerKnowledge(of: $0, at: input.now).fresh?.mode }
    }

    /// nil unless this node is the one to leave, in whatever mode its peer is.
    private func planned(for choice: LadderChoice?, _ input: DecisionInput, _ view: ClusterView) -> LadderChoice? {
        guard let choice, choice.dangerous.isEmpty, isPlanDue(at: input.now) else { return nil }
        let shared = sharedTroubles(input)
        guard !shared.isEmpty,
            choice.causes.allSatisfy({ !$0.isOwnFault(beside: shared) || $0.rule == ReplicaRules.behind }),
            let peer = view.peers.first, leaves(input, view, to: peer)
        else { return nil }
        // A node that a person has switched on again stays on while that cause lasts, whatever other one joins it.
        let answered = shared.filter(isAnswered)
        let calling = answered.isEmpty ? shared : answered
        let causes = input.assessment.findingsForThePlan.filter { SharedCause.of($0).map(calling.contains) == true }
        // Nothing begins for what is getting better. A node that is evacuated already passes no gate that would say so.
        if state.held.isEvacuation, state.powerOff == nil, causes.allSatisfy({ $0.isReceding == true }) {
            return nil
        }
        return LadderChoice(
            rung: .powerOff, evacuateValue: RungValue.evacuate, causes: causes, consolidatesOn: peer.name)
    }

    /// This node was switched off for it, and it has not ended since.
    private func isAnswered(_ cause: SharedCause) -> Bool {
        state.answeredCauses.contains { SharedCause(id: $0) == cause }
    }

    /// An evacuation by the plan says nothing against the node, and makes no later dwell longer.
    func leavesByThePlan(_ input: DecisionInput) -> Bool {
        guard case .view(let view) = input.cluster else { return false }
        return byThePlan(LadderChoice.wanted(by: input.assessment), input, view)?.consolidatesOn != nil
    }

    /// A red peer says "unknown" for as long as it suspects something more: that does not begin our dwell anew.
    func isUndecided(_ peer: String, _ input: DecisionInput) -> Bool {
        peerKnowledge(of: peer, at: input.now).fresh?.health == .unknown
    }

    /// The one that is about to stop leaves, then the one that carries less, then the worse, then the greater name: both nodes come to the same by what the
    /// cluster says. Whether the peer has the data is asked of the gate.
    private func leaves(_ input: DecisionInput, _ view: ClusterView, to peer: NodeView) -> Bool {
        guard let word = peerKnowledge(of: peer.name, at: input.now).fresh else { return false }
        // The plan is over when the one that was to stay fails: this node has to become a target again.
        if word.health == .red || word.corrupts == true { return false }
        if word.ends == true, !input.assessment.endsBySharedCause { return false }
        let stillEnds = input.assessment.stillEndsBySharedCause
        // The only node that has mains is not switched off for warm air: the other one's battery will end.
        if word.names(.mains), !isWithoutMains(input, like: word), !stillEnds { return false }
        // One that has another plan would not switch off who asks for it; and the copy that is being brought up to date is of no
        // use to the other. Both hold for a node that is evacuated already, which it may be for a fault that has passed.
        guard word.consolidates == true, !input.assessment.replicas.contains(where: { $0.isSource == true }) else {
            return false
        }
        // Who has begun goes on. Who was evacuated and serves all the same (`givesWay`) has not begun.
        func hasBegun(_ rung: Rung, _ node: NodeView) -> Bool {
            rung.isEvacuation && (rung != .evacuate || Self.evacuationStands(node))
        }
        if hasBegun(word.rung, peer) { return false }
        if let local = view.local, hasBegun(state.held, local) { return true }
        // Nor would one with a fault of its own.
        guard word.health == .green || word.fences == true else { return false }
        if stillEnds, word.ends != true { return true }
        if input.assessment.replicas.contains(where: { $0.isSource == false }) { return true }
        let loads = (
            Self.workload(on: view.localNode, in: view).count, Self.workload(on: peer.name, in: view).count
        )
        if loads.0 != loads.1 { return loads.0 < loads.1 }
        let scores = (input.assessment.score?.points ?? 0, word.score ?? 0)
        return scores.0 != scores.1 ? scores.0 < scores.1 : view.localNode > peer.name
    }

    /// On batteries or in the heat itself, but nothing else is wrong here, and the plan says so: then this node switches the
    /// vacated one off.
    func staysByThePlan(_ input: DecisionInput, excusing excused: Set<String>) -> Bool {
        guard configuration.environmentPlan == .consolidate, input.assessment.complete,
            input.assessment.health == .yellow
        else { return false }
        return !sharedTroubles(input).isEmpty && !hasOwnFault(input, excusing: excused)
    }

    /// `PeerStatement.ends` of this node.
    func saysThatItEnds(_ input: DecisionInput) -> Bool {
        configuration.environmentPlan == .consolidate && input.assessment.endsBySharedCause
    }

    /// `PeerStatement.mainsUnsure` of this node.
    func saysThatMainsAreUnsure(_ input: DecisionInput) -> Bool {
        configuration.environmentPlan == .consolidate && input.assessment.sharedCauses.contains(.mains)
            && !input.assessment.sharedCausesForThePlan.contains(.mains)
    }

    /// One of the two is about to stop, and the other is no target yet.
    private func survivorIsEvacuated(_ input: DecisionInput, peer word: PeerStatement) -> Bool {
        saysThatItEnds(input)
            ? word.ends != true && word.rung.isEvacuation : word.ends == true && state.held.isEvacuation
    }

    /// Whatever it has asked for, a node that would go on is not switched off by one that may be gone a moment later.
    /// - Returns: nil if that is not so.
    func stopsBefore(_ node: String, saying word: PeerStatement, _ input: DecisionInput) -> GateAnswer? {
        guard word.ends != true, !input.assessment.sharedStops.isEmpty else { return nil }
        let isConfirmed = input.assessment.endsBySharedCause
        return GateAnswer(
            .selfGreen, isConfirmed ? .no : .unknown,
            "this node \(isConfirmed ? "is" : "may be") about to be stopped by heat or an empty battery, and \(node) is not"
        )
    }

    /// The plan is for what both nodes suffer from now. The peer hears of its end here some readings later, and asks until then.
    /// - Returns: nil if the request is not by the plan, or this node still suffers from something that the other one
    ///   names, and is not alone in having lost its mains.
    func planIsOver(
        for request: PeerStatement.PowerOffRequest, saying word: PeerStatement, _ input: DecisionInput
    ) -> GateAnswer? {
        guard SharedCause.isOne(request.reason), word.corrupts != true else { return nil }
        let lost = input.assessment.findings(of: .mains).filter {
            !word.names(.mains) || word.mainsUnsure == true && $0.countsForThePlan
        }
        if !lost.isEmpty, word.ends != true {
            let isConfirmed = lost.contains { $0.confidence == .confirmed }
            return GateAnswer(
                .causeStands, isConfirmed ? .no : .unknown,
                "this node \(isConfirmed ? "has" : "may have") lost its mains, and the one that asks has not")
        }
        let stands = input.assessment.findingsForThePlan.contains { finding in
            guard let cause = SharedCause.of(finding), finding.isReceding != true else { return false }
            return word.names(cause)
        }
        return stands ? nil : GateAnswer(.causeStands, .no, "the newest reading of it on this node was a good one")
    }

    /// Evacuated and empty, and not on its way to a power-off.
    private func staysOn(_ peer: NodeView, _ input: DecisionInput, _ view: ClusterView) -> Bool {
        guard let word = peerKnowledge(of: peer.name, at: input.now).fresh else { return false }
        return word.rung == .evacuate && word.intent == nil && !peer.standby
            && Self.workload(on: peer.name, in: view).isEmpty
    }

    private func isPlanOverdue(_ input: DecisionInput) -> Bool {
        sharedSince.map { isLate(.evacuate, after: $0.age(at: input.now) - configuration.consolidateAfter) } ?? false
    }

    private func hasOwnFault(_ input: DecisionInput, beside more: [SharedCause] = [], excusing excused: Set<String>)
        -> Bool
    {
        let shared = sharedTroubles(input) + more
        return input.assessment.findings.contains {
            $0.confidence == .confirmed && $0.isOwnFault(beside: shared) && !excused.contains($0.rule)
        }
    }

    private func consolidates(_ peer: NodeView, _ input: DecisionInput) -> Bool {
        peerKnowledge(of: peer.name, at: input.now).fresh?.consolidates == true
    }

    /// By its own word it is no place for everything, or would switch nobody off.
    private func ails(_ peer: NodeView, _ input: DecisionInput) -> Bool {
        // It says that it would only when it has heard that the trouble is shared.
        guard isPlanDue(at: input.now), !peer.standby, let word = peerKnowledge(of: peer.name, at: input.now).fresh
        else { return false }
        // One whose replica is behind says the same, and leaves.
        let isBehind = input.assessment.replicas.contains { $0.isSource == true }
        return word.health == .red || word.health == .yellow && word.fences != true && !isBehind
    }

    private func sourceEnds(_ input: DecisionInput, peer word: PeerStatement) -> Bool {
        let ends = input.assessment.endsBySharedCause
        return ends != (word.ends == true) && input.assessment.replicas.contains { $0.isSource == ends }
    }

    /// The environment makes a node no more than yellow, also when it is about to stop it: a person has to know.
    func stopAlarm(_ input: DecisionInput, _ view: ClusterView) -> [String] {
        let node = view.localNode
        let stop = input.assessment.findings.first {
            $0.isSharedStop && $0.confidence == .confirmed && $0.isReceding != true
        }
        guard let stop, !Self.workload(on: node, in: view).isEmpty else { return [] }
        return [
            "\(node) is about to be stopped (\(stop.id)) and carries workload; remove the cause, or run forewarn drain "
                + "\(node) if another node will last longer"
        ]
    }

    /// Both nodes see the same: it is told apart from their faults, and the plan is said.
    func environmentAlarms(_ input: DecisionInput, _ view: ClusterView) -> [String] {
        input.assessment.sharedCauses.compactMap { cause in
            let peers = view.peers.filter { peerKnowledge(of: $0.name, at: input.now).fresh?.names(cause) == true }
            guard !peers.isEmpty else { return nil }
            let names = ([view.localNode] + peers.map(\.name)).sorted().joined(separator: " and ")
            let words = peers.compactMap { peerKnowledge(of: $0.name, at: input.now).fresh }
            let isBegun = state.held.isEvacuation || words.contains { $0.intent != nil || $0.rung.isEvacuation }
            // Evacuated or not, this node is not switched off for the sake of a red one.
            let survivorIsRed = words.contains { $0.health == .red && !$0.rung.isEvacuation }
            let plan =
                switch configuration.environmentPlan {
                case .stay: "stay: nothing is moved because of it"
                case .consolidate where view.nodes.count != 2 || !view.nodes.allSatisfy(Self.mayServe):
                    "stay, because consolidation takes a pair of which both nodes are online and not in a person's standby"
                case .consolidate where !input.assessment.sharedCausesForThePlan.contains(cause):
                    "stay, because on \(view.localNode) only an extension or a demoted rule says so, whose word switches nothing off"
                case .consolidate where !peers.allSatisfy({ consolidates($0, input) }):
                    "stay, because environment_plan is \"consolidate\" on \(view.localNode) only; set it on both"
                case .consolidate where words.contains(where: { $0.mode != "act" }):
                    "stay, because the other node is not in mode act"
                case .consolidate where words.contains(where: { sourceEnds(input, peer: $0) }):
                    "stay, because the node that is about to stop has the only whole copy of the data"
                case .consolidate where words.contains(where: { survivorIsEvacuated(input, peer: $0) }):
                    "stay for as long as the node that is not about to stop is evacuated"
                case .consolidate
                where !isBegun && hasOwnFault(input, beside: [cause], excusing: ReplicaRules.ofCatchingUp):
                    "stay, because \(view.localNode) has a fault of its own"
                case .consolidate where (!isBegun || survivorIsRed) && peers.contains(where: { ails($0, input) }):
                    "stay, because the other node is failing or would not switch this one off"
                case .consolidate where isAnswered(cause) || sharedTroubles(input).contains(where: isAnswered):
                    "stay, because \(view.localNode) was switched off \(isAnswered(cause) ? "for it " : "")once, and a person has switched it on again"
                case .consolidate where isPlanOverdue(input) && peers.contains(where: { staysOn($0, input, view) }):
                    "stay, because the other node is empty and does not ask to be switched off; forewarn explain there says why"
                case .consolidate
                where !isBegun && isPlanOverdue(input)
                    && words.contains(where: { $0.names(.mains) != input.assessment.sharedCauses.contains(.mains) }):
                    "stay for now: only one of them has mains, and that one is not switched off; forewarn explain on the other says more"
                case .consolidate where !isBegun && isPlanOverdue(input):
                    "run everything on one of them and switch the other off, which is overdue; forewarn explain on each says why"
                case .consolidate:
                    "run everything on one of them and switch the other off, once it has lasted for "
                        + "\(configuration.consolidateAfter.wholeMilliseconds / 1000) s"
                }
            return "On \(names) \(cause.words); the plan is to \(plan)"
        }
    }
}

extension Finding {
    /// Whether it is a fault of the node itself, which none of `shared` explains.
    fileprivate func isOwnFault(beside shared: [SharedCause]) -> Bool {
        severity > .advisory && scope != .environment && !shared.contains { $0.explains(self) }
    }
}

extension PeerStatement {
    fileprivate func names(_ cause: SharedCause) -> Bool { environment?.contains(cause.rawValue) == true }
}

extension GateKeeper {
    /// By the plan: the one that stays is known, does not leave itself, and is not failing.
    func maySurvive() -> GateAnswer {
        for target in targets {
            guard target.silence == nil, target.health != .unknown else {
                return GateAnswer(.peerBetter, .unknown, "the health of \(target.node) is unknown")
            }
            let words = "\(target.node) is \(target.health.rawValue)"
            guard target.health != .red, !target.evacuated, !evacuationStands(on: target.node) else {
                return GateAnswer(
                    .peerBetter, .no, "\(words)\(target.evacuated ? " and leaves itself" : "")",
                    ageMilliseconds: target.ageMilliseconds)
            }
        }
        return GateAnswer(
            .peerBetter, targets.isEmpty ? .unknown : .yes,
            "the plan is to stay on \(targets.map(\.node).joined(separator: ", "))",
            ageMilliseconds: targets.compactMap(\.ageMilliseconds).max())
    }
}
