internal import HealthModel

/// The judges of the databases that replicate by themselves. Their stock resource agents say little about lag, which
/// ocf:forewarn:pgsql-lag and ocf:forewarn:replica-lag publish as `PRIMITIVE-lag-status`.
enum DatabaseJudges {
    static let all: [ReplicaJudge] = [postgresql, paf, mysql, mariadb, redis, galera]

    /// The default name of the mysql agent's reader_attribute.
    static let readable: String = "readable"

    // MARK: - PostgreSQL

    /// `PRIMITIVE-data-status` says how the standby streams, and `PRIMITIVE-status` what it is.
    private static let postgresql: ReplicaJudge = ReplicaJudge(agents: ["pgsql"], provesSynchrony: true) { question in
        guard let data = question.attribute("-data-status") else {
            return ReplicaVerdict(.unknown, "\(question.target) has no \(question.primitive)-data-status")
        }
        let words: String = "\(question.primitive)-data-status of \(question.target) is \(data)"
        let status: String? = question.attribute("-status")
        // With rep_mode=async the agent offers such a standby, and a clean shutdown sends it the rest.
        if data == "STREAMING|ASYNC", status == "HS:async", question.promotionScore ?? 0 > 0,
            let measured = standbyLag(question, offered: words)
        {
            return needingLink(question, measured)
        }
        guard data == "STREAMING|SYNC" else {
            let isAsynchronous: Bool = data == "STREAMING|ASYNC" || data == "STREAMING|POTENTIAL"
            return ReplicaVerdict(.no, isAsynchronous ? "\(words): the latest commits may be missing" : words)
        }
        guard status == "HS:sync" else {
            return ReplicaVerdict(.no, "\(words), but its status is \(status ?? "not there")")
        }
        guard let score = question.promotionScore else { return question.noScore }
        guard score > 0 else { return ReplicaVerdict(.no, "\(words), but its promotion score is \(score)") }
        // The dead link makes it look lagging, and the primary serves nobody meanwhile.
        if question.mayBeCutOff { return ReplicaVerdict(.yes, "\(words), so it has every acknowledged commit") }
        return standbyLag(question, offered: words) ?? unmeasuredStandby(words)
    }

    /// PAF's promotion score ignores replay, and any lag unless `maxlag` is set.
    private static let paf: ReplicaJudge = ReplicaJudge(agents: ["pgsqlms"], isForPromotable: true) { question in
        let offered: ReplicaVerdict = ReplicaJudge.promotable.judge(question)
        guard offered.verdict == .yes else { return offered }
        return needingLink(
            question, standbyLag(question, offered: offered.evidence) ?? unmeasuredStandby(offered.evidence))
    }

    private static func standbyLag(_ question: ReplicaQuestion, offered: String) -> ReplicaVerdict? {
        lag(
            question, of: "standby", offered: offered, check: "pg_stat_replication on the primary",
            query: "ocf:forewarn:pgsql-lag can query the primary")
    }

    private static func unmeasuredStandby(_ offered: String) -> ReplicaVerdict {
        ReplicaVerdict(.yes, "\(offered) (its lag is not measured: add ocf:forewarn:pgsql-lag)")
    }

    // MARK: - MariaDB and Redis

    /// This agent looks at replication only in monitors with an OCF_CHECK_LEVEL above 0, and otherwise gives a score of 1 or 2.
    /// It keeps its last good score while replication is broken, but sets its reader attribute to 0.
    private static let mysql: ReplicaJudge = ReplicaJudge(agents: ["mysql"], isForPromotable: true) { question in
        if let measured = measuredOffer(question, check: "SHOW SLAVE STATUS there") {
            return needingLink(question, measured)
        }
        guard let score = question.promotionScore, score > 2, let full = question.resource.fullScore,
            let isReadable = question.attributes[readable].map({ $0 == "1" })
        else { return unmeasured(question) }
        guard isReadable else {
            return ReplicaVerdict(
                .no, "replication to \(question.target) is broken (\(readable) is 0); check SHOW SLAVE STATUS there")
        }
        guard score >= full else {
            return ReplicaVerdict(
                .no, "\(question.target) is \(full - score) s behind by its promotion score of \(score)")
        }
        return needingLink(
            question,
            ReplicaVerdict(.yes, "\(question.target) has replayed everything, by its promotion score of \(score)"))
    }

    /// This agent gives a replica no promotion score until the primary has stopped.
    private static let mariadb: ReplicaJudge = ReplicaJudge(agents: ["mariadb"], isForPromotable: true) { question in
        if let lag = replicaLag(question, offered: "", check: "SHOW SLAVE STATUS there"), lag.verdict == .no {
            return lag
        }
        return ReplicaVerdict(
            .unknown,
            "ocf:heartbeat:mariadb chooses its new primary only when the old one has stopped, so only a drain can move it; "
                + "ocf:heartbeat:mysql has no such limit")
    }

    /// This agent sets its score when it starts, and no monitor looks at the link to the primary.
    private static let redis: ReplicaJudge = ReplicaJudge(agents: ["redis", "valkey"], isForPromotable: true) {
        question in
        measuredOffer(question, check: "redis-cli info replication there").map { needingLink(question, $0) }
            ?? unmeasured(question)
    }

    /// Every member has each commit, but a donor or a desynchronised one applies it late.
    private static let galera: ReplicaJudge = ReplicaJudge(
        agents: ["galera"], isForPromotable: true, provesSynchrony: true
    ) { question in
        measuredOffer(question, check: "wsrep_local_state_comment there") ?? ReplicaJudge.promotable.judge(question)
    }

    private static func measuredOffer(_ question: ReplicaQuestion, check: String) -> ReplicaVerdict? {
        let offered: ReplicaVerdict = ReplicaJudge.promotable.judge(question)
        let measured: ReplicaVerdict? = replicaLag(question, offered: offered.evidence, check: check)
        return measured?.verdict == .yes && offered.verdict != .yes ? offered : measured
    }

    private static func replicaLag(_ question: ReplicaQuestion, offered: String, check: String) -> ReplicaVerdict? {
        lag(
            question, of: "replica", offered: offered, check: check,
            query: "ocf:forewarn:replica-lag can query the database on each node")
    }

    private static func unmeasured(_ question: ReplicaQuestion) -> ReplicaVerdict {
        ReplicaVerdict(
            .unknown,
            "\(question.resource.agent ?? question.primitive) does not report whether the replica on \(question.target) "
                + "is in sync; add ocf:forewarn:replica-lag")
    }

    // MARK: - Shared

    /// nil if it is not measured.
    private static func lag(
        _ question: ReplicaQuestion, of noun: String, offered: String, check: String, query: String
    ) -> ReplicaVerdict? {
        guard let lag = question.attribute(ReplicaLag.suffix) else { return nil }
        let replica: String = "the \(noun) on \(question.target)"
        return switch ReplicaLag(rawValue: lag) ?? .unknown {
        case .current: ReplicaVerdict(.yes, "\(offered), and it keeps up")
        case .lagging, .disconnected: ReplicaVerdict(.no, "\(replica) is \(lag); check \(check)")
        case .outdated: ReplicaVerdict(.no, "\(replica) is lagging, and lacks recent writes; check \(check)")
        case .interrupted: ReplicaVerdict(.no, "\(replica) is lagging or disconnected; check \(check)")
        case .diverged:
            ReplicaVerdict(
                .no, "\(replica) has commits that the primary lacks; run forewarn rejoin on \(question.target)")
        case .unverified:
            ReplicaVerdict(
                .unknown,
                "\(replica) does not replicate by GTID, so it may have skipped commits; "
                    + "set replication_port as in /usr/share/forewarn/pacemaker/mariadb.xml")
        case .unknown: ReplicaVerdict(.unknown, "the lag of \(replica) is unknown; check that \(query)")
        }
    }

    /// For a handover in which the old primary has to send its last commits. What was measured may predate the link's loss.
    private static func needingLink(_ question: ReplicaQuestion, _ verdict: ReplicaVerdict) -> ReplicaVerdict {
        guard question.mayBeCutOff, verdict.verdict == .yes else { return verdict }
        return ReplicaVerdict(
            .unknown,
            "replication may use the dead service link, so \(question.target) may lack the last commits "
                + "(nic.replication names no other link)")
    }
}
