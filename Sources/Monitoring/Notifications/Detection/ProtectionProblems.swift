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
    /// By notice id. Each further service that stops is a worsening.
    private(set) var levels: [String: [String: Int]] = [:]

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
        let outages: [ReadinessCheck] = ClusterReadiness(status.cluster).outages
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
        levels[Key.outage.id] = down.reduce(into: [:]) { $0[$1.subject] = 1 }
        let isExplained: Bool = (others + present).contains { $0.severity == .critical }
        add(.lost, .critical, unreported.filter { !$0.isPlanned }, prefix: "not protected: ")
        add(.paused, .warning, paused, prefix: "not protected: ")

        if isExplained { withheld.insert(Key.lost.id) }
        if !ReportingDuty(status).reportsForCluster { withheld.formUnion([Key.outage.id, Key.lost.id]) }
        // One obstacle can hide another.
        if !obstacles.isEmpty { unknown.insert(Key.lost.id) }
    }

    private mutating func add(
        _ key: Key, _ severity: Notice.Severity, _ checks: [ReadinessCheck], prefix: String = "", summary: String? = nil
    ) {
        guard let first = checks.first else { return }
        present.append(
            Notice(
                .alarm, key: key.rawValue, severity, node: status.node, component: first.subject,
                summary: summary ?? prefix + first.summary, evidence: checks.map(\.cause),
                action: [status.protection?.outlook?.line, status.placement].compactMap(\.self).joined(separator: " "),
                advice: first.remedy.isEmpty ? ReadinessCheck.seeDoctor : first.remedy, at: time))
    }
}
