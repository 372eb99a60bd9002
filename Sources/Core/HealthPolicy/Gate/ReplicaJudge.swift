internal import HealthModel

/// Whether the data of one resource is in sync on a node that it is to move to. One judge a kind of replication, found by
/// the resource's agent; another kind is one more row.
struct ReplicaJudge: Sendable {
    /// Types of resource agents, in lower case; empty for every promotable resource without a judge of its own.
    let agents: Set<String>
    /// Only of promotable clones: a plain database of that type has no replica that its agent knows.
    var isForPromotable = false
    let judge: @Sendable (ReplicaQuestion) -> ReplicaVerdict

    static let all = [drbd, postgresql, paf, mysql, mariadb, redis, hana, promotable]

    static func judge(for resource: ReplicatedResource) -> ReplicaJudge? {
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
            "\(primitive)-data-status": "STREAMING|SYNC", "\(primitive)-status": "HS:sync", readable: "1",
        ]
        attributes["master-\(primitive)"] = "INFINITY"
        attributes["\(primitive)-lag-status"] = "current"
        return attributes
    }

    // MARK: - The judges

    /// DRBD: by its own status where this node reads it, else by the resource agent's promotion score: 10000 means local
    /// data that is up to date and a peer that is known (ocf:linbit:drbd, adjust_master_score).
    private static let drbd = ReplicaJudge(agents: ["drbd"]) { question in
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

    /// PostgreSQL by ocf:heartbeat:pgsql: `<resource>-data-status` says how the standby streams, `<resource>-status` what
    /// it is.
    private static let postgresql = ReplicaJudge(agents: ["pgsql"]) { question in
        let status = question.attribute("-status")
        guard let data = question.attribute("-data-status") else {
            return ReplicaVerdict(.unknown, "\(question.target) has no \(question.primitive)-data-status")
        }
        let words = "\(question.primitive)-data-status of \(question.target) is \(data)"
        guard data == "STREAMING|SYNC" else {
            let asynchronous = data == "STREAMING|ASYNC" || data == "STREAMING|POTENTIAL"
            return ReplicaVerdict(
                .no, asynchronous ? "\(words): the latest commits may be missing" : words)
        }
        guard status == "HS:sync" else {
            return ReplicaVerdict(.no, "\(words), but its status is \(status ?? "not there")")
        }
        guard let score = question.promotionScore else { return question.noScore }
        return score > 0
            ? checkingLag(question, offered: words)
            : ReplicaVerdict(.no, "\(words), but its promotion score is \(score)")
    }

    /// PostgreSQL by PAF, whose promotion score ignores replay, and any lag unless `maxlag` is set.
    private static let paf: ReplicaJudge = ReplicaJudge(agents: ["pgsqlms"], isForPromotable: true) { question in
        let offered = promotable.judge(question)
        return offered.verdict == .yes ? checkingLag(question, offered: offered.evidence) : offered
    }

    /// A standby that its resource agent offers may be stalled or far behind in replay, and the database would be down until it
    /// has caught up. Only ocf:forewarn:pgsql-lag reports that; without it the resource agent's answer stands.
    private static func checkingLag(_ question: ReplicaQuestion, offered: String) -> ReplicaVerdict {
        guard let lag = question.attribute("-lag-status") else {
            return ReplicaVerdict(.yes, "\(offered) (its lag is not measured: add ocf:forewarn:pgsql-lag)")
        }
        let standby = "the standby on \(question.target)"
        return switch lag {
        case "current": ReplicaVerdict(.yes, "\(offered), and it keeps up")
        case "lagging", "disconnected":
            ReplicaVerdict(.no, "\(standby) is \(lag); check pg_stat_replication on the primary")
        default:
            ReplicaVerdict(
                .unknown, "the lag of \(standby) is unknown; check that ocf:forewarn:pgsql-lag can query the primary")
        }
    }

    /// ocf:heartbeat:mysql looks at its replication only in monitors with an OCF_CHECK_LEVEL above 0, and gives a score of 1 or 2
    /// else. It keeps its last good score while replication is broken, and gives the best one while nobody feeds it (check_slave);
    /// its reader attribute is 0 in these cases. Its promotion throws away what was not replayed.
    private static let mysql = ReplicaJudge(agents: ["mysql"], isForPromotable: true) { question in
        guard question.attributes[readable] == "1", let score = question.promotionScore, score > 2,
            let full = question.resource.fullScore
        else {
            return ReplicaVerdict(
                .unknown,
                "ocf:heartbeat:mysql on \(question.target) does not report its replication state; check it and move it by hand"
            )
        }
        return score >= full
            ? ReplicaVerdict(.yes, "\(question.target) has replayed everything, by its promotion score of \(score)")
            : ReplicaVerdict(.no, "\(question.target) is \(full - score) s behind by its promotion score of \(score)")
    }

    /// Its default name (reader_attribute).
    static let readable = "readable"

    private static let mariadb = ReplicaJudge(agents: ["mariadb"], isForPromotable: true) { question in
        ReplicaVerdict(
            .unknown,
            "ocf:heartbeat:mariadb chooses its new primary only when the old one has stopped, so the replica cannot be checked in advance; "
                + "move it by hand")
    }

    /// ocf:heartbeat:redis sets its score when it starts, and looks at the link to its primary in no monitor. What the old copy
    /// lacks is lost with its promotion.
    private static let redis = ReplicaJudge(agents: ["redis"], isForPromotable: true) { question in
        ReplicaVerdict(
            .unknown,
            "ocf:heartbeat:redis does not report whether \(question.target) is connected to its primary (redis-cli info replication); move "
                + "it by hand")
    }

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

    /// Any other: what its resource agent says it could promote.
    private static let promotable = ReplicaJudge(agents: []) { question in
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
