internal import HealthModel
internal import LinuxAccess

/// Carries out `EvictionPlan`, in rounds that become rarer while nothing moves.
final class Evictor {
    private static let longestPause: Duration = .seconds(30)

    /// By node.
    private(set) var podsLeft: [String: Int] = [:]

    private let api: KubeAPI
    private let acts: Bool
    private let hostPathNamespaces: Set<String>
    private let requests: EvictionRequests
    private let owners: OwnerReader
    private let replacements: Replacements = Replacements()
    private let allPods: Mirror<KubePod>
    /// When a pod last looked for room.
    private var neededAt: MonotonicInstant = MonotonicClock.now()
    private var volumes: [String: KubeVolume] = [:]
    /// By namespace.
    private var budgets: [String: (list: [DisruptionBudget], at: MonotonicInstant)] = [:]
    private var standing: [Notice] = []
    private var progressAt: MonotonicInstant = MonotonicClock.now()
    /// nil if a round is due.
    private var roundAt: MonotonicInstant?

    init(_ api: KubeAPI, pods: Mirror<KubePod>, wakeup: Wakeup, acts: Bool, hostPathNamespaces: Set<String>) {
        allPods = pods
        (self.api, self.acts, self.hostPathNamespaces) = (api, acts, hostPathNamespaces)
        (requests, owners) = (EvictionRequests(api, wakeup: wakeup), OwnerReader(api, wakeup: wakeup))
    }

    /// A wait becomes a warning once the drain has stalled.
    var notices: [Notice] {
        guard pause == Self.longestPause else { return standing }
        return standing.map {
            Notice($0.node, $0.reason, $0.message, isWarning: $0.isWarning || $0.reason == EvictionPlan.waiting)
        }
    }

    /// Rounds are frequent while a pod is looking for room.
    var timeToNextRound: Duration {
        max(.zero, (isSeeking ? pause / 20 : pause) - (roundAt?.age(at: MonotonicClock.now()) ?? pause))
    }

    private var isSeeking: Bool { neededAt.age(at: MonotonicClock.now()) <= .seconds(10) }

    /// 1 s at first, and 30 s after two minutes without progress.
    private var pause: Duration {
        min(Self.longestPause, max(.seconds(1), progressAt.age(at: MonotonicClock.now()) / 4))
    }

    /// - Returns: what has happened.
    func step(_ nodes: [KubeNode], draining: [KubeNode]) -> [Notice] {
        let news: [Notice]? = requests.collect(pause: pause)
        if news?.isEmpty == false || Set(draining.map(\.name)) != Set(podsLeft.keys) {
            (progressAt, roundAt) = (MonotonicClock.now(), nil)
        }
        if owners.collect() { roundAt = nil }
        if news != nil && !isSeeking || timeToNextRound == .zero { round(nodes, draining) }
        return news ?? []
    }

    private func round(_ nodes: [KubeNode], _ draining: [KubeNode]) {
        roundAt = MonotonicClock.now()
        // The first listing is under way.
        guard let everything: [KubePod] = allPods.items else { return neededAt = MonotonicClock.now() }
        var facts: DrainFacts = facts(nodes, draining, pods: everything)
        let movable: [KubePod] = facts.movable
        facts.heldBack = Set(movable.filter { acts && !requests.clears($0) }.map(\.uid))
        let seeking: [KubePod] = movable.filter { !facts.heldBack.contains($0.uid) }
        if !seeking.isEmpty {
            neededAt = MonotonicClock.now()
            let paced: [KubePod] = seeking.filter { acts && $0.isReady && !$0.isVirtualMachine }
            owners.refresh(replacements.owners.union(paced.compactMap(\.owner)))
            facts.owners = owners.known
            facts.heldBack.formUnion(paced.filter { $0.owner.flatMap { facts.owners[$0] } == nil }.map(\.uid))
            facts.budgets = Set(seeking.map(\.namespace)).flatMap(budgets)
            facts.awaited = replacements.awaited(among: facts.pods, owners: facts.owners)
        }
        let plan: EvictionPlan = EvictionPlan(facts, isPreview: !acts, at: Int64(WallClock.now()))
        var found: [Notice] = plan.notices + requests.notices
        for pod in plan.evictions {
            if !acts {
                let action: String = pod.isVirtualMachine ? "ask KubeVirt to migrate the VM of" : "evict"
                found.append(Notice(pod.node ?? "", "WouldEvict", "Shadow mode: would \(action) pod \(pod.title)"))
            } else if requests.send(pod) {
                replacements.expect(pod, among: facts.pods)
            }
        }
        requests.expireClearances()
        if Set(found) != Set(standing) { progressAt = MonotonicClock.now() }
        standing = found
    }

    private func facts(_ nodes: [KubeNode], _ draining: [KubeNode], pods: [KubePod]) -> DrainFacts {
        var facts: DrainFacts = DrainFacts(
            nodes: nodes, draining: draining, pods: pods, hostPathNamespaces: hostPathNamespaces)
        for index in pods.indices where requests.isLeaving(pods[index]) { facts.pods[index].isTerminating = true }
        let own: [[KubePod]] = draining.map(facts.pods)
        podsLeft = Dictionary(zip(draining.map(\.name), own.map(\.count))) { $1 }
        requests.forget(allBut: Array(own.joined()))
        for pod in own.joined() {
            for claim in pod.claims where volumes["\(pod.namespace)/\(claim)"] == nil {
                // A volume that cannot be read counts as available nowhere.
                volumes["\(pod.namespace)/\(claim)"] = try? api.volume(ofClaim: claim, in: pod.namespace)
            }
        }
        facts.volumes = volumes
        return facts
    }

    /// If they cannot be read, pods leave one at a time.
    private func budgets(in namespace: String) -> [DisruptionBudget] {
        if let known = budgets[namespace], known.at.age(at: MonotonicClock.now()) < max(pause, .seconds(2)) {
            return known.list
        }
        let path: String = "/apis/policy/v1/namespaces/\(namespace)/poddisruptionbudgets"
        let list: [DisruptionBudget] = (try? api.list(path, DisruptionBudget.init).items) ?? []
        budgets[namespace] = (list, MonotonicClock.now())
        return list
    }
}
