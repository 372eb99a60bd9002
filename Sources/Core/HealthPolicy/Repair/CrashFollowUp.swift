import HealthModel

/// Decides when a fenced node's event log is read, and whether the node is restarted.
struct CrashFollowUp: Sendable {
    /// Seconds after which a fencing is no longer examined.
    private static let fencingAge: Int64 = 86_400
    /// Seconds for which an examination waits for Pacemaker's recovery to end.
    private static let recoveryTime: Int64 = 20

    /// Seconds since 1970. An earlier fencing of a node that is back is not examined again after a reboot.
    private let startedAt: Int64
    /// By node, the fencing for which the examination was last started.
    private var examined: [String: Int64] = [:]
    private var end: ServiceEnd = ServiceEnd()

    init(startedAt: Int64) {
        self.startedAt = startedAt
    }

    func awaitsReading(at now: MonotonicInstant) -> Bool { end.awaitsReading(at: now) }

    mutating func started(_ report: CrashReport, of node: String) { examined[node] = report.fencedAt }

    mutating func next(_ input: RepairPolicy.Input, _ facts: RepairFacts) -> RepairDecision? {
        guard facts.examination == .idle else {
            end = ServiceEnd()
            return nil
        }
        let own: [NodeView] = input.view.peers.filter { facts.reported.contains($0.name) }
        let abandoned: NodeView? = own.first { $0.crash?.state == .restarting }
        if end.isFinal(recordIsUnderWay: abandoned != nil, readAt: input.view.observedAt, at: input.now), let abandoned,
            var report: CrashReport = abandoned.crash
        {
            report.state = .clean
            return RepairDecision(
                .recordCrash(node: abandoned.name, report),
                "the restart of \(abandoned.name) has ended without a result")
        }
        return own.lazy.compactMap { Self.restart(of: $0, input, facts) }.first
            ?? input.view.peers.compactMap { examination(of: $0, input) }.first
    }

    private func examination(of node: NodeView, _ input: RepairPolicy.Input) -> RepairDecision? {
        guard let fencing: FencingRecord = node.lastFencing, fencing.succeeded,
            node.crash?.state ?? .pending == .pending,
            examined[node.name] != fencing.completed, case let age = input.wall - fencing.completed,
            age < Self.fencingAge,
            !node.online || fencing.completed >= startedAt, input.view.transition == .idle || age > Self.recoveryTime,
            Self.examiner(of: node.name, input.view) == input.view.localNode
        else { return nil }
        return RepairDecision(
            .examine(node: node.name, CrashReport(fencedAt: fencing.completed, .pending)),
            "\(node.name) was fenced, and its event log may say why")
    }

    private static func restart(of node: NodeView, _ input: RepairPolicy.Input, _ facts: RepairFacts) -> RepairDecision?
    {
        guard var report: CrashReport = node.crash, report.state == .examined else { return nil }
        let conditions: RestartConditions = RestartConditions(
            mode: input.mode, isHeld: input.isHeld || input.peers.values.contains { $0.hold == true },
            isClusterInMaintenance: input.view.maintenanceMode, isOff: !node.online && !node.unclean,
            isOutOfService: node.standby || node.maintenance,
            wasEvacuated: node.permanentHealth.isMark || input.peers[node.name]?.rung.isEvacuation == true,
            wouldLoseWrites: facts.overwritten.contains(node.name), fencedAt: report.fencedAt,
            restartedAt: facts.restartedAt[node.name], now: input.wall)
        guard let obstacle: String = conditions.obstacle else {
            report.state = .restarting
            return RepairDecision(
                .restart(node: node.name, report), "\(node.name) crashed, and its event log shows no fault")
        }
        return RepairDecision(
            .recordCrash(node: node.name, report.withoutRestart(because: obstacle)),
            "\(node.name) is not restarted: \(obstacle)")
    }

    /// The DC if it may use the node's BMC, because its log says why it fenced the node.
    private static func examiner(of node: String, _ view: ClusterView) -> String? {
        let banned: [String] = view.fencePaths.first { $0.target == node && $0.isBMC == true }?.bannedHosts ?? []
        let reporting: [String] = view.nodes.filter { $0.online && $0.statement != nil }.map(\.name)
        let able: [String] = NodeRing.successors(of: node, among: reporting).filter { !banned.contains($0) }
        return able.first { $0 == view.dc } ?? able.first
    }
}
