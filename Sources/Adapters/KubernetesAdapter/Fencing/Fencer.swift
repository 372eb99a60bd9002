internal import HealthModel
internal import LinuxAccess
internal import Synchronization

/// The fencer's work: tells `FencePlan` what happens, and runs its tasks.
final class Fencer: ReplicaWork {
    private final class SharedClock: Sendable {
        let leases: Mutex<LeaseClock> = Mutex(LeaseClock())
    }

    private struct Ending: Sendable {
        let outcome: FenceTask.Outcome
        /// As a patch has left it.
        var node: KubeNode?
        let at: MonotonicInstant = MonotonicClock.now()
    }

    private let replica: Replica
    private let secret: BMCSecret
    private let ownNode: String
    private let role: FencePlan.Role
    private let nodes: Mirror<KubeNode>
    private let clock: SharedClock = SharedClock()
    private let leaseWatcher: Watcher<LeaseClock.Lease>
    private let jobs: Jobs<FenceTask, Ending>
    private var plan: FencePlan
    private var lastSummary: [Notice] = []
    private var secretKeys: (names: Set<String>, at: MonotonicInstant)?

    init(_ replica: Replica, as role: FencePlan.Role, budget: DrainBudget, secret: BMCSecret, ownNode: String) {
        (self.replica, self.secret, self.ownNode, self.role) = (replica, secret, ownNode, role)
        (plan, jobs) = (FencePlan(budget: budget, role: role), Jobs(replica.wakeup))
        nodes = Mirror(replica.api, "/api/v1/nodes", wakeup: replica.wakeup)
        leaseWatcher = Watcher(
            replica.api, "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases",
            convert: { LeaseClock.Lease($0) },
            receive: { [clock] update in
                switch update {
                case .changed(let lease): clock.leases.withLock { $0.renewed(lease, at: MonotonicClock.now()) }
                case .listed(let all): clock.leases.withLock { $0.interrupt(listing: all) }
                case .interrupted: clock.leases.withLock { $0.interrupt() }
                case .deleted: break
                }
            })
    }

    func step() -> Duration {
        var news: [Notice] = []
        for (task, ending) in jobs.finished() {
            if let node: KubeNode = ending.node { nodes.adopt(node) }
            plan.finished(task, ending.outcome, at: ending.at)
            news += FenceNews.notices(of: task, ending.outcome)
        }
        guard let nodes: [KubeNode] = nodes.items else { return .seconds(1) }
        let missing: Notice = Notice(
            ownNode, "FencingNotReady",
            "No node can be fenced: the Secret \(secret.name) is missing or empty. Create it in the namespace of the Helm release",
            isWarning: true)
        let hasSecret: Bool = hasSecret()
        // A fenced node returns without its BMC.
        let followed: [KubeNode] = hasSecret ? nodes : nodes.filter { $0.fence.stage != nil }
        let leases: LeaseClock = clock.leases.withLock { $0 }
        let step: FencePlan.Step = plan.next(followed, leases, at: MonotonicClock.now(), wall: Int64(WallClock.now()))
        step.cancel.forEach(jobs.cancel)
        for task in step.start {
            if let node: KubeNode = nodes.first(where: { $0.name == task.node }) {
                start(task, node, among: nodes, leases)
            }
        }
        let unmeasured: Notice = Notice(
            ownNode, "FencingNotReady",
            "No node can be fenced: the nodes' Leases do not arrive regularly, so silence cannot be measured. Check the kubelets and the API server",
            isWarning: true)
        let overall: [Notice] = !hasSecret ? [missing] : plan.isBlind ? [unmeasured] : summary()
        let standing: [Notice] = (step.notices + overall).map {
            role != .standby
                ? $0
                : Notice(
                    $0.node, $0.reason, "\($0.message) (by the standby replica on \(ownNode))", isWarning: $0.isWarning)
        }
        replica.events.report(news, standing: standing, about: nodes)
        return plan.cases.values.contains { $0.phase == .silent } ? .milliseconds(250) : .milliseconds(500)
    }

    func measure(into metrics: inout Exposition) {
        for node in nodes.items ?? [] {
            let (known, label): (FenceCase?, Exposition.Labels) = (plan.cases[node.name], ["node": node.name])
            if let passes: Bool = known?.passesTest {
                metrics.add(
                    "kubernetes_fencing_ready", "Whether the last test of a node's BMC and port has passed.", label,
                    if: passes && !plan.isBlind)
            }
            guard role != .standby else { continue }
            if let stage: String = node.fence.stage?.rawValue ?? (known?.phase == .silent ? "silent" : nil) {
                metrics.add(
                    "kubernetes_fencing_stage", "How far a node's fencing has come.", label + ["stage": stage], 1)
            }
            if case .cause(let report) = known?[.readLog] {
                metrics.add(
                    "kubernetes_crash_cause", "What a fenced node's event log shows.",
                    label + ["cause": report.state.rawValue], 1)
            }
        }
        metrics.add(
            "kubernetes_fencing_secret", "Whether the Secret with the BMCs exists.",
            if: secretKeys?.names.isEmpty == false)
    }

    /// One Event for all nodes, once each that runs has been tested.
    private func summary() -> [Notice] {
        let alive: [String: FenceCase] = plan.cases.filter { $0.value.phase == .alive }
        guard !alive.isEmpty, alive.values.allSatisfy({ $0.passesTest != nil }) else { return lastSummary }
        let text: String =
            "\(plan.cases.values.count { $0.passesTest == true }) of \(plan.cases.count) nodes have passed the test of their BMC and port"
        lastSummary = [Notice(ownNode, "FencingTested", text)]
        return lastSummary
    }

    private func hasSecret() -> Bool {
        if secretKeys.map({ $0.at.age(at: MonotonicClock.now()) >= .seconds(5) }) != false {
            let names: Set<String> = secret.keys
            secretKeys = (names, MonotonicClock.now())
        }
        return secretKeys?.names.isEmpty == false
    }

    private func start(_ task: FenceTask, _ node: KubeNode, among nodes: [KubeNode], _ leases: LeaseClock) {
        let (api, work): (KubeAPI, NodeWork) = (replica.api, NodeWork(api: replica.api, node: node.name))
        let (known, fencedAt): (FenceCase?, Int64) = (plan.cases[node.name], node.fence.fencedAt ?? 0)
        func request(_ body: @escaping @Sendable () throws -> Ending) {
            jobs.start(
                task,
                blocking: {
                    do { return try body() } catch {
                        Wakeup().wait(KubeError.pause(after: error, atLeast: .zero))
                        return Ending(
                            outcome: (error as? KubeError)?.isConflict == true ? .conflict : .failed("\(error)"))
                    }
                })
        }
        func patch(_ change: JSONValue) {
            request {
                Ending(
                    outcome: .done,
                    node: KubeNode(try api.write("PATCH", "/api/v1/nodes/\(node.name)", change, as: .merge)))
            }
        }
        switch task.kind {
        case .probe:
            // A network policy always lets a pod reach its own node, so that one is a poor witness.
            let running: [KubeNode] = nodes.filter {
                $0.name != node.name && leases.isRenewing($0.name, at: MonotonicClock.now())
            }
            let others: [KubeNode] = running.filter { $0.name != ownNode }
            let witnesses: [KubeNode.Machine] = (others.isEmpty ? running : others).shuffled().prefix(3).map(\.machine)
            // An external address that other nodes list too is a gateway's.
            let own: [String] = node.machine.addresses.filter { address in
                node.machine.internalAddresses.contains(address)
                    || !running.contains { $0.machine.externalAddresses.contains(address) }
            }
            // An address that refused connections while the node ran says nothing about its kernel.
            let proven: [String] = known?.phase == .silent ? known?.provenAddresses ?? [] : []
            let addresses: [String] = proven.isEmpty ? own : proven
            request {
                Ending(outcome: PortProbe.probe(addresses, port: node.machine.kubeletPort, witnesses: witnesses))
            }
        case .readPower, .powerOff, .powerOn, .readLog:
            let twins: [String] = nodes.filter {
                $0.name != node.name && $0.machine.uuid.lowercased() == node.machine.uuid.lowercased()
            }.map(\.name).sorted()
            jobs.start(
                task, cancellable: { [secret] in Ending(outcome: await secret.run(task.kind, on: node, twins: twins)) })
        case .countPods: request { Ending(outcome: try work.countPods(hasVolumesInUse: node.machine.hasVolumesInUse)) }
        case .findPlace:
            let candidates: [KubeNode] = nodes.filter {
                $0.name != node.name && !$0.isCordoned && leases.isRenewing($0.name, at: MonotonicClock.now())
            }
            request {
                Ending(outcome: try work.findPlace(among: candidates, hasVolumesInUse: node.machine.hasVolumesInUse))
            }
        case .deletePods: request { Ending(outcome: try work.deletePods(fencedAt: fencedAt)) }
        case .countAttachments:
            request {
                Ending(outcome: .count(try work.countAttachments { !FenceRecord.releases($0, fencedAt: fencedAt) }))
            }
        case .claim: patch(FenceRecord.claim(node))
        case .claimRestart: patch(FenceRecord.claimRestart(node))
        case .recordTrust:
            patch(
                FenceRecord.trust(
                    node, isDisproved: known?.isDisproved == true, provenAddresses: known?.provenAddresses ?? []))
        case .taint: patch(FenceRecord.fence(node, at: Int64(WallClock.now())))
        case .release: patch(FenceRecord.release(node))
        case .forgetFault: patch(FenceRecord.forgetFault(node))
        }
    }
}
