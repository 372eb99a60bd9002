import HealthModel

/// Stops the workload of a pair before its UPS is empty, and starts it again once mains and charge are back.
///
/// Both nodes go into standby, also one that is off: its data may be old, so it must not serve before the other does. The
/// standby marks are the only record, so the workload also resumes after both nodes have lost power.
struct BatteryShutdown: Equatable, Sendable {
    private static let probeGracePeriod: Duration = .seconds(120)

    private var charged: ConditionTimer = ConditionTimer()
    private var silent: ConditionTimer = ConditionTimer()

    mutating func observe(_ input: DecisionInput) {
        charged.update(input.assessment.ups == .charged, at: input.now)
        silent.update(input.assessment.ups == .notReporting, at: input.now)
    }

    func evaluate(_ context: DecisionContext) -> Proposal? {
        switch context.assessment.ups {
        case .low where Self.mustStop(context):
            let mark: StandbyMark = StandbyMark(
                owner: StandbyMark.upsOwner, reason: "low-battery", since: context.input.wall, until: nil,
                id: context.input.nonce)
            return context.act(.stopWorkload(mark: mark), "Stopping the workload, because the UPS is nearly empty")
        case .charged where context.view.nodes.contains(where: \.isStoppedForUPS):
            // A drained node cannot take over, so a peer on its own empty UPS would only stop again.
            guard charged.age(at: context.now) ?? .zero >= context.configuration.consolidateAfter,
                !context.local.standby || context.local.isStoppedForUPS
            else { return nil }
            return context.act(.resumeWorkload, "Starting the workload again, because mains power and charge are back")
        case .notReporting:
            return Proposal().raising(
                .upsNotReporting, severity: .warning, if: silent.age(at: context.now) ?? .zero >= Self.probeGracePeriod,
                "The UPS probe does not report, so a mains failure would go unnoticed; run systemctl enable --now forewarn-probe@ups"
            )
        default: return nil
        }
    }

    private static func mustStop(_ context: DecisionContext) -> Bool {
        let view: ClusterView = context.view
        guard context.configuration.environmentPlan == .consolidate, view.nodes.count == 2, !context.local.standby,
            context.keeper.answers(to: [.quorate, .notInMaintenance, .noHold]).isOpen
        else { return false }
        // A peer that may last longer is left to take over, by an evacuation or after the crash.
        return view.peers.allSatisfy { peer in
            guard peer.isMember, !peer.standby else { return true }
            guard let status = context.status(of: peer.name) else { return false }
            return status.ends == true && status.critical?.contains(SharedCause.mains.rawValue) == true
        }
    }
}

extension NodeView {
    var isStoppedForUPS: Bool { standby && standbyMark?.owner == StandbyMark.upsOwner }
}
