internal import AgentAPI
internal import HealthModel

/// Services that are down, and losses of protection that no alarm, finding or absent peer reports.
struct ProtectionProblems {
    private enum Key: String {
        case outage = "service-not-running/"
        case lost = "not-protected/"
        case paused = "protection-paused/"

        var id: String { Notice.id(.alarm, key: rawValue) }
    }

    private(set) var present: [Notice] = []
    /// As in `Problems`.
    private(set) var withheld: Set<String> = []
    private(set) var unknown: Set<String> = []
    /// Something keeps status from checking whether services would fail over, so no loss of protection has ended.
    private(set) var hidesLosses: Bool = false
    /// By notice id. Each further service that stops is a worsening.
    private(set) var levels: [String: [String: Int]] = [:]

    static func isLoss(_ id: String) -> Bool { id.hasPrefix(Key.lost.id) }

    static func isPause(_ id: String) -> Bool { id == Key.paused.id }

    static func isOutage(_ id: String) -> Bool { id == Key.outage.id }

    private let status: StatusDocument
    private let time: Int64

    /// - Parameter others: the other problems of this poll.
    init(_ status: StatusDocument, beside others: [Notice], at time: Int64) {
        (self.status, self.time) = (status, time)
        // A transition hides what is stopped.
        if status.cluster.transition != .idle { unknown.insert(Key.outage.id) }
        guard status.protection?.state == .notProtected, status.cluster.reachable else { return }
        let readiness: AgentReadiness = AgentReadiness(status)
        let obstacles: [ReadinessCheck] = readiness.lastingObstacles
        let outages: [ReadinessCheck] = ClusterReadiness(status.cluster).outages.map { outage in
            obstacles.first { $0.cause == outage.cause } ?? outage
        }
        let down: [ReadinessCheck] = outages.filter { !$0.isPlanned }
        let unreported: [ReadinessCheck] = obstacles.filter {
            !outages.contains($0) && !readiness.isReportedElsewhere($0)
        }
        // A held node reports that itself. A drained one may be powered off, so its peer does.
        let drained: [String] = status.cluster.nodes.filter(\.isDrained).map(\.name)
        let paused: [ReadinessCheck] = unreported.filter { check in
            check.isPlanned && !status.peer.contains { $0.node == check.subject } && !drained.contains(check.subject)
        }
        let names: String = down.prefix(5).map(\.subject).joined(separator: ", ")
        add(.outage, .critical, down, summary: down.count > 1 ? "\(down.count) services are down: \(names)" : nil)
        levels[Key.outage.id] = ["services": down.count]
        let isExplained: Bool = (others + present).contains { $0.severity == .critical }
        // The checks that wait for one node's copy of a database have one cause.
        let causes: [String: [ReadinessCheck]] = Dictionary(grouping: unreported.filter { !$0.isPlanned }) { check in
            check.awaits.map { "rejoin/\($0)" } ?? "\(check.code)/\(check.subject)"
        }
        for (cause, checks) in causes.sorted(by: { $0.key < $1.key }) {
            add(.lost, cause: cause, .critical, checks, prefix: "not protected: ")
            if isExplained || checks.allSatisfy(isInHand) || !ReportingDuty(status).reportsForCluster {
                withheld.insert(Notice.id(.alarm, key: Key.lost.rawValue + cause))
            }
        }
        add(.paused, .warning, paused, prefix: "not protected: ")

        if !ReportingDuty(status).reportsForCluster { withheld.insert(Key.outage.id) }
        hidesLosses = obstacles.contains { [.cluster, .node].contains($0.code) || readiness.isPending($0) }
    }

    /// Forewarn is repairing it, or will once the fault that its node has reported is over.
    private func isInHand(_ check: ReadinessCheck) -> Bool {
        guard let node: String = check.awaits else { return false }
        return check.next?.kind == .repair || status.peer.first { $0.node == node }?.health ?? status.health == .red
    }

    private mutating func add(
        _ key: Key, cause: String = "", _ severity: Notice.Severity, _ checks: [ReadinessCheck], prefix: String = "",
        summary: String? = nil
    ) {
        guard let first = checks.first else { return }
        present.append(
            Notice(
                .alarm, key: key.rawValue + cause, severity, node: status.node, component: first.subject,
                summary: summary ?? prefix + first.summary, evidence: checks.map(\.cause),
                action: [status.protection?.outlook?.line, status.placement].compactMap(\.self).joined(separator: " "),
                advice: first.next?.text ?? first.remedy, at: time))
    }
}
