package import HealthModel

/// A repair that is to be made. Only this module can make one: what is not decided cannot be done.
package struct RepairDecision: Equatable, Sendable {
    package let repair: Repair
    /// A clause: why.
    package let reason: String

    init(_ repair: Repair, _ reason: String) {
        (self.repair, self.reason) = (repair, reason)
    }
}

/// Decides the way back after an incident: the rejoin of this node's database copies, the examination of a fenced node's
/// event log, and its restart. No rejoin or restart starts in shadow mode or on hold, unless an operator has asked for it.
package struct RepairPolicy: Sendable {
    package struct Input: Sendable {
        package var view: ClusterView
        package var mode: AgentMode
        package var isHeld: Bool
        /// This node is green or yellow, and has no finding that can corrupt data.
        package var isFit: Bool
        /// The other nodes' last status messages.
        package var peers: [String: PeerStatement]
        package var now: MonotonicInstant
        /// Seconds since 1970.
        package var wall: Int64

        package init(
            view: ClusterView, mode: AgentMode, isHeld: Bool, isFit: Bool, peers: [String: PeerStatement],
            now: MonotonicInstant, wall: Int64
        ) {
            (self.view, self.mode, self.isHeld, self.isFit) = (view, mode, isHeld, isFit)
            (self.peers, self.now, self.wall) = (peers, now, wall)
        }

        var permitsRejoin: Bool { mode == .act && !isHeld && isFit }
    }

    private var crashes: CrashFollowUp
    private var trigger: RejoinTrigger = RejoinTrigger()
    private var rejoinEnd: ServiceEnd = ServiceEnd()
    /// Since when the rejoin service has been requested without starting.
    private var requestedSince: MonotonicInstant?
    /// At the last decision.
    private var wasRejoinPermitted: Bool = false

    /// - Parameter startedAt: seconds since 1970.
    package init(startedAt: Int64) {
        crashes = CrashFollowUp(startedAt: startedAt)
    }

    /// Whether a decision may be due although the cluster has not changed.
    package func awaitsReading(_ input: Input) -> Bool {
        rejoinEnd.awaitsReading(at: input.now) || crashes.awaitsReading(at: input.now) || isOverdue(at: input.now)
            || input.permitsRejoin && !wasRejoinPermitted && input.view.repairs?.needs.isEmpty == false
    }

    /// Call once for each view that was read after the last repair had ended.
    package mutating func next(_ input: Input) -> RepairDecision? {
        guard let facts: RepairFacts = input.view.repairs, input.view.quorate, let local: NodeView = input.view.local,
            local.online, !local.pending
        else { return nil }
        return crashes.next(input, facts) ?? rejoin(of: local, input, facts)
    }

    /// What has failed is decided again.
    package mutating func finished(_ decision: RepairDecision, _ outcome: ActionOutcome) {
        switch decision.repair {
        case .examine(let node, let report) where outcome.succeeded: crashes.started(report, of: node)
        case .rejoin where !outcome.succeeded: trigger.startFailed()
        default: break
        }
    }

    private func isOverdue(at now: MonotonicInstant) -> Bool {
        requestedSince.map { $0.age(at: now) > RejoinTrigger.startLimit } == true
    }

    private mutating func rejoin(of node: NodeView, _ input: Input, _ facts: RepairFacts) -> RepairDecision? {
        let view: ClusterView = input.view
        wasRejoinPermitted = input.permitsRejoin
        requestedSince = facts.rejoin == .requested ? requestedSince ?? input.now : nil
        if facts.rejoin != .idle { rejoinEnd = ServiceEnd() }
        // An attribute that changes during a transition aborts it.
        guard view.transition == .idle else { return nil }
        if isOverdue(at: input.now) {
            let text: String = "forewarn-rejoin.service did not start. Start forewarn-rejoin.path."
            return RepairDecision(.recordRejoin(RejoinRecord(.failed, text)), "its service did not start")
        }
        guard facts.rejoin == .idle,
            rejoinEnd.isFinal(recordIsUnderWay: node.rejoin?.isUnderWay == true, readAt: view.observedAt, at: input.now)
        else { return nil }
        let isManaged: Bool = view.resources.allSatisfy { $0.managed || !facts.needs.contains($0.id) }
        let record: RejoinRecord? = trigger.next(
            RejoinTrigger.Input(
                needs: facts.needs, areCopiesRepaired: facts.areCopiesRepaired,
                isPermitted: input.permitsRejoin && isManaged && !view.maintenanceMode && !node.maintenance
                    && !node.standby && !node.shutdown && !node.permanentHealth.isMark,
                isRequested: facts.isRejoinRequested, record: node.rejoin),
            at: input.now)
        if let record, record.state == .due {
            return RepairDecision(
                .rejoin(record),
                facts.isRejoinRequested
                    ? "forewarn recover has asked for it"
                    : "the copy of \(facts.needs.listed) does not follow its primary")
        }
        guard record != node.rejoin || record?.state == .failed && facts.isRejoinRequested else { return nil }
        return RepairDecision(.recordRejoin(record), record == nil ? "no rejoin is under way" : "the rejoin has failed")
    }
}
