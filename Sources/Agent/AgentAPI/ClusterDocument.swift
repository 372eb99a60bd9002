package import HealthModel

/// The cluster as it was last read.
package struct ClusterDocument: Codable, Equatable, Sendable {
    /// Pacemaker's `cluster-name`, also while it is unreachable; nil if it was never read.
    package var name: String?
    package var reachable: Bool
    /// Why it is not reachable, one sentence.
    package var message: String?
    /// The daemon has just started, and its first read has not ended. nil is no.
    package var isUnread: Bool?
    /// Since everything was read.
    package var ageMilliseconds: Int64?
    /// Since the CIB was last found to be as it was read; nil if it was not asked again since.
    package var unchangedMilliseconds: Int64?
    package var quorate: Bool
    package var maintenance: Bool
    package var transition: TransitionState
    package var dc: String?
    package var nodes: [NodeDocument]
    package var resources: [ResourceDocument]
    /// What the CIB shows to be in the way of failover; nil for nothing.
    package var faults: [Check]?
    /// "preferences", or "node-health" until setup has converted the cluster; nil while it is unreachable.
    package var placement: String?
    /// Forewarn's location constraints; nil for none.
    package var preferences: [PreferenceView]?
    /// What Pacemaker is doing; nil for nothing.
    package var actions: [ResourceAction]?
    /// Those of the last hour that both nodes of a pair survived; nil for none.
    package var networkOutages: [NetworkOutage]?

    package static var unread: ClusterDocument {
        var document: ClusterDocument = ClusterDocument(unreachable: "The cluster has not been read yet")
        document.isUnread = true
        return document
    }

    /// A cluster that could not be read.
    package init(unreachable message: String) {
        reachable = false
        self.message = message
        ageMilliseconds = nil
        unchangedMilliseconds = nil
        quorate = false
        maintenance = false
        transition = .unknown
        dc = nil
        nodes = []
        resources = []
    }

    package init(_ view: ClusterView, unchangedAt: MonotonicInstant?, at now: MonotonicInstant) {
        reachable = true
        message = nil
        ageMilliseconds = view.observedAt.age(at: now).wholeMilliseconds
        unchangedMilliseconds = unchangedAt?.age(at: now).wholeMilliseconds
        quorate = view.quorate
        maintenance = view.maintenanceMode
        transition = view.transition
        dc = view.dc
        nodes = view.nodes.map { node in
            var document: NodeDocument = NodeDocument(node)
            document.quorumRisk = view.quorumRisk(without: node.name)
            if view.hasSeveralPeers, node.standby { document.drainRisk = Self.drainRisk(of: node.name, in: view) }
            return document
        }
        resources = view.resources.map(ResourceDocument.init)
        (faults, networkOutages) = (view.faults, view.networkOutages)
        (placement, preferences) = (view.usesNodeHealth == true ? "node-health" : "preferences", view.preferences)
        let running: [ResourceAction] = view.runningActions(at: now)
        actions = running.isEmpty ? nil : running
    }

    /// Another drained node may have been declared safe to power off already.
    private static func drainRisk(of name: String, in view: ClusterView) -> String? {
        var rest: ClusterView = view
        let drained: [Int] = view.nodes.indices.filter {
            view.nodes[$0].name != name && view.nodes[$0].online && view.nodes[$0].standby
                && view.nodes[$0].standbyMark != nil
        }
        for index in drained { rest.nodes[index].online = false }
        guard !drained.isEmpty, rest.quorumRisk(without: name) != nil else { return nil }
        return
            "the cluster would lose its quorum if \(drained.map { view.nodes[$0].name }.joined(separator: ", ")), also drained, went off too"
    }
}

package struct NodeDocument: Codable, Equatable, Sendable {
    package var name: String
    package var online: Bool
    package var unclean: Bool
    package var standby: Bool
    package var maintenance: Bool
    /// Who set the standby through forewarn, `agent` or `user.` and a login name; nil for a standby of somebody else's.
    package var standbyOwner: String?
    package var standbyReason: String?
    /// When a drain is expected to end (`drain --for`), in seconds since 1970.
    package var standbyUntil: Int64?
    /// Why the cluster could lose quorum without this node; nil if it would not.
    package var quorumRisk: String?
    /// The same for a node in standby, if the other drained nodes went off too.
    package var drainRisk: String?
    /// The level in the status section and in the nodes section: a number, "absent" or "malformed".
    package var transientHealth: String
    package var permanentHealth: String
    /// nil if Pacemaker remembers none.
    package var lastFencing: FencingRecord?
    /// The libvirt guests that run there outside the cluster, by the node's own report; nil without one.
    package var outsideGuests: [String]?
    /// When the standby began, if Forewarn set it.
    package var standbySince: Int64?
    /// It has the danger mark. nil is no.
    package var isMarked: Bool?
    /// The automatic rejoin of its databases; nil for none.
    package var rejoin: RejoinRecord?
    /// What its BMC logged before `lastFencing`; nil for no report.
    package var crash: CrashReport?

    /// Otherwise a drained node that is offline was stopped on purpose, and may not start its cluster services at boot.
    package var wasFencedWhileDrained: Bool {
        lastFencing.map { $0.succeeded && $0.completed >= standbySince ?? .max } == true
    }

    /// By an operator's `forewarn drain` or `leave`.
    package var isDrained: Bool {
        standby && ![nil, StandbyMark.agentOwner, StandbyMark.upsOwner].contains(standbyOwner)
    }

    package init(_ node: NodeView) {
        name = node.name
        lastFencing = node.lastFencing
        outsideGuests = node.outsideGuests
        (rejoin, crash, standbySince) = (node.rejoin, node.crash, node.standbyMark?.since)
        isMarked = node.permanentHealth.isMark ? true : nil
        online = node.online
        unclean = node.unclean
        standby = node.standby
        maintenance = node.maintenance
        standbyOwner = node.standbyMark?.owner
        standbyReason = node.standbyMark?.reason
        standbyUntil = node.standbyMark?.until
        transientHealth = NodeDocument.words(node.transientHealth)
        permanentHealth = NodeDocument.words(node.permanentHealth)
    }

    private static func words(_ reading: AttributeReading) -> String {
        switch reading {
        case .absent: "absent"
        case .integer(let value): String(value)
        case .malformed: "malformed"
        }
    }
}

package struct ResourceDocument: Codable, Equatable, Sendable {
    package var id: String
    package var agent: String
    package var role: String
    package var nodes: [String]
    package var managed: Bool
    package var failed: Bool
    package var workload: Bool
    /// Its target-role is Stopped. nil is no.
    package var disabled: Bool?
    /// The database or guest that it is only a part of; nil for none.
    package var helps: String?
    /// The clone that it is an instance of.
    package var clone: String?

    package init(_ resource: ResourceView) {
        id = resource.id
        agent = resource.agent
        role = resource.role
        nodes = resource.nodes
        managed = resource.managed
        failed = resource.failed
        workload = resource.isWorkload || resource.followsReplica == true
        (disabled, helps, clone) = (resource.isOff, resource.helps, resource.clone)
    }
}

extension ClusterDocument {
    /// The database or guest that a resource is only a part of.
    func service(helpedBy id: String) -> String? { resources.first { $0.id == id }?.helps }
}
