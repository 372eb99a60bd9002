internal import HealthModel
internal import HealthPolicy

/// The grounds of an action that the mode only recorded. While they hold, the cluster is not read and simulated again
/// at every report.
struct ShadowMemo: Sendable {
    private struct Grounds: Equatable {
        var health: NodeHealth
        var isComplete: Bool
        /// Whether each confirmed finding is latched.
        var findings: [String: Bool]
        var hold: DecisionState.OperatorHold?
        var peers: [String: PeerKnowledge]
        var revision: String?
        /// Replaces the revision while the cluster is changing.
        var observedAt: MonotonicInstant?
        var isPlanDue: Bool
        var ups: UPSState?
    }

    /// Dwell times and budgets expire without any change of grounds.
    private static let lifetime: Duration = .seconds(600)

    private let grounds: Grounds
    private let madeAt: MonotonicInstant

    init(_ assessment: Assessment, _ engine: DecisionEngine, _ cluster: ClusterTracker, at now: MonotonicInstant) {
        madeAt = now
        grounds = Grounds(
            health: assessment.health, isComplete: assessment.complete,
            findings: assessment.findings.reduce(into: [:]) {
                if $1.confidence == .confirmed { $0[$1.id] = $1.latched }
            },
            hold: engine.state.hold,
            peers: (cluster.lastView?.peers ?? []).reduce(into: [:]) {
                $0[$1.name] = Self.withoutTimes(engine.peerKnowledge(of: $1.name, at: now))
            },
            revision: cluster.settledRevision,
            observedAt: cluster.settledRevision == nil ? cluster.lastView?.observedAt : nil,
            isPlanDue: engine.isPlanDue(at: now), ups: assessment.ups)
    }

    func covers(_ present: ShadowMemo) -> Bool {
        grounds == present.grounds && madeAt.age(at: present.madeAt) < Self.lifetime
    }

    private static func withoutTimes(_ knowledge: PeerKnowledge) -> PeerKnowledge {
        guard var statement = knowledge.statement else { return knowledge }
        (statement.seq, statement.why) = (0, nil)
        return switch knowledge {
        case .absent, .malformed: knowledge
        case .unproven: .unproven(statement)
        case .stale: .stale(statement, age: .zero)
        case .fresh: .fresh(statement, age: .zero)
        }
    }
}
