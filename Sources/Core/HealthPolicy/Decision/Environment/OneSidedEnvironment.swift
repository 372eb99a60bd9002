import HealthModel

/// A critical inlet temperature or a nearly empty UPS on this node, while a peer reports good readings of its own.
struct OneSidedEnvironment: Equatable, Sendable {
    private let since: MonotonicInstant
    private let causes: [SharedCause]

    /// nil unless the condition holds now.
    /// - Parameter peers: the fresh statement of each possible target; nil for one that is silent.
    init?(_ own: Assessment, peers: [PeerStatement?], continuing earlier: Self?, at now: MonotonicInstant) {
        causes = own.criticalCauses.filter { cause in
            peers.contains { $0?.unaffected?.contains(cause.rawValue) == true }
        }
        guard !peers.isEmpty, !causes.isEmpty else { return nil }
        since = earlier?.since ?? now
    }

    /// The evacuation that a yellow node is due for. The nodes read their sensors at different moments, so a shared fault
    /// looks one-sided as it begins and as it ends: an own reading must still show it after a delay.
    func choice(_ own: Assessment, _ configuration: DecisionConfiguration) -> LadderChoice? {
        let delay: Duration = configuration.sharedCauseDelay(critical: causes)
        let findings: [Finding] = own.findings.filter { $0.criticalCause.map(causes.contains) == true }
        guard own.health == .yellow, findings.contains(where: { $0.lastSeen >= since.advanced(by: delay) }) else {
            return nil
        }
        return LadderChoice(rung: .evacuate, level: .evacuate, causes: findings)
    }

    func alarm(in view: ClusterView) -> Alarm {
        let subject: String = "\(view.localNode) is \(view.hasSeveralPeers ? "a" : "the only") node"
        return Alarm(
            .environmentLocal, .critical,
            "\(subject) whose \(causes.map(\.criticalWords).joined(separator: " and whose ")), which requires "
                + "its evacuation; restore its cooling or power")
    }
}

extension SharedCause {
    var criticalWords: String {
        switch self {
        case .heat: "inlet temperature is critical"
        case .mains: "UPS is nearly empty"
        }
    }
}

extension Finding {
    fileprivate var criticalCause: SharedCause? {
        guard severity >= .failing, let cause = SharedCause.of(self) else { return nil }
        return cause == .heat || isSharedStop ? cause : nil
    }
}

extension Assessment {
    var criticalCauses: [SharedCause] {
        guard hasEnvironmentFinding else { return [] }
        return SharedCause.allCases.filter { cause in findings.contains { $0.criticalCause == cause } }
    }

    /// Measured, and without a finding, not even a suspected one.
    var unaffectedCauses: [String] {
        (monitoredEnvironment ?? []).filter { name in
            !findings.contains { SharedCause(id: $0.rule)?.rawValue == name }
        }
    }
}
