import ClusterModel
import HealthModel

/// What the hardware and the operator did, and where the service ran. It asks no agent for an opinion.
struct SweepTruth {
    struct Fault: Equatable {
        let event: SweepEvent
        let node: String
    }

    private static let moveInterval = Duration.seconds(1800)
    private static let dwell = Duration.seconds(600)

    private(set) var faults: [Fault] = []
    private var repairedAt: [String: MonotonicInstant] = [:]
    /// When the service last left a failing node that was still up.
    private var evacuatedAt: MonotonicInstant?
    private var place: String? = "a"

    mutating func began(_ fault: Fault) { if !fault.event.isMomentary { faults.append(fault) } }

    mutating func repaired(_ fault: Fault, at now: MonotonicInstant) {
        faults.removeAll { $0 == fault }
        for node in fault.event.isClusterWide ? ["a", "b", "c"] : [fault.node]
        where fault.event.isFailure || fault.event == .mains {
            repairedAt[node] = now
        }
    }

    mutating func observe(_ cluster: TimedCluster, at now: MonotonicInstant) {
        guard let current = cluster.services[0].at else { return }
        if let place, current != place, has(place, \.isFailure) || has(place, { $0 == .mains }) { evacuatedAt = now }
        place = current
    }

    func has(_ node: String, _ test: (SweepEvent) -> Bool) -> Bool {
        faults.contains { ($0.node == node || $0.event.isClusterWide) && test($0.event) }
    }

    /// The node that answers the clients, or would but for its link.
    func server(_ cluster: TimedCluster) -> String? {
        cluster.services[0].at.flatMap { cluster[$0]?.online == true ? $0 : nil }
    }

    /// Up, not drained, and allowed to run the service.
    private func candidates(_ cluster: TimedCluster) -> [String] {
        cluster.nodes.filter { $0.online && $0.standbyMark?.owner.hasPrefix("user.") != true }.map(\.name)
            .filter { !has($0) { $0 == .ban || $0 == .storage } }
    }

    /// Why the service is not where it could be; nil if it is.
    func misplacement(_ cluster: TimedCluster) -> String? {
        let working = candidates(cluster).filter { !has($0, \.isFailure) }
        guard let server = server(cluster) else {
            return candidates(cluster).first.map { "the service is down, and \($0) could run it" }
        }
        return working.contains(server) ? nil : working.first.map { "the service stays on \(server), and \($0) works" }
    }

    /// The documented limit that explains a misplacement.
    func limit(_ cluster: TimedCluster, at now: MonotonicInstant) -> SweepLimit? {
        if !cluster.quorate { return .noQuorum }
        if faults.contains(where: { $0.event == .deadBMC }) { return .unfenced }
        guard let server = server(cluster) else { return nil }
        var targets = candidates(cluster).filter { !has($0, \.isFailure) }
        for (event, limit) in [(SweepEvent.hold, SweepLimit.held), (.daemon, .noDaemon)] {
            targets.removeAll { has($0) { $0 == event } }
            if targets.isEmpty || has(server, { $0 == event }) { return limit }
        }
        guard !has(server, \.isUrgent) else { return nil }
        let isTooSoon = evacuatedAt.map { $0.age(at: now) < Self.moveInterval } == true
        return isTooSoon || targets.allSatisfy { repairedAt[$0].map { $0.age(at: now) < Self.dwell } == true }
            ? .paced : nil
    }

    /// Whether Pacemaker alone would bring the service back if its node crashed now.
    func survivesCrash(_ cluster: TimedCluster, at now: MonotonicInstant) -> Bool {
        guard let server = server(cluster) else { return false }
        var future = cluster
        future.crash(server, at: now)
        for seconds in [0, 5, 70, 80] { future.advance(to: now.advanced(by: .seconds(seconds))) }
        return self.server(future) != nil
    }
}
