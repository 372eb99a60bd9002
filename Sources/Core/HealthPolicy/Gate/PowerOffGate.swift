import HealthModel

/// Whether this node may power off a peer that asks for it.
struct PowerOffGate {
    enum Stranded {
        case nothing
        case resources(String)
        case needed(PreviewRequest)
        case unknown(String)
    }

    /// How long a transient obstacle may last before it raises an alarm.
    static let gracePeriod: Duration = .seconds(30)

    private let context: DecisionContext

    init(_ context: DecisionContext) { self.context = context }

    static func isTransient(_ answer: GateAnswer) -> Bool {
        [.clusterReachable, .noTransition, .targetVacated, .causeStands].contains(answer.question)
            || answer.question == .selfGreen && answer.verdict == .unknown
    }

    /// Whether this node would pass `self-green` once the peer's standby has stopped its replica.
    var wouldFence: Bool { selfGreen(excusing: [ReplicaRules.disconnected, ReplicaRules.outOfSync]).verdict == .yes }

    /// A replica on a hung node falls behind, and DRBD suspends its writes until that node is known to be out of the way.
    var selfGreenBesideHungPeer: GateAnswer {
        selfGreen(
            excusing: [ReplicaRules.disconnected, ReplicaRules.outOfSync, ReplicaRules.suspended], lacking: "hung node")
    }

    static func causeNotAnswered(by node: String, wasFencedRecently: Bool) -> GateAnswer {
        wasFencedRecently
            ? GateAnswer(.causeNotAnswered, .no, "\(node) was powered off by this node less than an hour ago")
            : GateAnswer(.causeNotAnswered, .yes, "no power-off of \(node) in the last hour")
    }

    /// The answers, and the preview that is needed to complete them, if any.
    func check(
        _ request: PeerStatement.PowerOffRequest, of peer: NodeView, _ status: PeerStatement, wasFencedRecently: Bool
    ) -> Proposal {
        let name = peer.name
        var gate = context.keeper.answers(to: LadderStep.of(.powerOff).gate) { question in
            switch question {
            case .quorate: context.keeper.quorate(without: name)
            case .selfGreen: stopsFirst(name, status) ?? selfGreen(excusing: [ReplicaRules.disconnected])
            case .targetVacated: vacated(peer, status, nonce: request.nonce)
            case .fencePathProved:
                context.facts.keeper(context.input, context.view, source: name).fencePathProved(to: name)
            case .noHold: context.facts.keeper(context.input, context.view, source: name).noHold()
            case .causeNotAnswered: Self.causeNotAnswered(by: name, wasFencedRecently: wasFencedRecently)
            default: nil
            }
        }
        if SharedCause.isOne(request.reason), status.corrupts != true, let ended = causeNoLongerShared(status) {
            gate.append(ended)
        }
        switch gate.isOpen ? stranded(on: name) : .nothing {
        case .nothing: break
        case .needed(let request):
            return Proposal(gate: gate).then(.preview(request, "Simulating whether a stopped resource needs \(name)"))
        case .unknown(let message): gate.append(GateAnswer(.targetVacated, .unknown, message))
        case .resources(let names):
            gate.append(GateAnswer(.targetVacated, .no, "\(names) is stopped, and can run only on \(name)"))
        }
        return Proposal(gate: gate)
    }

    /// Workload that runs nowhere and would run on `node` without its standby.
    func stranded(on node: String) -> Stranded {
        guard context.view.resources.contains(where: { !$0.isFenceDevice && $0.nodes.isEmpty }) else { return .nothing }
        return switch context.preview(.unstandby(node: node)) {
        case .needed(let request): .needed(request)
        case .failed(let message): .unknown(message)
        case .ready(let preview): preview.revived(on: node).nilIfEmpty.map { .resources($0.commaList) } ?? .nothing
        }
    }

    /// Only a healthy node that can serve powers off another, so two unhealthy nodes cannot fence each other.
    /// - Parameter excused: rules whose findings follow from the peer's standby.
    private func selfGreen(excusing excused: Set<String>, lacking peer: String = "node in standby") -> GateAnswer {
        let own = context.assessment
        if context.local.standby { return GateAnswer(.selfGreen, .no, "this node is itself in standby") }
        if own.suspectsFailure { return GateAnswer(.selfGreen, .unknown, "this node suspects a fault of its own") }
        if own.health == .yellow, own.complete {
            if context.configuration.environmentPlan == .consolidate, !context.sharedCauses.isEmpty,
                !own.hasOwnFault(beside: context.sharedCauses, excusing: excused)
            {
                return GateAnswer(.selfGreen, .yes, "the plan is to stay here, and this node has no other fault")
            }
            if !own.findings.contains(where: {
                $0.confidence == .confirmed && $0.severity > .advisory && !excused.contains($0.rule)
            }) {
                return GateAnswer(.selfGreen, .yes, "this node lacks only the replica of the \(peer)")
            }
        }
        return GateAnswer(
            .selfGreen, own.health == .green && own.complete ? .yes : .no, "this node is \(own.health.rawValue)")
    }

    /// A node that may be gone in a moment never powers off one that would keep running.
    private func stopsFirst(_ peer: String, _ status: PeerStatement) -> GateAnswer? {
        guard status.ends != true, !context.assessment.sharedStops.isEmpty else { return nil }
        let isConfirmed = context.assessment.endsBySharedCause
        return GateAnswer(
            .selfGreen, isConfirmed ? .no : .unknown,
            "this node \(isConfirmed ? "is" : "may be") about to be stopped by heat or an empty battery, and \(peer) is not"
        )
    }

    private func vacated(_ peer: NodeView, _ status: PeerStatement, nonce: String) -> GateAnswer {
        func no(_ evidence: String) -> GateAnswer { GateAnswer(.targetVacated, .no, "\(peer.name) \(evidence)") }
        guard peer.online, !peer.unclean else { return no("is not online: fencing it is left to Pacemaker") }
        guard status.acts else { return no("is in mode \(status.mode), so its request is out of date") }
        guard peer.agentStandbyID == nonce else { return no("is not in standby with the mark of its request") }
        let running = context.view.running(on: peer.name).map(\.id) + (peer.outsideGuests ?? [])
        guard running.isEmpty else { return no("still runs \(running.commaList)") }
        return GateAnswer(.targetVacated, .yes, "\(peer.name) runs nothing and is in standby with its own mark")
    }

    /// A consolidation needs a cause that both nodes have now. The peer learns of a change here some readings later.
    private func causeNoLongerShared(_ status: PeerStatement) -> GateAnswer? {
        let lost = context.assessment.findings(of: .mains).filter {
            !status.reports(.mains) || status.mainsUnsure == true && $0.countsForThePlan
        }
        if !lost.isEmpty, status.ends != true {
            let isConfirmed = lost.contains { $0.confidence == .confirmed }
            return GateAnswer(
                .causeStands, isConfirmed ? .no : .unknown,
                "this node \(isConfirmed ? "has" : "may have") lost mains power, and the peer has not")
        }
        let isShared = context.assessment.findingsForThePlan.contains {
            $0.isReceding != true && SharedCause.of($0).map(status.reports) == true
        }
        return isShared ? nil : GateAnswer(.causeStands, .no, "the latest reading on this node was normal")
    }
}
