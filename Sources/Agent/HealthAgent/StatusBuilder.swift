internal import AgentAPI
internal import AgentCore
internal import HealthModel
internal import HealthPolicy

/// Describes the state machine at one moment, for `GET /v1/status`.
struct StatusBuilder {
    let machine: AgentStateMachine
    let moment: Moment

    private var now: MonotonicInstant { moment.instant }
    private var localNode: String { machine.node }
    private var engine: DecisionEngine { machine.engine }
    private var assessor: any AssessorPort { machine.assessor }
    private var decision: Decision? { machine.decision }
    private var cluster: ClusterKnowledge { machine.cluster.knowledge }

    func document(alarms: [Alarm], peerReasons: [String: String]) -> StatusDocument {
        // Judged anew: a probe that fell silent a moment ago must not look fresh.
        let current = assessor.assess(at: now)
        var status: StatusDocument = StatusDocument(
            node: localNode, mode: machine.mode, health: current.health, score: current.score?.points,
            rung: engine.state.held, wanted: decision?.wanted ?? engine.state.held,
            peer: (machine.cluster.lastView?.peers ?? []).map { peer($0.name, reason: peerReasons[$0.name]) },
            assessment: AssessmentDocument(
                complete: current.complete, findings: current.findings.map { document($0) },
                senses: current.senses.map { SenseDocument($0, at: now) },
                stall: current.stall.map { StallDocument(evidence: $0.evidence.first, isHung: $0.severity >= .failing) }
            ),
            cluster: clusterDocument(),
            fencing: (machine.cluster.view?.fencePaths ?? []).map(FencingDocument.init),
            decision: decisionDocument(), alarms: alarms.map(\.message), hold: holdDocument(),
            fencingTests: machine.fencing.tests.map { FencingTestDocument($0, at: now) },
            notices: doubt(current) + notices, overrides: overrides)
        (status.alarmDetails, status.standalone) = (alarms, machine.settings.isStandalone)
        if machine.settings.platform != .pacemaker { status.platform = machine.settings.platform }
        (status.readiness, status.replicas) = (machine.cluster.view.map(readiness), current.replicas)
        status.recovering = machine.cluster.view.flatMap(recovering)
        if !machine.settings.decision.recoversByItself { status.isRecoveryLatched = true }
        if let view = machine.cluster.view, view.hasSeveralPeers { describeTargets(in: view, &status) }
        (status.pacingEndsAt, status.verdict) = (pacingEnd(status), machine.verdict)
        status.rehearsal =
            current.isRehearsal
            ? localNode
            : status.peer.map(\.node).first { engine.peerKnowledge(of: $0, at: now).fresh?.rehearses == true }
        status.protection = Protection(status)
        return status
    }

    /// Each node as the gate of another one sees it.
    private func recovering(in view: ClusterView) -> [String]? {
        let nodes: [String] = view.nodes.prefix(2).flatMap {
            engine.gateKeeper(machine.input(at: moment), view, source: $0.name).recovering
        }
        return nodes.isEmpty ? nil : Set(nodes).sorted()
    }

    private func pacingEnd(_ status: StatusDocument) -> Int64? {
        let closed: [GateDocument] = (status.readiness?[localNode] ?? []).filter { $0.verdict != .yes }
        let periods: [GateQuestion: Duration] = [
            .moveInterval: machine.settings.decision.moveInterval, .budget: .seconds(86_400),
        ]
        var waits: [Duration] = closed.compactMap { answer in
            answer.question.flatMap { periods[$0] }.map { $0 - .milliseconds(answer.ageMilliseconds ?? 0) }
        }
        for node in status.recovering ?? [] {
            guard let dwell: Duration = remainingDwell(of: node, status) else { return nil }
            waits.append(dwell)
        }
        return waits.max().map { Int64(moment.wall) + $0.components.seconds }
    }

    private func remainingDwell(of node: String, _ status: StatusDocument) -> Duration? {
        guard node != localNode else { return engine.remainingDwell(machine.input(at: moment)) }
        guard case .statement(let said)? = machine.cluster.statements.all.first(where: { $0.node == node })?.reading
        else { return nil }
        let age: Int64 = status.peer.first { $0.node == node }?.ageMilliseconds ?? 0
        return said.dwell.map { .seconds($0) - .milliseconds(age) }
    }

    private func describeTargets(in view: ClusterView, _ status: inout StatusDocument) {
        status.targets = engine.targets(machine.input(at: moment), view).verdicts.map {
            TargetDocument(node: $0.node, eligible: $0.isTarget, reason: $0.reason)
        }
        status.pendingReplicas = view.nodes.reduce(into: [:]) { $0[$1.name] = ReplicaTargets.pending(on: $1, in: view) }
        for (index, node) in zip(status.peer.indices, view.peers)
        where node.online && engine.lacksAgent(node, in: view) && status.peer[index].isAwaited != true {
            (status.peer[index].lacksAgent, status.peer[index].message) = (
                true, "Forewarn does not run on \(node.name)"
            )
        }
    }

    private func readiness(_ view: ClusterView) -> [String: [GateDocument]] {
        view.nodes.reduce(into: [:]) { all, node in
            let targets: TargetSelection = TargetSelection(
                engine.gateKeeper(machine.input(at: moment), view, source: node.name))
            let gate: GateKeeper = targets.keeper
            all[node.name] = [
                gate.peerOnline(), gate.peerWell(), gate.replicaInSync(), gate.replicationLinkHealthy(),
                gate.fencePathProved(to: node.name), targets.strandedWorkload,
                EvacuatedShare.answer(for: node.name, in: view), gate.moveIntervalOver(), gate.budgetLeft(),
            ].compactMap { $0.map(GateDocument.init) }
        }
    }

    var overrides: [OverrideDocument]? {
        guard !machine.settings.overrides.isEmpty, let assessor = assessor as? Assessor else { return nil }
        return OverrideUse.all(in: assessor, at: now).map {
            OverrideDocument($0.entry, components: $0.components, findings: $0.findings, mismatch: $0.mismatch)
        }
    }

    private func document(_ finding: Finding) -> FindingDocument {
        var document = FindingDocument(finding, at: now)
        document.reserve = (assessor as? Assessor)?.reserve(for: finding).map(ReserveDocument.init)
        document.trend = (assessor as? Assessor)?.trend(of: finding, at: now)
        return document
    }

    /// The one time at which the peer hears another health than people see here.
    private func doubt(_ current: Assessment) -> [String] {
        guard let finding = current.suspectedFailure else { return [] }
        return [
            "\(localNode) reports unknown health to its peer and accepts no services until it knows whether "
                + "\(finding.component.name) is failing (\(finding.rule)); that takes at most a minute after the last such reading"
        ]
    }

    /// A pair of which one node is gone must not be restarted without a thought: votequorum(5), wait_for_all, which two_node
    /// brings along.
    private var notices: [String] {
        guard case .view(let view) = cluster else { return [] }
        return loneRestart(view) + unprotectedData(view) + powerLoss(view)
    }

    /// A BMC loses power with its server, so it cannot confirm that the server is off.
    private func powerLoss(_ view: ClusterView) -> [String] {
        let exposed: [String] = view.nodes.map(\.name).filter { node in
            let paths: [FencePath] = view.fencePaths.filter { $0.target == node }
            return paths.contains { $0.isBMC == true }
                && !paths.fencingLevels(\.level).contains {
                    $0.allSatisfy { $0.isBMC != true && ($0.proved || $0.isUnverified == true) }
                }
        }
        guard !exposed.isEmpty, view.stonithEnabled else { return [] }
        let subject: String = exposed.count == view.nodes.count ? "a node" : exposed.joined(separator: " or ")
        return [
            "Power loss is not covered: if \(subject) loses power together with its BMC, its services do not fail over. "
                + "It needs a working second fencing level: forewarn setup --outlet or --sbd."
        ]
    }

    /// What would keep a failing node from being evacuated is told before it fails: data of which nobody can tell whether it is
    /// whole on the other node, or of which that is not so now.
    private func unprotectedData(_ view: ClusterView) -> [String] {
        guard !DecisionEngine.workload(on: localNode, in: view).isEmpty else { return [] }
        let answer = engine.gateKeeper(machine.input(at: moment), view, source: localNode).replicaInSync()
        guard answer.verdict != .yes else { return [] }
        return ["\(localNode) would not be evacuated if it failed now: \(answer.evidence)"]
    }

    private func loneRestart(_ view: ClusterView) -> [String] {
        guard view.nodes.count == 2, let peer = view.peers.first, !peer.online, !peer.unclean else { return [] }
        // `two_node`, which brings `wait_for_all`, is not for a pair with a third vote (votequorum(5)).
        let condition = view.hasQuorumDevice == true ? " and corosync.conf has two_node or wait_for_all" : ""
        return [
            "\(peer.name) is not in the cluster. If \(localNode) is restarted meanwhile\(condition), it waits for \(peer.name) and starts "
                + "nothing (wait_for_all): bring \(peer.name) back first. If that is impossible and \(peer.name) is certainly off, cancel the "
                + "wait on \(localNode) with corosync-cmapctl -s quorum.cancel_wait_for_all u8 1"
        ]
    }

    private func holdDocument() -> HoldDocument? {
        guard let hold = engine.state.hold, !hold.isOver(at: now, boot: machine.run.boot) else { return nil }
        let age = hold.since.age(at: now, boot: machine.run.boot)
        return HoldDocument(
            owner: hold.owner, reason: hold.reason, ageMilliseconds: age.wholeMilliseconds,
            remainingMilliseconds: hold.duration.map { ($0 - age).wholeMilliseconds })
    }

    private func clusterDocument() -> ClusterDocument {
        switch cluster {
        case .never where machine.settings.isStandalone: ClusterDocument(unreachable: "This server is standalone")
        case .never: ClusterDocument.unread
        case .unreachable(let message): ClusterDocument(unreachable: message)
        case .view(let view): ClusterDocument(view, unchangedAt: machine.cluster.unchangedAt, at: now)
        }
    }

    private func peer(_ node: String, reason: String?) -> PeerDocument {
        let knowledge = engine.peerKnowledge(of: node, at: now)
        func document(
            _ freshness: PeerDocument.Freshness, _ health: NodeHealth, _ statement: PeerStatement?, _ age: Duration?,
            _ message: String?
        ) -> PeerDocument {
            var peer: PeerDocument = PeerDocument(
                node: node, freshness: freshness, health: health,
                score: freshness == .fresh ? statement?.score : nil, mode: statement?.mode, rung: statement?.rung,
                ageMilliseconds: age?.wholeMilliseconds, message: message, held: statement?.hold)
            (peer.reason, peer.notifies) = (reason, statement?.notifies)
            if let stall: StallView = machine.cluster.view?.node(named: node)?.stall, stall.phase != .brief {
                peer.stall = StallDocument(
                    evidence: "\(stall.device) leaves reads or writes unanswered", isHung: stall.phase == .hung)
            } else if freshness == .fresh, statement?.stalls == true {
                peer.stall = StallDocument(evidence: nil, isHung: health == .red)
            }
            // A power-off request leaves no room for the version.
            if statement?.powerOff == nil { peer.release = statement?.version ?? statement?.release }
            if [.absent, .stale].contains(freshness), let listened = machine.cluster.timeListening(to: node, at: now),
                listened < machine.settings.decision.peerTimeToLive
            {
                (peer.isAwaited, peer.message) = (true, "Waiting for a heartbeat of \(node)")
            }
            return peer
        }
        switch knowledge {
        case .absent: return document(.absent, .unknown, nil, nil, "The agent on \(node) has not reported")
        case .malformed(let why):
            return document(.malformed, .unknown, nil, nil, "The status from the agent on \(node) is invalid: \(why)")
        case .unproven(let statement):
            return document(
                .stale, .unknown, statement, nil,
                "No new heartbeat from \(node) has been seen yet")
        case .stale(let statement, let age):
            return document(
                .stale, .unknown, statement, age,
                "The agent on \(node) has been silent for \(age.wholeMilliseconds / 1000) s")
        case .fresh(let statement, let age): return document(.fresh, statement.health, statement, age, nil)
        }
    }

    private func decisionDocument() -> DecisionDocument {
        guard let decision else {
            return DecisionDocument(
                step: "wait", reason: "Nothing was decided yet", wanted: engine.state.held, held: engine.state.held,
                causes: [], gate: [], ageMilliseconds: 0, recheckMilliseconds: nil, underWay: nil)
        }
        return DecisionDocument(
            step: decision.step.word, reason: decision.reason, wanted: decision.wanted, held: decision.held,
            causes: decision.causes, gate: decision.gate.map(GateDocument.init),
            ageMilliseconds: decision.decidedAt.age(at: now).wholeMilliseconds,
            recheckMilliseconds: decision.recheckAt.map { now.age(at: $0).wholeMilliseconds },
            underWay: machine.underWay.map { "\($0.kind.word): \($0.reason)" })
    }
}

extension GateDocument {
    init(_ answer: GateAnswer) {
        self.init(
            name: answer.question.rawValue, verdict: Verdict(answer.verdict), evidence: answer.evidence,
            ageMilliseconds: answer.ageMilliseconds)
    }
}

extension GateDocument.Verdict {
    fileprivate init(_ verdict: GateAnswer.Verdict) {
        self =
            switch verdict {
            case .yes: .yes
            case .no: .no
            case .unknown: .unknown
            }
    }
}
