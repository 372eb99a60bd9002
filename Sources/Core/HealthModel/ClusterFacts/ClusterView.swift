/// What Pacemaker says of the cluster at one instant, as `forewarn-actuator` read it. Facts only.
package struct ClusterView: Codable, Equatable, Sendable {
    package var observedAt: MonotonicInstant
    package var localNode: String
    package var dc: String?
    package var quorate: Bool
    /// Corosync is configured with one. nil is no.
    package var hasQuorumDevice: Bool?
    /// The quorum device is alive and votes for every member. nil if there is none, or Corosync could not be queried.
    package var quorumDeviceVotes: Bool?
    /// The cluster option maintenance-mode, or stop-all-resources.
    package var maintenanceMode: Bool
    package var transition: TransitionState
    package var stonithEnabled: Bool
    package var stonithAction: String?
    package var symmetric: Bool
    package var nodes: [NodeView]
    package var resources: [ResourceView]
    package var fencePaths: [FencePath]
    /// Resources for which a move needs an answer about replicated data, and why.
    package var replicated: [ReplicatedResource]
    /// nil if any path may be in use.
    package var paths: WorkloadPaths?
    /// What makes a change of health do nothing.
    package var constraints: [ConstraintView]
    /// Which state of the CIB this is, as `ActuatorVerb.revision` tells it; nil if the CIB did not say.
    package var revision: String?
    /// How long it took to read, where that was long (`ClusterView.slow`); nil else.
    package var readIn: Duration?
    /// The virtual machines among the resources; nil for none.
    package var guests: [GuestView]?
    /// Bundles that `node-health-base` lets the scheduler place inside a container, which can crash it; nil for none.
    package var unguardedBundles: [String]?
    /// The `fencing-*` options that are set. Since Pacemaker 3.0.2 each overrides its `stonith-*` name. nil for none.
    package var renamedFencingOptions: [String]?
    /// What the CIB shows to be in the way of failover. A failed crash check also counts when the survivor of a split is
    /// chosen, and when a drain is advised. nil for nothing.
    package var faults: [Check]?
    /// Setup has yet to remove Forewarn's node health scores, which would take part in every move. nil is no.
    package var usesNodeHealth: Bool?
    /// Forewarn's location constraints; nil for none.
    package var preferences: [PreferenceView]?
    /// nil for none.
    package var actions: [ResourceAction]?
    /// The fence agents of this pair may fail a request once the peer is back, because nothing else acts on that. nil is no.
    package var mayWithdrawFencing: Bool?
    /// Those of the last hour, oldest first. For reports only; nil for none.
    package var networkOutages: [NetworkOutage]?
    /// The cluster option `cluster-name`. For reports only.
    package var name: String?
    /// nil from a reader that can start no repair.
    package var repairs: RepairFacts?
    /// This node's `forewarn-stall` does not answer. nil is no.
    package var lacksStallReporter: Bool?

    package init(
        observedAt: MonotonicInstant, localNode: String, dc: String?, quorate: Bool, maintenanceMode: Bool,
        transition: TransitionState, stonithEnabled: Bool, stonithAction: String?, symmetric: Bool,
        nodes: [NodeView], resources: [ResourceView],
        fencePaths: [FencePath], replicated: [ReplicatedResource], paths: WorkloadPaths? = nil,
        constraints: [ConstraintView] = [], revision: String? = nil, hasQuorumDevice: Bool? = nil
    ) {
        self.observedAt = observedAt
        self.localNode = localNode
        self.dc = dc
        self.quorate = quorate
        self.hasQuorumDevice = hasQuorumDevice
        self.maintenanceMode = maintenanceMode
        self.transition = transition
        self.stonithEnabled = stonithEnabled
        self.stonithAction = stonithAction
        self.symmetric = symmetric
        self.nodes = nodes
        self.resources = resources
        self.fencePaths = fencePaths
        self.replicated = replicated
        self.paths = paths
        self.constraints = constraints
        self.revision = revision
    }

    package func node(named name: String) -> NodeView? { nodes.first { $0.name == name } }
    package var local: NodeView? { node(named: localNode) }
    /// The cluster nodes that are not this one.
    package var peers: [NodeView] { nodes.filter { $0.name != localNode } }

    package var hasSeveralPeers: Bool { nodes.count > 2 }

    package func hasDrainBan(on node: String) -> Bool {
        constraints.contains { $0.node == node && $0.id == ConstraintView.drainBan(on: node) }
    }

    /// Workload that is to run and runs nowhere.
    package var unserved: [ResourceView] {
        resources.filter { $0.isWorkload && $0.nodes.isEmpty && $0.managed && $0.isOff != true }
    }

    /// Nodes on which something can be started now.
    package var serving: [NodeView] {
        nodes.filter { $0.online && !$0.unclean && !$0.standby && !$0.pending && !$0.shutdown }
    }

    /// Why the quorum may go with this node, and with those that may be switched off at the same time; nil if it stays.
    ///
    /// A pair has `two_node` or a quorum device (votequorum(5)). A device that is down shows nowhere in Pacemaker while all
    /// nodes are there, so its vote counts only when Corosync confirms it.
    package func quorumRisk(without name: String) -> String? {
        let staying = nodes.count {
            $0.name != name && $0.online && !$0.unclean && !$0.shutdown
                && !($0.standby && $0.standbyMark?.owner == StandbyMark.agentOwner)
        }
        let device = hasQuorumDevice == true ? 1 : 0
        let votes = nodes.count + device
        // With the lms algorithm, the nodes have quorum without the device only while all of them are there.
        guard votes > 2, staying * 2 <= votes || quorumDeviceVotes == false else { return nil }
        guard (staying + device) * 2 > votes else {
            return "without \(name) no majority of the nodes would be left, and everything would stop"
        }
        guard quorumDeviceVotes != true else { return nil }
        return "without \(name) everything would stop unless the quorum device votes, and "
            + (quorumDeviceVotes == false
                ? "it does not (check corosync-qdevice on each node, and corosync-qnetd)"
                : "the actuator cannot run corosync-quorumtool -s (without such a device, make /etc/corosync/corosync.conf "
                    + "world-readable)")
    }

    /// A cluster on a quiet machine is read in some 100 ms.
    package static let slow = Duration.milliseconds(500)

    /// How old it may become before nothing is decided on it any more. A node that is starved by heat or a dying disk reads
    /// its cluster slowly and is the one that has to be left: it gets four times as long as that took, ten seconds at most.
    package func timeToLive(atLeast limit: Duration) -> Duration {
        readIn.map { max(limit, min($0 * 4, .seconds(10))) } ?? limit
    }
}

/// The state of the DC's controller: S_IDLE is idle, anything else is not.
package enum TransitionState: String, Codable, Sendable {
    case idle
    case active
    case unknown
}

/// The newest completed fencing of a node in Pacemaker's history, whoever requested it.
package struct FencingRecord: Codable, Equatable, Sendable {
    /// "off" or "reboot".
    package var action: String
    package var succeeded: Bool
    /// Seconds since 1970.
    package var completed: Int64
    /// This node ordered it because a drive hung. nil is no.
    package var wasForHang: Bool?

    package init(action: String, succeeded: Bool, completed: Int64) {
        self.action = action
        self.succeeded = succeeded
        self.completed = completed
    }

    /// Why the node is off, where the fence history cannot say it.
    package var cause: String? {
        wasForHang == true ? "Forewarn powered it off because a drive or its controller hung" : nil
    }
}

/// One cluster node.
package struct NodeView: Codable, Equatable, Sendable {
    package var name: String
    package var id: String
    package var online: Bool
    /// Pacemaker calls it unclean: it must be fenced before anything runs elsewhere.
    package var unclean: Bool
    package var standby: Bool
    package var maintenance: Bool
    package var pending: Bool
    package var shutdown: Bool
    package var isDC: Bool
    /// The level in the status section.
    package var transientHealth: AttributeReading
    /// The level in the nodes section.
    package var permanentHealth: AttributeReading
    /// Our mark beside a standby; nil if there is none.
    package var standbyMark: StandbyMark?
    /// The raw text of the private attribute `forewarn-agent`; nil if the node has none.
    package var statement: String?
    /// What resource agents say of it in transient attributes: promotion scores, and the status of replicas.
    package var attributes: [String: String]
    /// For notifications only: no decision reads it. nil if Pacemaker remembers none.
    package var lastFencing: FencingRecord?
    /// What `ResourceView.utilization` counts against.
    package var capacity: [String: Int]?
    /// The libvirt guests that run there outside the cluster, by the node's own report; nil without one.
    package var outsideGuests: [String]?
    /// By resource, the guest or address that exists there although Pacemaker does not run it there; nil for none.
    package var strays: [String: String]?
    /// The fencer has an order for it that has not ended. nil is no.
    package var isBeingFenced: Bool?
    /// nil for none.
    package var rejoin: RejoinRecord?
    /// About `lastFencing`; nil for none.
    package var crash: CrashReport?
    /// nil if no needed drive has stalled lately.
    package var stall: StallView?

    package init(
        name: String, id: String, online: Bool, unclean: Bool, standby: Bool, maintenance: Bool, pending: Bool,
        shutdown: Bool, isDC: Bool, transientHealth: AttributeReading, permanentHealth: AttributeReading,
        standbyMark: StandbyMark?, statement: String?, attributes: [String: String] = [:]
    ) {
        self.name = name
        self.id = id
        self.online = online
        self.unclean = unclean
        self.standby = standby
        self.maintenance = maintenance
        self.pending = pending
        self.shutdown = shutdown
        self.isDC = isDC
        self.transientHealth = transientHealth
        self.permanentHealth = permanentHealth
        self.standbyMark = standbyMark
        self.statement = statement
        self.attributes = attributes
    }
}

/// A health attribute as it stands in the CIB. Pacemaker counts garbage as 0, so it must not be read as a number.
package enum AttributeReading: Codable, Equatable, Sendable {
    case absent
    case integer(Int)
    case malformed(String)

    /// For a sentence.
    package var words: String {
        switch self {
        case .absent: "nothing"
        case .integer(let value): String(value)
        case .malformed(let text): text.debugDescription
        }
    }
}

/// Who set a standby through us, and why. Stored as the node attribute `forewarn-standby`:
/// `owner=agent;reason=memory;since=1700000000;until=0;id=1f2e`.
package struct StandbyMark: Codable, Hashable, Sendable {
    package static let attributeName = "forewarn-standby"
    /// The `owner` of a standby that no person asked for.
    package static let agentOwner = "agent"

    /// `agent`, or `user.` and the login name of the person who asked for a drain: nobody's name makes them the agent.
    package var owner: String
    package var reason: String
    /// Seconds since 1970.
    package var since: Int64
    /// Seconds since 1970; nil for no end.
    package var until: Int64?
    package var id: String

    package init(owner: String, reason: String, since: Int64, until: Int64?, id: String) {
        self.owner = owner
        self.reason = reason
        self.since = since
        self.until = until
        self.id = id
    }
}

/// One primitive instance. Clone instances share an id and are told apart by node and role.
package struct ResourceView: Codable, Hashable, Sendable {
    package var id: String
    /// "ocf:heartbeat:IPaddr2", "stonith:fence_forewarn".
    package var agent: String
    /// Started, Stopped, Promoted, Unpromoted, Starting, Stopping, Promoting, Demoting, Migrating, as Pacemaker says it.
    package var role: String
    /// The nodes that it is active on.
    package var nodes: [String]
    package var managed: Bool
    package var blocked: Bool
    package var failed: Bool
    /// The id of the clone that it is an instance of.
    package var clone: String?
    package var group: String?
    /// Of a clone instance: the clone (or bundle) has one plain instance on every node, so that none can move. One with
    /// fewer instances than nodes (clone-max=1, one replica), or with instances that are told apart, has workload like a
    /// primitive. Says nothing where `clone` is nil.
    package var runsEverywhere: Bool
    /// As many instances may be promoted as there are nodes, so that no promoted one can move either; nil is no.
    package var promotesEverywhere: Bool?
    /// Nobody wants it to run: it is disabled, or waits for a disabled resource or a ticket. nil is no.
    package var isOff: Bool?
    /// It runs beside a replica, like a read-only address, and is no more workload than the replica. nil is no.
    package var followsReplica: Bool?
    /// The database or guest that it is only a part of; nil for none.
    package var helps: String?
    /// With more than two nodes: those that no location of an opt-in cluster allows it on, and those where it has failed or
    /// is not installed. nil for none.
    package var notAllowedOn: [String]?
    package var failedOn: [String]?
    /// With more than two nodes and a placement strategy; nil for none.
    package var utilization: [String: Int]?

    package init(
        id: String, agent: String, role: String, nodes: [String], managed: Bool, blocked: Bool, failed: Bool,
        clone: String?, group: String?, runsEverywhere: Bool = true
    ) {
        self.id = id
        self.agent = agent
        self.role = role
        self.nodes = nodes
        self.managed = managed
        self.blocked = blocked
        self.failed = failed
        self.clone = clone
        self.group = group
        self.runsEverywhere = runsEverywhere
    }

    package var isFenceDevice: Bool { agent.hasPrefix("stonith:") }

    /// Counts for "vacated": fence devices and replicas do not, and neither do plain started instances of a clone that
    /// runs on every node by design; a promoted instance does, and so does every instance of any other clone.
    package var isWorkload: Bool {
        guard !isFenceDevice, followsReplica != true, role != "Unpromoted" else { return false }
        guard clone != nil, runsEverywhere else { return true }
        return !["Started", "Stopped"].contains(role)
            && !(promotesEverywhere == true && role == "Promoted")
    }
}

/// What Pacemaker knows about its ability to fence one node.
package struct FencePath: Codable, Hashable, Sendable {
    package var target: String
    package var device: String
    /// In the cluster's fencing topology, from 1: all devices of one level are needed. nil without a topology: each device is
    /// enough by itself.
    package var level: Int?
    /// Where the device's monitor runs; nil if it is stopped.
    package var node: String?
    /// The last start or monitor of the device succeeded, and a monitor or the peer's test would notice a failure.
    package var proved: Bool
    /// Seconds since 1970 of the last change of the monitor's result; nil if it never ran.
    package var since: Int64?
    /// One sentence of evidence.
    package var evidence: String
    /// It is not proved only because nothing tests it. nil is no.
    package var isUnverified: Bool?
    /// With more than two nodes: the peers of the target whose fencer may not use the device. nil for none.
    package var bannedHosts: [String]?
    /// The device is a BMC, which loses power with its server. nil is no.
    package var isBMC: Bool?
    /// The commands that repair it; nil if none is known.
    package var repairs: [ShellCommand]?

    package init(
        target: String, device: String, level: Int? = nil, node: String?, proved: Bool, since: Int64?, evidence: String
    ) {
        self.level = level
        self.target = target
        self.device = device
        self.node = node
        self.proved = proved
        self.since = since
        self.evidence = evidence
    }
}

/// A resource whose move is only safe when its data is known to be in sync on the target.
package struct ReplicatedResource: Codable, Hashable, Sendable {
    package var id: String
    /// "promotable clone", "replicated database", "file system on a replicated device".
    package var why: String
    /// "ocf:linbit:drbd"; nil where nothing tells.
    package var agent: String?
    /// The primitive that promotion scores and the agent's attributes are named after.
    package var primitive: String?
    /// The replicated device's own name ("r0"), where the configuration says it.
    package var device: String?
    /// The promotion score of a copy that is not behind, where the configuration says it (ocf:heartbeat:mysql, max_slave_lag).
    package var fullScore: Int?
    /// The IDs of everything that has to run beside it, with its own and those of their groups and clones. nil if any
    /// resource may need its data.
    package var dependents: [String]?
    /// The operator's `forewarn-in-sync`: "NAME" or "NAME=VALUE" of a node attribute.
    package var syncCondition: String?

    package init(
        id: String, why: String, agent: String? = nil, primitive: String? = nil, device: String? = nil,
        fullScore: Int? = nil
    ) {
        self.id = id
        self.why = why
        self.agent = agent
        self.primitive = primitive
        self.device = device
        self.fullScore = fullScore
    }
}

extension [String] {
    /// These resources as a message names them: each once, and without those that are part of another one in the list.
    package func withoutHelpers(_ service: (String) -> String?) -> [String] {
        let all: Set<String> = Set(self)
        return removingDuplicates.filter { service($0).map(all.contains) != true }
    }
}
