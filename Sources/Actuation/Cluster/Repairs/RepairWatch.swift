internal import HealthModel
internal import Logging

/// The actuator's part in the way back after an incident. It starts root's services, which rejoin this node's databases and
/// read a fenced node's event log, and it notes where resources have come from and when the network has failed.
package actor RepairWatch {
    /// Seconds after which a fencing is no longer examined.
    private static let fencingAge: Int64 = 86_400
    /// Seconds for which an examination waits for Pacemaker's recovery to end.
    private static let recoveryTime: Int64 = 20

    private let cluster: ClusterAccess
    private let clock: ActuatorClock
    /// Seconds since 1970. An earlier fencing of a node that is back is not examined again after a reboot.
    private let startedAt: Int64
    private let rejoin: ServiceSignal
    private let examination: ServiceSignal
    private var hostCheck: ServiceSignal
    private var trigger: RejoinTrigger = RejoinTrigger()
    private let outages: OutageWatch
    private var origins: ResourceOrigins = ResourceOrigins()
    private var publishedOrigins: String?
    private var requestedAt: MonotonicInstant?
    /// The fencing for which the examination was last started, by node.
    private var examined: [String: Int64] = [:]
    /// By the agent's last status.
    private var isAgentWilling: Bool = false
    private var hasNeeds: Bool = false
    private var isBusy: Bool = false

    init(runner: any CommandRunner, clock: ActuatorClock, socket: String, logger: Logger) {
        (cluster, self.clock, startedAt) = (ClusterAccess(runner: runner), clock, clock.wallSeconds())
        outages = OutageWatch(cluster: cluster, clock: clock)
        rejoin = ServiceSignal("rejoin", besideSocket: socket, logger: logger)
        examination = ServiceSignal("check-fenced", besideSocket: socket, logger: logger)
        hostCheck = ServiceSignal("check-host", besideSocket: socket, logger: logger)
    }

    /// Added to the CIB's revision, so that an idle daemon has the cluster observed when there may be something to do.
    var revisionSuffix: String {
        let states: [(isSet: Bool, word: String)] = [
            (hasNeeds && isAgentWilling, " willing"), (rejoin.isActive, " rejoining"), (isOverdue, " overdue"),
            (examination.isActive, " examining"), (trigger.awaitsReading(at: clock.now()), " ended"),
        ]
        return states.filter(\.isSet).map(\.word).joined() + outages.revisionSuffix
    }

    private var isOverdue: Bool {
        rejoin.isRequested && requestedAt.map { $0.age(at: clock.now()) > RejoinTrigger.startLimit } == true
    }

    func follow(_ statement: PeerStatement) {
        isAgentWilling =
            AgentMode(rawValue: statement.mode) == .act && statement.hold != true && statement.corrupts != true
            && [.green, .yellow].contains(statement.health)
    }

    /// A write that fails is repeated at the next observation.
    /// - Returns: the view with what was just published.
    func observe(_ observed: ClusterView, _ cib: CIBReading) async -> ClusterView {
        var view: ClusterView = outages.describing(observed, cib)
        guard !isBusy, view.quorate, let own = view.nodes.firstIndex(where: { $0.name == view.localNode }),
            view.nodes[own].online, !view.nodes[own].pending
        else { return view }
        isBusy = true
        defer { isBusy = false }
        origins.observe(view, cib)
        hostCheck.update(reasons: Self.reasonsToCheckHost(view.localNode, cib))
        for index in view.nodes.indices {
            if let report: CrashReport = await examine(view.nodes[index], view, cib) {
                view.nodes[index].crash = report
            }
        }
        // An attribute that changes during a transition aborts it.
        guard view.transition == .idle else { return view }
        try? await outages.publish(view, cib)
        view.nodes[own].rejoin = await followRejoin(of: view.nodes[own], view, cib)
        if origins.attributeValue != publishedOrigins ?? "", (try? await origins.publish(in: cluster)) != nil {
            publishedOrigins = origins.attributeValue
        }
        return view
    }

    /// A database's settings take effect when it starts, and a stopped copy learns of a promotion only from that check.
    private static func reasonsToCheckHost(_ local: String, _ cib: CIBReading) -> Set<String> {
        Set(
            SuccessionRecord.databases(in: cib).map {
                let runs: Bool = [.promoted, .unpromoted].contains($0.instances[local])
                return "\($0.resource) \($0.isGuarded) \(runs) \($0.succession.generation?.text ?? "")"
            })
    }

    private func followRejoin(of node: NodeView, _ view: ClusterView, _ cib: CIBReading) async -> RejoinRecord? {
        let copies: CopyNeeds = CopyNeeds(cib)
        let needs: [String] = copies.on(node.name).filter(\.isAutomatic).map(\.resource)
        hasNeeds = !needs.isEmpty
        var record: RejoinRecord? = node.rejoin
        if isOverdue, !rejoin.isRunning {
            rejoin.withdraw()
            record = RejoinRecord(.failed, "forewarn-rejoin.service did not start. Start forewarn-rejoin.path.")
        } else if rejoin.isActive || !trigger.isFinal(record, readAt: view.observedAt, at: clock.now()) {
            return record
        } else {
            let isManaged: Bool = view.resources.allSatisfy { $0.managed || !needs.contains($0.id) }
            record = trigger.next(
                RejoinTrigger.Input(
                    needs: needs, areCopiesRepaired: copies.areRepaired(on: node.name),
                    isPermitted: isAgentWilling && isManaged && !view.maintenanceMode && !node.maintenance
                        && !node.standby && !node.shutdown && !cib.isMarked(node.name),
                    isRequested: cib.transientAttributes(of: node.name)[RejoinRecord.requestAttribute] != nil,
                    record: record),
                at: clock.now())
        }
        if record?.state == .failed {
            try? await cluster.publish(RejoinRecord.requestAttribute, as: "", of: node.name, in: cib)
        }
        try? await cluster.publish(RejoinRecord.attribute, as: record?.attributeValue ?? "", of: node.name, in: cib)
        if record?.state == .due {
            requestedAt = clock.now()
            rejoin.start()
        }
        return record
    }

    /// - Returns: the report, if this node has changed it.
    private func examine(_ node: NodeView, _ view: ClusterView, _ cib: CIBReading) async -> CrashReport? {
        guard let fencing = node.lastFencing, fencing.succeeded, node.name != view.localNode, !examination.isActive
        else { return nil }
        let name: String = CrashReport.attribute(about: node.name)
        var report: CrashReport = node.crash ?? CrashReport(fencedAt: fencing.completed, .pending)
        let age: Int64 = clock.wallSeconds() - fencing.completed
        if report.state == .restarting, cib.transientAttributes(of: view.localNode)[name] == report.attributeValue {
            // The service has ended without saying so.
            report.state = .clean
        } else {
            guard report.state == .pending, examined[node.name] != fencing.completed, age < Self.fencingAge,
                !node.online || fencing.completed >= startedAt,
                view.transition == .idle || age > Self.recoveryTime,
                Self.examiner(of: node.name, view) == view.localNode
            else { return nil }
        }
        guard (try? await cluster.publish(name, as: report.attributeValue, of: view.localNode, in: cib)) != nil else {
            return nil
        }
        if report.state == .pending {
            examined[node.name] = fencing.completed
            examination.start()
        }
        return report
    }

    /// The DC if it may use the node's BMC, because its log says why it fenced the node.
    private static func examiner(of node: String, _ view: ClusterView) -> String? {
        let banned: [String] = view.fencePaths.first { $0.target == node && $0.isBMC == true }?.bannedHosts ?? []
        let reporting: [String] = view.nodes.filter { $0.online && $0.statement != nil }.map(\.name)
        let able: [String] = NodeRing.successors(of: node, among: reporting).filter { !banned.contains($0) }
        return able.first { $0 == view.dc } ?? able.first
    }
}
