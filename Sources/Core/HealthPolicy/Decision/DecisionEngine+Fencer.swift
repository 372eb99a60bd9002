import HealthModel

/// A node asks to be switched off only if somebody would do it: in standby for a request that is refused, it leaves its peer
/// with the only copy of the data for as long as that lasts.
extension DecisionEngine {
    /// The request that stands, or the one that would be made for `cause`.
    func powerOffRequest(
        for cause: Finding, _ input: DecisionInput, _ view: ClusterView, _ local: NodeView
    ) -> DecisionState.OwnPowerOff {
        if let standing = state.powerOff { return standing }
        // The standby that emptied the node, where it had to be one, is that before the power-off too. The mark of an earlier
        // boot may have been spent on a power-off.
        let mark = local.standby && local.standbyMark?.owner == Self.markOwner ? local.standbyMark?.id : nil
        let aside = state.moves.contains { $0.nonce == mark && $0.boot == input.boot } ? mark : nil
        // One power-off a cause, also where the request for it was made and taken back in between.
        let earlier = [state.withdrawn, state.putOff].compactMap { $0 }
            .first { $0.requested && $0.keeping(unanswered(input.assessment.findings)) != nil }?.nonce
        return DecisionState.OwnPowerOff(
            nonce: aside.flatMap { $0 == state.aside ? $0 : nil } ?? earlier ?? input.nonce, cause: cause.id,
            reason: cause.rule,
            since: DecisionState.Stamp(boot: input.boot, at: input.now, node: view.localNode), requested: false)
    }

    /// Ids of those for which this node has not been switched off yet.
    func unanswered(_ findings: [Finding]) -> [String] {
        findings.map(\.id).filter { !state.answeredCauses.contains($0) }
    }

    /// Whether another node would switch this one off, as far as can be told from here. If not, `decision` says why, and a
    /// request that stands is taken back once that has lasted. One that was made has until its deadline.
    mutating func findsFencer(
        for own: DecisionState.OwnPowerOff, _ input: DecisionInput, _ view: ClusterView, _ local: NodeView,
        _ decision: inout Decision
    ) -> Bool {
        let isDue = isLate(.powerOff, after: own.since.age(at: input.now, boot: input.boot))
        let needed = needOfOwnCopy(input, view, local)
        guard !own.requested || !local.standby || isDue,
            let (why, passes) = needed.map({ ($0, true) }) ?? objection(input, view)
        else {
            withoutFencerSince = nil
            state.putOff = nil
            return true
        }
        let since = withoutFencerSince ?? input.now
        let hasLasted = since.age(at: input.now) >= Self.refusalPatience
        withoutFencerSince = since
        // One that was never made has another nonce each time, and is not worth a write of the state.
        if state.putOff?.cause != own.cause || own.requested { state.putOff = own }
        decision.reason = "\(view.localNode) does not ask to be switched off: \(why)"
        if needed != nil, hasLasted {
            decision.alarms.append(
                "\(view.localNode) should be switched off (\(own.cause)), and stays on because it may have the only good copy of "
                    + "the data: \(why); bring the replica in sync before you switch it off")
        } else if !passes || hasLasted {
            let remedy =
                view.quorumRisk(without: view.localNode) == nil
                ? "see to that, or" : "only if corosync-quorumtool -s shows more total votes than the quorum,"
            decision.alarms.append(
                "\(view.localNode) should be switched off (\(own.cause)), and nobody would do it: \(why); \(remedy) "
                    + "switch it off by hand: stonith_admin --fence \(view.localNode)")
        }
        if state.powerOff != nil, hasLasted {
            act(.withdrawPowerOffRequest, because: decision.reason, input, &decision)
        }
        return false
    }

    /// Nothing calls for a power-off any more.
    mutating func needsNoFencer() { (withoutFencerSince, state.putOff, state.withdrawn) = (nil, nil, nil) }

    /// A node that carries nothing has passed no question about its data, and a DRBD primary whose own disk is behind reads from
    /// this one. Asked until the standby, which stops the replica.
    /// - Returns: the evidence; nil if the others have all the data.
    private func needOfOwnCopy(_ input: DecisionInput, _ view: ClusterView, _ local: NodeView) -> String? {
        guard !local.standby else { return nil }
        return [gateKeeper(input, view, source: view.localNode).replicaInSync()].closed.first?.evidence
    }

    /// Why no other node would, and whether that may pass by itself in a moment; nil if one would.
    private func objection(_ input: DecisionInput, _ view: ClusterView) -> (why: String, passes: Bool)? {
        guard view.stonithAction == "off" else {
            return ("\(FencingOption.action.name(renamed: view.renamedFencingOptions)) is not off", false)
        }
        let keeper = gateKeeper(input, view, source: view.localNode)
        let shut = [
            keeper.quorate(without: view.localNode), keeper.notInMaintenance(),
            keeper.fencePathProved(to: view.localNode),
        ].closed
        if let answer = shut.first { return (answer.evidence, true) }
        let others = view.peers.filter { $0.online && !$0.unclean }
        let objections = others.compactMap { objection(of: $0, input) }
        guard objections.count == others.count else { return nil }
        return objections.first ?? ("no other node is there", true)
    }

    /// In the order of the questions that `node` asks itself (`LadderStep`).
    private func objection(of node: NodeView, _ input: DecisionInput) -> (why: String, passes: Bool)? {
        guard let word = peerKnowledge(of: node.name, at: input.now).fresh else {
            return ("the agent on \(node.name) is not heard", true)
        }
        guard word.mode == "act" else { return ("\(node.name) is in mode \(word.mode)", false) }
        // Pacemaker calls one that joins both.
        guard !node.pending else { return ("\(node.name) is still joining", true) }
        guard !node.standby else { return ("\(node.name) is itself in standby", false) }
        guard word.ends != true || saysThatItEnds(input) else {
            return ("\(node.name) is about to be stopped by heat or an empty battery", false)
        }
        guard word.health == .green || word.fences == true else {
            // It is unknown for a moment while it looks into a suspicion.
            return ("\(node.name) is \(word.health.rawValue)", word.health == .unknown)
        }
        return word.hold == true
            ? ("a person holds \(node.name); forewarn unhold on \(node.name) lifts it", false) : nil
    }
}
