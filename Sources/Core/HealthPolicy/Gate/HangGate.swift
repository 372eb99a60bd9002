import HealthModel

/// Whether this node may power off a peer whose storage hangs. That peer can neither stop its services nor ask, so
/// everything rests on this node's own view (I2). Fencing and the promotion ban protect the data; this protects the
/// availability. The actuator adds the last check, a challenge.
struct HangGate {
    private static let questions: [GateQuestion] = [
        .clusterReachable, .quorate, .notInMaintenance, .peerConsents, .noHold, .selfGreen, .storageResponds,
        .fencePathProved,
        .causeNotAnswered, .everythingMoves, .replicaInSync,
    ]
    /// The other checks decide what these faults mean for this power-off. The hang itself causes some of them.
    private static let judgedAnew: Set<CheckCode> = [
        .crash, .resource, .replication, .outage, .cloneInstance, .ordering, .requires, .fenceDevice, .fenceTimeout,
    ]
    private static let aboutCopies: Set<CheckCode> = [.drbdProtocol, .drbdFencing, .databaseSetting, .databaseAgent]

    let context: DecisionContext
    let peer: NodeView
    let stall: StallView

    /// A hung node without workload stays on while its Pacemaker answers, because a primary can then go on without it.
    var isCalledFor: Bool {
        stall.phase == .hung && peer.online && !peer.unclean && isOwnDuty
            && (hasWorkload || stall.isControllerSilent == true)
    }

    private var isOwnDuty: Bool {
        let able: [String] = context.view.serving.map(\.name).filter {
            $0 == context.node || context.status(of: $0) != nil
        }
        return NodeRing.successors(of: peer.name, among: able).first ?? context.node == context.node
    }

    func answers(wasFencedRecently: Bool) -> [GateAnswer] {
        let keeper: GateKeeper = context.facts.keeper(context.input, context.view, source: peer.name)
        return keeper.answers(to: Self.questions) { question in
            switch question {
            case .quorate: keeper.quorate(without: peer.name)
            case .peerConsents:
                GateAnswer(question, objection == nil ? .yes : .no, objection ?? "\(peer.name) is in mode act")
            case .selfGreen: PowerOffGate(context).selfGreenBesideHungPeer
            case .storageResponds: otherStall
            case .causeNotAnswered: PowerOffGate.causeNotAnswered(by: peer.name, wasFencedRecently: wasFencedRecently)
            case .everythingMoves: knownFault(for: question) ?? recovery
            case .replicaInSync: knownFault(for: question) ?? keeper.hasEveryWrite()
            default: nil
            }
        }
    }

    /// A drain counts as a hold: work such as a firmware update can pause the drives, and must not lose its power.
    private var objection: String? {
        let isDrained: Bool = peer.standby && peer.standbyMark?.owner != StandbyMark.agentOwner && !hasWorkload
        return stall.objection ?? (isDrained ? "\(peer.name) is drained" : nil)
    }

    private var hasWorkload: Bool { !context.view.workload(on: peer.name).isEmpty }

    /// What the nodes' own checks have found, and Pacemaker's simulation cannot see. A fault of a new kind counts too.
    private func knownFault(for question: GateQuestion) -> GateAnswer? {
        guard hasWorkload else { return nil }
        let fault: Check? = context.view.faults?.first {
            [.crashRecovery, .both].contains($0.affects) && !Self.judgedAnew.contains($0.code)
                && Self.aboutCopies.contains($0.code) == (question == .replicaInSync)
        }
        return fault.map { GateAnswer(question, .no, $0.summary) }
    }

    /// A cause that the nodes share may end for all of them at once.
    private var otherStall: GateAnswer {
        let other: NodeView? = context.view.nodes.first { $0.name != peer.name && $0.stall != nil }
        return other.map { GateAnswer(.storageResponds, .no, "a drive of \($0.name) has stalled too") }
            ?? GateAnswer(.storageResponds, .yes, "no drive of another node has stalled in the last 30 s")
    }

    private var recovery: GateAnswer {
        guard let lost: [String] = stall.lost.map({ $0 + (peer.outsideGuests ?? []) }) else {
            return GateAnswer(.everythingMoves, .unknown, "a crash of \(peer.name) cannot be simulated")
        }
        return lost.isEmpty
            ? GateAnswer(.everythingMoves, .yes, "a crash of \(peer.name) would be recovered")
            : GateAnswer(.everythingMoves, .no, "\(lost.commaList) would stay down without \(peer.name)")
    }
}
