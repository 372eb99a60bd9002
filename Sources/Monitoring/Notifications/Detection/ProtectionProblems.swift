internal import AgentAPI
internal import HealthModel

/// The problems of the cluster as a whole: services that are down, the loss of protection, and a pause of it.
struct ProtectionProblems {
    private enum Key: String {
        case outage = "service-not-running/"
        case lost = "not-protected/"
        case paused = "protection-paused/"

        var id: String { Notice.id(.alarm, key: rawValue) }
    }

    /// Whom a cause of the loss needs, as its level.
    enum Need: Int {
        /// Forewarn repairs it, or another message is about it.
        case nobody
        /// It usually ends by itself.
        case undecided
        case person
    }

    private(set) var present: [Notice] = []
    /// As in `Problems`.
    private(set) var withheld: Set<String> = []
    private(set) var unknown: Set<String> = []
    private(set) var patient: Set<String> = []
    /// By notice id. Each further service that stops is a worsening. The loss has the `Need` of each cause.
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
        let obstacles: [Check] = readiness.lastingObstacles
        let outages: [Check] = ClusterReadiness(status.cluster).outages.map { outage in
            obstacles.first { $0.code == outage.code && $0.subject == outage.subject } ?? outage
        }
        let down: [Check] = outages.filter { !$0.isPlanned }
        let unreported: [Check] = obstacles.filter {
            !outages.contains($0) && !readiness.isReportedElsewhere($0)
        }
        // A held node reports that itself. A drained one may be powered off, so its peer does.
        let drained: [String] = status.cluster.nodes.filter(\.isDrained).map(\.name)
        let paused: [Check] = unreported.filter { check in
            check.isPlanned && !status.peer.contains { $0.node == check.subject } && !drained.contains(check.subject)
        }
        let names: String = down.prefix(5).map(\.subject).joined(separator: ", ")
        add(
            .outage, down.allSatisfy { $0.next?.kind == .repair } ? .warning : .critical, down,
            summary: down.count > 1 ? "\(down.count) services are down: \(names)" : nil)
        levels[Key.outage.id] = ["services": down.count]
        let pages: [Notice] = (others + present).filter { $0.severity == .critical }
        let open: [Check] = unreported.filter { !$0.isPlanned && !isInHand($0) && !isExplained($0, by: pages) }
        let urgent: [Check] = open.filter { $0.next?.kind != .wait }
        let known: [Check] = obstacles.filter { !readiness.isPending($0) }
        add(.lost, .critical, (urgent + open + known).removingDuplicates, prefix: "not protected: ")
        // The checks that wait for one node have one cause.
        levels[Key.lost.id] = Dictionary(
            known.map {
                (
                    $0.awaits ?? "\($0.code)/\($0.subject)",
                    urgent.contains($0) ? Need.person : open.contains($0) ? .undecided : .nobody
                )
            }
            .map { ($0, $1.rawValue) }, uniquingKeysWith: max)
        if open.isEmpty { withheld.insert(Key.lost.id) }
        if urgent.isEmpty { patient.insert(Key.lost.id) }
        add(.paused, .warning, paused, prefix: "protection is paused: ")
        if !ReportingDuty(status).reportsForCluster { withheld.formUnion([Key.outage.id, Key.lost.id]) }
    }

    /// Only a message about the same cause explains a check. An unrelated fault must not hide it.
    private func isExplained(_ check: Check, by pages: [Notice]) -> Bool {
        let isAboutTakeover: Bool = [.crash, .resource, .replication].contains(check.code) || check.reason == .gate
        if check.code == .readiness, health(of: check.subject) == .red { return true }
        if isAboutTakeover, status.alarmDetails.contains(where: { $0.code == .leftoverConstraint }) { return true }
        return pages.contains { page in
            if Self.isOutage(page.id) { return isAboutTakeover }
            if page.kind == .peer { return [check.subject, check.awaits].contains(page.node) }
            return page.kind == .alarm && !check.subject.isEmpty && page.component == check.subject
                && check.code != .crash
        }
    }

    private func health(of node: String) -> NodeHealth {
        status.peer.first { $0.node == node }?.health ?? status.health
    }

    /// Forewarn is repairing it, or will once the fault that its node has reported is over.
    private func isInHand(_ check: Check) -> Bool {
        guard let node: String = check.awaits else { return false }
        return check.next?.kind == .repair || health(of: node) == .red
    }

    private mutating func add(
        _ key: Key, _ severity: Notice.Severity, _ checks: [Check], prefix: String = "",
        summary: String? = nil
    ) {
        guard let first = checks.first else { return }
        // "Nothing to do" has to hold for every cause.
        let step: NextStep? = first.next?.kind == .repair ? status.protection?.next : first.next
        present.append(
            Notice(
                .alarm, key: key.rawValue, severity, node: status.node, component: first.subject,
                summary: summary ?? prefix + first.summary, evidence: checks.map(\.cause),
                action: [status.protection?.outlook?.line, status.placement].compactMap(\.self).joined(separator: " "),
                advice: step?.text ?? first.remedy.advice, at: time))
    }
}
