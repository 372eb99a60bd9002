package import HealthModel

/// The nodes that could take a source's workload. For each requirement a node is eligible, or excluded with a reason.
package struct TargetSet: Sendable {
    enum Requirement {
        case online
        case reporting
        /// Healthier than the source by the margin, and within the reach of the level that the source publishes.
        case better(than: Int, margin: Int, acceptsRed: Bool, level: HealthLevel)
        /// Well enough for a drain.
        case well(acceptsRecovering: Bool)
        /// Known, for a drain whose operator accepts an unhealthy target.
        case known
        /// Fit to remain when the pair consolidates.
        case survivor
    }

    enum Exclusion: Equatable {
        case unlisted
        case unavailable(Unavailability)
        case silent(String)
        case unknownHealth
        case unhealthy
        /// A critical inlet temperature or UPS that the source does not share.
        case environment(SharedCause)
        case corruptsData
        case evacuated(HealthLevel)
        case evacuating
        case recovering
        case malformedLevel(String)
        case withinMargin(counted: Int)

        var verdict: GateAnswer.Verdict {
            switch self {
            case .unlisted, .silent, .unknownHealth, .malformedLevel: .unknown
            default: .no
            }
        }
    }

    enum Unavailability: String {
        case unclean, offline
        case joining = "still joining"
        case standby = "in standby"
        case leaving = "shutting down"

        init?(_ node: NodeView) {
            switch true {
            case node.unclean: self = .unclean
            case !node.online: self = .offline
            case node.pending: self = .joining
            case node.standby: self = .standby
            case node.shutdown: self = .leaving
            default: return nil
            }
        }
    }

    /// A node as its agent and Pacemaker report it.
    private struct Candidate {
        let status: GateKeeper.Target
        let node: NodeView?

        /// The transient level, and the permanent one where there is none.
        var standing: AttributeReading {
            node.map { $0.transientHealth == .absent ? $0.permanentHealth : $0.transientHealth } ?? .absent
        }

        var isEvacuated: Bool { standing.level?.isEvacuation == true }
        var isKnown: Bool { status.silence == nil && status.health != .unknown }
        var corruptsData: Bool { status.corrupts || node?.carriesMark == true }

        /// Its fault has ended, and only the dwell keeps workload away.
        var isRecovering: Bool {
            (status.evacuated || isEvacuated) && isKnown && status.health != .red && status.critical.isEmpty
                && !corruptsData
        }
    }

    private let candidates: [Candidate]

    init(_ targets: [GateKeeper.Target], in view: ClusterView) {
        candidates = targets.map { Candidate(status: $0, node: view.node(named: $0.node)) }
    }

    /// Where the workload is taken to go when nothing was simulated.
    package static func assumedTarget(of request: PreviewRequest, in view: ClusterView) -> String? {
        guard let source = request.source else { return nil }
        let excluded: [String] = [source] + (request.limits?.excluded ?? [])
        return view.nodes.first { !excluded.contains($0.name) && Unavailability($0) == nil }?.name
    }

    /// The nodes that do not meet the requirement.
    /// - Parameter shared: the causes that the source suffers from too.
    func obstacles(to requirement: Requirement, shared: [SharedCause]) -> [(GateKeeper.Target, Exclusion)] {
        candidates.compactMap { candidate in
            exclusion(of: candidate, requirement, shared).map { (candidate.status, $0) }
        }
    }

    var recovering: [String] { candidates.filter(\.isRecovering).map(\.status.node) }

    /// By its agent's status, or by the mark that outlives the agent's memory.
    func corruptsData(_ node: String) -> Bool { candidates.contains { $0.status.node == node && $0.corruptsData } }

    private func exclusion(of candidate: Candidate, _ requirement: Requirement, _ shared: [SharedCause]) -> Exclusion? {
        let status: GateKeeper.Target = candidate.status
        var environment: Exclusion? { status.critical.first { !shared.contains($0) }.map(Exclusion.environment) }
        var malformed: Exclusion? {
            if case .malformed(let text) = candidate.standing { .malformedLevel(text) } else { nil }
        }
        switch requirement {
        case .online:
            guard let node = candidate.node else { return .unlisted }
            return Unavailability(node).map(Exclusion.unavailable)
        case .reporting: return status.silence.map(Exclusion.silent)
        case .well(let acceptsRecovering):
            if candidate.isRecovering {
                return acceptsRecovering ? malformed : .recovering
            }
            if candidate.corruptsData { return .corruptsData }
            if status.evacuated || candidate.isEvacuated, status.health != .red { return environment ?? .evacuating }
            if let found = malformed ?? environment { return found }
            return status.health == .red ? .unhealthy : status.health == .unknown ? .unknownHealth : nil
        case .known: return candidate.isKnown || status.scoreWithoutBMC != nil ? nil : .unknownHealth
        case .survivor:
            guard candidate.isKnown else { return .unknownHealth }
            return status.evacuated || candidate.isEvacuated ? .evacuating : status.health == .red ? .unhealthy : nil
        case .better(let own, let margin, let acceptsRed, let reach):
            let isUrgent: Bool = acceptsRed || reach <= .urgent
            guard candidate.isKnown, let score = status.score else { return .unknownHealth }
            if status.health == .red, !acceptsRed { return .unhealthy }
            if let environment { return environment }
            if isUrgent, candidate.corruptsData { return .corruptsData }
            if !isUrgent, candidate.isRecovering { return .recovering }
            if let level = candidate.standing.level, level <= (isUrgent ? .urgent : .evacuate) {
                return .evacuated(level)
            }
            if let malformed { return malformed }
            if status.evacuated, !isUrgent { return .evacuating }
            let counted: Int = status.health == .red ? score : max(score, ScoreTable.leastUnlessRed)
            return counted >= own + margin ? nil : .withinMargin(counted: counted)
        }
    }
}
