internal import Glibc
internal import HealthModel
internal import LinuxAccess

/// The Deployment's program: carries out `CordonPlan`, and has the draining nodes' pods evicted.
final class DrainController {
    private let api: KubeAPI
    private let acts: Bool
    private let budget: DrainBudget
    private let leadership: Leadership
    private let cache: NodeCache
    private let events: EventWriter
    private let evictor: Evictor
    private var isLeader: Bool = false
    private var log: AdapterLog = AdapterLog()

    init(acts: Bool, budget: DrainBudget, identity: String) throws {
        (api, self.acts, self.budget) = (try KubeAPI(), acts, budget)
        leadership = Leadership(api, namespace: try KubeAPI.ownNamespace(), identity: identity)
        cache = NodeCache(api)
        (events, evictor) = (EventWriter(api, cache), Evictor(api, acts: acts))
    }

    func run(until isTerminated: () -> Bool) throws {
        AdapterLog.write("Started in mode \(acts ? "act" : "shadow"); maxDrained is \(budget)")
        while !isTerminated() {
            do {
                if try leads() { try cache.waitForChange(seconds: step()) } else { sleep(2) }
                log.succeeded()
            } catch {
                log.failed(error)
                cache.invalidate()
                sleep(2)
            }
        }
        try leadership.resign()
    }

    private func leads() throws -> Bool {
        let holds: Bool = try leadership.holds()
        if holds != isLeader {
            AdapterLog.write(holds ? "This replica is the leader" : "Another replica is the leader")
            cache.invalidate()
        }
        isLeader = holds
        return holds
    }

    /// - Returns: the most seconds until the next step.
    private func step() throws -> Int {
        let (nodes, now): ([KubeNode], Int64) = (try cache.nodes(), Int64(WallClock.now()))
        let plan: CordonPlan = CordonPlan(nodes, budget: budget, at: now)
        var (done, standing): ([Notice], [Notice]) = ([], plan.notices)
        var isComplete: Bool = false
        // Events come last, so that they delay no eviction.
        defer {
            events.reportChanges(of: nodes)
            done.forEach(events.report)
            if isComplete { events.update(standing + evictor.notices) }
        }
        var isApplied: Bool = true
        for change in plan.changes {
            let (name, cause): (String, String) = (change.node.name, change.node.hardware?.message ?? "")
            if !acts {
                standing.append(Notice(name, "ShadowMode", "Shadow mode: would \(change.action.intended): \(cause)"))
            } else if try apply(change, at: now) {
                done.append(Notice(name, change.action.reason, "\(change.action.done): \(cause)"))
            } else {
                isApplied = false
            }
        }
        guard isApplied else { return 1 }
        if plan.draining.isEmpty {
            evictor.stop()
        } else if evictor.isDue || !done.isEmpty {
            done += try evictor.round(nodes, draining: plan.draining, mayWrite: leads)
        }
        isComplete = true
        return plan.draining.isEmpty ? 5 : min(5, evictor.pause)
    }

    /// False if the node has changed meanwhile, or if the lease is lost.
    private func apply(_ change: CordonPlan.Change, at now: Int64) throws -> Bool {
        guard try leads() else { return false }
        cache.invalidate()
        do {
            try api.write("PATCH", "/api/v1/nodes/\(change.node.name)", change.patch(at: now), as: .merge)
            return true
        } catch let error as KubeError where error.status == 409 || error.status == 404 {
            return false
        }
    }
}
