internal import HealthModel
internal import LinuxAccess

/// Reads the pods and carries out `EvictionPlan`, in rounds that become rarer while nothing moves.
final class Evictor {
    private static let longestPause: Int = 30

    private var standing: [Notice] = []
    private let api: KubeAPI
    private let acts: Bool
    private var refused: Set<String> = []
    private var progressAt: MonotonicInstant = MonotonicClock.now()
    private var roundAt: MonotonicInstant?

    init(_ api: KubeAPI, acts: Bool) { (self.api, self.acts) = (api, acts) }

    /// Seconds between rounds: 1 at first, 30 after two minutes without progress.
    var pause: Int {
        min(Self.longestPause, max(1, Int(progressAt.age(at: MonotonicClock.now()).components.seconds) / 4))
    }

    /// A wait becomes a warning once the drain has stalled.
    var notices: [Notice] {
        guard pause == Self.longestPause else { return standing }
        return standing.map {
            Notice($0.node, $0.reason, $0.message, isWarning: $0.isWarning || $0.reason == EvictionPlan.waiting)
        }
    }

    var isDue: Bool { roundAt.map { $0.age(at: MonotonicClock.now()) >= .seconds(pause) } != false }

    func stop() { (standing, refused, roundAt, progressAt) = ([], [], nil, MonotonicClock.now()) }

    /// - Parameter mayWrite: asked before each eviction.
    /// - Returns: the evictions that were accepted.
    func round(_ nodes: [KubeNode], draining: [KubeNode], mayWrite: () throws -> Bool) throws -> [Notice] {
        let plan: EvictionPlan = EvictionPlan(try facts(nodes, draining), at: Int64(WallClock.now()))
        var (found, done): ([Notice], [Notice]) = (plan.notices, [])
        for pod in plan.evictions where try mayWrite() {
            let node: String = pod.node ?? ""
            if !acts {
                found.append(Notice(node, "WouldEvict", "Shadow mode: would evict pod \(pod.title)"))
            } else if let refusal: String = try evict(pod) {
                refused.insert(pod.uid)
                found.append(Notice(node, "PodStays", "Pod \(pod.title) stays: \(refusal)", isWarning: true))
            } else {
                done.append(Notice(node, "Evicted", "Evicted pod \(pod.title)"))
            }
        }
        if !done.isEmpty || Set(found) != Set(standing) { progressAt = MonotonicClock.now() }
        (standing, roundAt) = (found, MonotonicClock.now())
        return done
    }

    private func facts(_ nodes: [KubeNode], _ draining: [KubeNode]) throws -> EvictionPlan.Facts {
        let unfinished: String = "&fieldSelector=status.phase%21%3DSucceeded,status.phase%21%3DFailed"
        let pods: [KubePod] = try api.list("/api/v1/pods", query: unfinished, KubePod.init).items
        var facts: EvictionPlan.Facts = EvictionPlan.Facts(
            nodes: nodes, draining: draining, pods: pods, refused: refused)
        let leaving: [KubePod] = pods.filter { pod in !pod.belongsToNode && draining.contains { $0.name == pod.node } }
        for owner in Set(leaving.compactMap(\.owner)) {
            facts.replicas[owner] = try api.find(owner.scalePath)?["spec", "replicas"]?.integer
        }
        for pod in leaving {
            for name in pod.claims {
                let claim: JSONValue? = try api.find(
                    "/api/v1/namespaces/\(pod.namespace)/persistentvolumeclaims/\(name)")
                guard let volume: String = claim?["spec", "volumeName"]?.string else { continue }
                facts.volumes["\(pod.namespace)/\(name)"] = try api.find("/api/v1/persistentvolumes/\(volume)").map(
                    KubeVolume.init)
            }
        }
        return facts
    }

    /// - Returns: why the API server refuses, as for a disruption budget.
    private func evict(_ pod: KubePod) throws -> String? {
        let eviction: JSONValue = [
            "apiVersion": "policy/v1", "kind": "Eviction",
            "metadata": ["name": .string(pod.name), "namespace": .string(pod.namespace)],
            // A StatefulSet's replacement has the same name.
            "deleteOptions": ["preconditions": ["uid": .string(pod.uid)]],
        ]
        do {
            try api.write("POST", "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)/eviction", eviction)
            return nil
        } catch let error as KubeError where error.status != nil && error.status != 401 {
            return error.status == 404 ? nil : error.description
        }
    }
}
