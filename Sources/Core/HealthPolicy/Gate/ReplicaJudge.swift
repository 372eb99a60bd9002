internal import HealthModel

/// Whether the data of one resource is in sync on a node that it is to move to. One judge a kind of replication, found by
/// the resource's agent; another kind is one more row.
struct ReplicaJudge: Sendable {
    /// Types of resource agents, in lower case; empty for every promotable resource without a judge of its own.
    let agents: Set<String>
    /// Only of promotable clones: a plain database of that type has no replica that its agent knows.
    var isForPromotable = false
    /// Its yes for a source that may be cut off means that the target has every acknowledged write.
    var provesSynchrony: Bool = false
    let judge: @Sendable (ReplicaQuestion) -> ReplicaVerdict

    static let all: [ReplicaJudge] = [drbd, hana] + DatabaseJudges.all

    static func judge(for resource: ReplicatedResource) -> ReplicaJudge? {
        if let condition = resource.syncCondition { return declared(SyncCondition(condition)) }
        let type = resource.agent?.split(separator: ":").last.map { $0.lowercased() } ?? ""
        if let own = all.first(where: {
            $0.agents.contains(type) && (resource.isPromotable || !$0.isForPromotable)
        }) {
            return own
        }
        return resource.isPromotable ? promotable : nil
    }

    /// What this node's own senses say of a device.
    /// - Parameter away: the data is to be used on another node, and not here.
    static func verdict(of state: ReplicaState, away: Bool, at now: MonotonicInstant) -> ReplicaVerdict {
        let verdict: GateAnswer.Verdict =
            if away && state.isPeerCurrent == true { .yes } else {
                switch state.sync {
                case .inSync: .yes
                case .outOfSync: .no
                case .unknown: .unknown
                }
            }
        return ReplicaVerdict(verdict, state.evidence, age: state.observedAt.age(at: now))
    }

    /// What the judges read of a node whose copy is in sync; each looks at its own.
    static func attributesInSync(of resource: ReplicatedResource) -> [String: String] {
        let primitive = resource.primitive ?? resource.id
        var attributes = [
            "\(primitive)-data-status": "STREAMING|SYNC", "\(primitive)-status": "HS:sync",
            DatabaseJudges.readable: "1",
        ]
        attributes["master-\(primitive)"] = "INFINITY"
        attributes["\(primitive)-lag-status"] = "current"
        if let condition = resource.syncCondition.map(SyncCondition.init) {
            attributes[condition.attribute] = condition.value ?? "true"
        }
        return attributes
    }

    // MARK: - The judges

    /// DRBD: by its own status where this node reads it, else by the resource agent's promotion score: 10000 means local
    /// data that is up to date and a peer that is known (ocf:linbit:drbd, adjust_master_score).
    private static let drbd = ReplicaJudge(agents: ["drbd"], provesSynchrony: true) { question in
        if let device = question.resource.device,
            let state = question.replicas.first(where: { $0.name == device && $0.isPrimary != nil })
        {
            let own = ReplicaJudge.verdict(of: state, away: question.isAway, at: question.now)
            // The reading is up to a pass old, and the score may be the newer word.
            guard own.verdict == .yes, let score = question.promotionScore, score < upToDateAlone else { return own }
            return ReplicaVerdict(
                .unknown, "\(own.evidence), but the promotion score of \(question.target) is \(score)", age: own.age)
        }
        guard let score = question.promotionScore else { return question.noScore }
        if score >= 10_000 {
            return ReplicaVerdict(.yes, "\(question.target) is up to date by its promotion score of \(score)")
        }
        return ReplicaVerdict(
            score >= upToDateAlone ? .unknown : .no,
            "the promotion score of \(question.target) is \(score), so its data may be outdated")
    }

    /// The least score that ocf:linbit:drbd gives a node whose own disk is up to date.
    private static let upToDateAlone = 1000

    /// SAP HANA's replication hook reports a failure at once, and the resource agent then refuses to promote. Its promotion
    /// score follows only with the next monitor.
    private static let hana: ReplicaJudge = ReplicaJudge(
        agents: ["saphana", "saphanacontroller"], isForPromotable: true
    ) { question in
        guard let status = question.attribute("-sync-status"), !["SOK", "PRIM"].contains(status) else {
            return promotable.judge(question)
        }
        return ReplicaVerdict(.no, "the system replication status of \(question.target) is \(status)")
    }

    /// By the node attribute that the operator has named.
    private static func declared(_ condition: SyncCondition) -> ReplicaJudge {
        ReplicaJudge(agents: []) { question in
            guard let value = question.attributes[condition.attribute] else {
                return ReplicaVerdict(
                    .unknown,
                    "\(question.target) has no attribute \(condition.attribute), which \(SyncCondition.metaAttribute) names"
                )
            }
            return ReplicaVerdict(
                condition.accepts(value) ? .yes : .no, "\(condition.attribute) of \(question.target) is \(value)")
        }
    }

    /// Any other: what its resource agent says it could promote.
    static let promotable = ReplicaJudge(agents: []) { question in
        guard let score = question.promotionScore else { return question.noScore }
        return score > 0
            ? ReplicaVerdict(.yes, "the promotion score of \(question.target) is \(score)")
            : ReplicaVerdict(.no, "the promotion score of \(question.target) is \(score)")
    }
}

struct ReplicaVerdict: Sendable {
    var verdict: GateAnswer.Verdict
    var evidence: String
    var age: Duration?

    init(_ verdict: GateAnswer.Verdict, _ evidence: String, age: Duration? = nil) {
        self.verdict = verdict
        self.evidence = evidence
        self.age = age
    }
}

/// One resource and one node that it is to move to.
struct ReplicaQuestion: Sendable {
    let resource: ReplicatedResource
    let target: String
    /// It is another node than this.
    let isAway: Bool
    /// Of the target: what its resource agents say.
    let attributes: [String: String]
    /// What this node's senses say of replicated devices.
    let replicas: [ReplicaState]
    let now: MonotonicInstant
    /// The source has lost its service link, and nothing shows that replication has another one.
    var mayBeCutOff: Bool = false

    var primitive: String { resource.primitive ?? resource.id }

    func attribute(_ suffix: String) -> String? { attributes[primitive + suffix] }

    /// `master-<primitive>`, in clones that tell their instances apart with the instance's number.
    var promotionScore: Int? {
        let text =
            attributes["master-\(primitive)"]
            ?? attributes.first { $0.key.hasPrefix("master-\(primitive):") }?.value
        guard let text else { return nil }
        switch text {
        case "INFINITY", "+INFINITY": return 1_000_000
        case "-INFINITY": return -1_000_000
        default: return Int(text)
        }
    }

    var noScore: ReplicaVerdict {
        ReplicaVerdict(.unknown, "the resource agent on \(target) gives no promotion score for \(primitive)")
    }
}

extension ReplicatedResource {
    var isPromotable: Bool { kind == .promotableClone }
    var isDRBD: Bool { agent?.lowercased().hasSuffix(":drbd") == true }
    /// It lies on a device whose own resource is judged.
    var liesOnAnother: Bool { kind == .fileSystem }
}
