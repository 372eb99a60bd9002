package import HealthModel

/// What `GET /v1/status` answers. Field names are the contract with scripts; a reader ignores fields that it does not
/// know. Ages are milliseconds on the daemon's monotonic clock at the time of the answer.
package struct StatusDocument: Codable, Equatable, Sendable {
    package static let currentSchema = "forewarn.status/1"

    package var schema: String
    package var node: String
    /// "shadow" or "act".
    package var mode: AgentMode
    package var health: NodeHealth
    /// nil while the health is unknown for want of a full pass.
    package var score: Int?
    /// The rung that the node is on, and the one that its assessment calls for.
    package var rung: Rung
    package var wanted: Rung
    package var peer: [PeerDocument]
    package var assessment: AssessmentDocument
    package var cluster: ClusterDocument
    package var fencing: [FencingDocument]
    package var decision: DecisionDocument
    /// What a person has to know now, one sentence each.
    package var alarms: [String]
    /// A person's hold on this node; nil if there is none.
    package var hold: HoldDocument?
    /// Whether this node could switch each of its peers off now, as it last tried.
    package var fencingTests: [FencingTestDocument]?
    /// What is good to know before something else is done, one sentence each.
    package var notices: [String]?
    /// In the order of the configuration. nil without any.
    package var overrides: [OverrideDocument]?
    /// `alarms` with code, subject and severity, in the same order.
    package var alarmDetails: [Alarm] = []
    /// The server is configured to run without a cluster.
    package var standalone: Bool?
    /// nil for Pacemaker and for a single server.
    package var platform: Platform?
    /// By node: the checks that its evacuation would have to pass now, as far as they need no simulation. nil
    /// while the cluster is unreachable.
    package var readiness: [String: [GateDocument]]?
    /// One for each other node; nil in a pair.
    package var targets: [TargetDocument]?
    /// The nodes that are healthy again and still evacuated; nil for none.
    package var recovering: [String]?
    /// By node: why a replica there is not current; nil in a pair.
    package var pendingReplicas: [String: String]?
    /// The replicated devices of this node.
    package var replicas: [ReplicaState]?
    /// The conclusion from all of the above, for scripts.
    package var protection: Protection?
    /// Open hardware problems, worst first. Unlike findings, they outlast a silent probe.
    package var problems: [ProblemDocument]?
    /// Model and service tag; nil if unknown.
    package var server: Part?
    package var notifications: NotificationsDocument?
    /// Since the daemon started.
    package var uptimeMilliseconds: Int64?
    /// nil for none.
    package var acknowledgements: [AcknowledgementDocument]?
    /// From `forewarn leave` until `forewarn rejoin` has succeeded. nil is no.
    package var hasLeft: Bool?
    /// When this node's recovery dwell and the rate limits will all have ended, in seconds since 1970; nil if none
    /// runs, or if something else is waited for.
    package var pacingEndsAt: Int64?
    /// With `recovery = "latched"`, only `forewarn clear` ends a dwell. nil is no.
    package var isRecoveryLatched: Bool?
    package var verdict: NodeVerdict?
    /// The node on which `forewarn rehearse` has raised its test fault.
    package var rehearsal: String?

    package init(
        node: String, mode: AgentMode, health: NodeHealth, score: Int?, rung: Rung, wanted: Rung, peer: [PeerDocument],
        assessment: AssessmentDocument, cluster: ClusterDocument, fencing: [FencingDocument],
        decision: DecisionDocument, alarms: [String], hold: HoldDocument? = nil,
        fencingTests: [FencingTestDocument]? = nil, notices: [String]? = nil, overrides: [OverrideDocument]? = nil
    ) {
        schema = StatusDocument.currentSchema
        self.node = node
        self.mode = mode
        self.health = health
        self.score = score
        self.rung = rung
        self.wanted = wanted
        self.peer = peer
        self.assessment = assessment
        self.cluster = cluster
        self.fencing = fencing
        self.decision = decision
        self.alarms = alarms
        self.hold = hold
        self.fencingTests = fencingTests
        self.notices = notices
        self.overrides = overrides
    }
}

/// Nothing moves off this node or onto it by itself while it stands.
package struct HoldDocument: Codable, Equatable, Sendable {
    /// A login name.
    package var owner: String
    package var reason: String
    package var ageMilliseconds: Int64
    /// nil until it is lifted.
    package var remainingMilliseconds: Int64?

    package init(owner: String, reason: String, ageMilliseconds: Int64, remainingMilliseconds: Int64?) {
        self.owner = owner
        self.reason = reason
        self.ageMilliseconds = ageMilliseconds
        self.remainingMilliseconds = remainingMilliseconds
    }
}

/// What is known of another node's agent.
package struct PeerDocument: Codable, Equatable, Sendable {
    package enum Freshness: String, Codable, Sendable {
        case fresh
        case stale
        case absent
        case malformed
    }

    package var node: String
    package var freshness: Freshness
    /// What it last said of itself; unknown unless it is fresh.
    package var health: NodeHealth
    package var score: Int?
    package var mode: AgentMode?
    package var rung: Rung?
    package var ageMilliseconds: Int64?
    /// Why it is not fresh, one sentence.
    package var message: String?
    /// It says that a person holds it, or last said so.
    package var held: Bool?
    /// What it last reported as wrong with its hardware, kept while it is absent; nil if nothing.
    package var reason: String?
    /// The version of its agent.
    package var release: String?
    /// It is not fresh, but the daemon has listened to it for less than `peer_time_to_live`. nil is no.
    package var isAwaited: Bool?
    /// Among more than two nodes: no agent is known to have run there. nil is no.
    package var lacksAgent: Bool?
    /// Among more than two nodes: its notification channels work. nil is no.
    package var notifies: Bool?
    /// nil unless a drive that it uses has stalled.
    package var stall: StallDocument?

    package init(
        node: String, freshness: Freshness, health: NodeHealth, score: Int?, mode: AgentMode?, rung: Rung?,
        ageMilliseconds: Int64?, message: String?, held: Bool? = nil
    ) {
        self.node = node
        self.freshness = freshness
        self.health = health
        self.score = score
        self.mode = mode
        self.rung = rung
        self.ageMilliseconds = ageMilliseconds
        self.message = message
        self.held = held
    }
}

/// The ability to fence one node, as Pacemaker knows it.
package struct FencingDocument: Codable, Equatable, Sendable {
    package var target: String
    package var device: String
    /// In the cluster's fencing topology, from 1: all devices of one level are needed. nil without a topology.
    package var level: Int?
    package var proved: Bool
    package var evidence: String
    /// It is not proved only because nothing tests it. nil is no.
    package var isUnverified: Bool?

    var path: FencePath {
        var path: FencePath = FencePath(
            target: target, device: device, level: level, node: nil, proved: proved, since: nil, evidence: evidence)
        path.isUnverified = isUnverified
        return path
    }

    package init(_ path: FencePath) {
        self.init(
            target: path.target, device: path.device, level: path.level, proved: path.proved, evidence: path.evidence)
        isUnverified = path.isUnverified
    }

    package init(target: String, device: String, level: Int? = nil, proved: Bool, evidence: String) {
        self.target = target
        self.level = level
        self.device = device
        self.proved = proved
        self.evidence = evidence
    }
}
