internal import HealthModel

/// Decides when a node is powered off, tainted and released. It does no I/O and reads no clock.
struct FencePlan {
    enum Role {
        case act
        case shadow
        /// It only tests its own way to each BMC and port, because it takes over when the leader's node dies.
        case standby
    }

    struct Step {
        var start: [FenceTask] = []
        /// Power-offs whose reason is gone.
        var cancel: [FenceTask] = []
        /// What holds now.
        var notices: [Notice] = []
    }

    /// Between two questions whose answer rarely changes.
    private static let pause: Duration = .seconds(30)
    /// The longest time from a confirmed power-off to the taint.
    static let freshness: Duration = .seconds(10)
    static let testInterval: Duration = .seconds(300)

    private(set) var cases: [String: FenceCase] = [:]
    /// For two minutes, no node's silence could have been noticed.
    var isBlind: Bool { measuredAt.map { $0.age(at: now) >= .seconds(120) } == true }

    private let budget: DrainBudget
    private let role: Role
    private let patience: Duration
    private var queue: FenceQueue = FenceQueue()
    private var measuredAt: MonotonicInstant?
    private var overBudgetSince: MonotonicInstant?
    // These belong to the present step.
    private var now: MonotonicInstant = MonotonicInstant(nanoseconds: 0)
    private var leases: LeaseClock = LeaseClock()
    private var wall: Int64 = 0
    private var notices: [Notice] = []
    /// The nodes that count in the budget.
    private var charged: Set<String> = []
    private var limit: Int = 0

    /// - Parameter patience: a running server is powered off after its kernel has been unreachable for this long.
    init(budget: DrainBudget, role: Role, patience: Duration = .seconds(30)) {
        (self.budget, self.role, self.patience) = (budget, role, patience)
    }

    mutating func finished(_ task: FenceTask, _ outcome: FenceTask.Outcome, at end: MonotonicInstant) {
        guard let start: MonotonicInstant = queue.end(task) else { return }
        cases[task.node]?.record(FenceCase.Answer(outcome: outcome, askedAt: start, at: end), to: task.kind)
    }

    mutating func next(_ nodes: [KubeNode], _ leases: LeaseClock, at now: MonotonicInstant, wall: Int64) -> Step {
        (self.now, self.wall, self.leases, notices) = (now, wall, leases, [])
        if measuredAt == nil || leases.isMeasuring(at: now) { measuredAt = now }
        if cases.count > nodes.count {
            cases = cases.filter { [names = Set(nodes.map(\.name))] in names.contains($0.key) }
        }
        for node in nodes {
            if cases[node.name]?.server != node.server { cases[node.name] = FenceCase(node, at: now) }
            let phase: FenceCase.Phase = phase(of: node)
            cases[node.name]?.enter(phase, at: now)
        }
        (charged, limit) = (Set(nodes.filter(isCharged).map(\.name)), budget.limit(among: nodes.count))
        overBudgetSince = charged.count > limit ? overBudgetSince ?? now : nil
        for node in nodes {
            guard let known: FenceCase = cases[node.name] else { continue }
            guard role != .standby else {
                if known.phase == .alive || known.phase == .corrupting { test(node, known) }
                continue
            }
            if role == .shadow, node.fence.stage != nil { reportStranded(node) }
            guard node.fence.hasOwnTaint || node.fence.fencedAt == nil else {
                // A person has removed or replaced the taint.
                ask(.release, node)
                continue
            }
            if (known.isDisproved, known.provenAddresses) != (node.fence.isDisproved, node.fence.provenAddresses) {
                ask(.recordTrust, node)
            }
            switch known.phase {
            case .alive: watch(node, known)
            case .silent: investigate(node, known)
            case .corrupting: retire(node, known, among: nodes)
            case .fenced: follow(node, known)
            case .manual: break
            }
        }
        let (start, cancel): ([FenceTask], [FenceTask]) = queue.schedule(cases, at: now)
        return Step(start: start, cancel: cancel, notices: notices)
    }

    private func phase(of node: KubeNode) -> FenceCase.Phase {
        if node.fence.hasOwnTaint { return .fenced }
        if node.fence.hasForeignTaint { return .manual }
        let isCorrupting: Bool =
            node.corruptsData && node.state(at: wall) == .evacuate && node.hardware?.block == nil
            && node.mark?.isDrain == true && node.isCordoned && !node.isTaintRemoved
            && node.fence.fault != node.hardware?.changedAt && exemption(of: node) == nil
        // The power-off itself silences the node.
        let isUnderWay: Bool = cases[node.name]?.phase == .corrupting && queue.start(of: .powerOff, node.name) != nil
        if leases.isSilent(node.name, at: now), !(isCorrupting && isUnderWay) { return .silent }
        return isCorrupting ? .corrupting : .alive
    }

    /// It has been powered off, or is silent and may be running.
    private func isCharged(_ node: KubeNode) -> Bool {
        if node.fence.hasCutPower || queue.start(of: .claim, node.name) != nil { return true }
        guard let known: FenceCase = cases[node.name], known.phase == .silent else { return false }
        let isExpected: Bool =
            known.hasNothingToRelease || exemption(of: node) != nil || node.isCordoned && known[.findPlace] == .count(0)
        return known[.probe]?.accepting == nil && known[.readPower] != .off && !isExpected
    }

    /// How an operator has forbidden its fencing.
    private func exemption(of node: KubeNode) -> String? {
        if node.fence.isExempt { return "it has the annotation \(FenceRecord.exemptKey)" }
        return node.isOnHold || node.hardware?.block == .hold ? NodeVerdict.Block.hold.explanation : nil
    }

    // MARK: - Phases

    private mutating func watch(_ node: KubeNode, _ known: FenceCase) {
        let settled: MonotonicInstant = known.openedAt.advanced(by: leases.limit(of: node.name))
        if node.fence.stage != nil, leases.hasRenewed(node.name, after: settled) { ask(.release, node) }
        if node.fence.fault != nil, [.healthy, .degraded].contains(node.state(at: wall)) { ask(.forgetFault, node) }
        if let cause: String = exemption(of: node) {
            warn(node, "FencingPaused", "This node would not be fenced: \(cause)")
        }
        test(node, known)
    }

    /// A bad answer counts only if the node has run since, because it may have just died.
    private mutating func test(_ node: KubeNode, _ known: FenceCase) {
        guard leases.isRenewing(node.name, at: now) else { return }
        func hasRun(since answer: MonotonicInstant?) -> Bool {
            answer.map { leases.hasRenewed(node.name, after: $0.advanced(by: .seconds(2))) } == true
        }
        if known[.readPower] == .off, hasRun(since: known.answers[.readPower]?.at) {
            cases[node.name]?.isDisproved = true
        }
        let isClosed: Bool = hasRun(since: known.portClosedSince)
        if isClosed { cases[node.name]?.provenAddresses = [] }
        ask(.readPower, node, every: known.isDisproved ? Self.pause : Self.testInterval)
        ask(.probe, node, every: known[.probe]?.accepting?.isEmpty == false ? Self.testInterval : .seconds(10))
        if let flaw: String = flaw(of: node, known, isClosed: isClosed) ?? known[.readPower]?.failure
            ?? known[.probe]?.failure
        {
            warn(node, "FencingNotReady", "This node could not be fenced: \(flaw)")
        }
    }

    private func flaw(of node: KubeNode, _ known: FenceCase, isClosed: Bool) -> String? {
        if known.isDisproved { return "its BMC read off while the node was running. Restart the BMC" }
        guard isClosed else { return nil }
        return
            "its port \(node.machine.kubeletPort) did not accept a connection while it was running. Let the forewarn-fence pods reach it"
    }

    private mutating func investigate(_ node: KubeNode, _ known: FenceCase) {
        func refuse(_ cause: String) { warn(node, "NotFenced", "The node is silent, and is not fenced: \(cause)") }
        func leave(_ cause: String) { tell(node, "NotFenced", "The node is silent, and is left alone: \(cause)") }
        // Its power may be off by Forewarn's doing, which has to end with the taint.
        let isBegun: Bool = node.fence.hasCutPower && known[.readPower] != .on
        if let cause: String = exemption(of: node), !isBegun, known[.powerOff] != .done {
            return refuse(
                "\(cause). If it has failed, power it off, and run kubectl taint node \(node.name) "
                    + "node.kubernetes.io/out-of-service=nodeshutdown:NoExecute")
        }
        if known.hasNothingToRelease, !isBegun {
            // Until it is NotReady, the scheduler may still give it pods.
            ask(.countPods, node, every: node.isReady ? .seconds(5) : Self.testInterval)
            return leave("it has no pod to release")
        }
        ask(.probe, node, every: known[.probe]?.accepting != nil ? .seconds(5) : .zero)
        guard let port: FenceTask.Outcome = known.outcome(of: .probe, within: .seconds(10), at: now) else { return }
        let flaw: String? = self.flaw(of: node, known, isClosed: known.provenAddresses.isEmpty)
        guard port == .silent else {
            let isUnproven: Bool = port.accepting == [] && known.provenAddresses.isEmpty
            return refuse(port.failure ?? (isUnproven ? flaw : nil) ?? "its kernel answers. Check its kubelet")
        }
        ask(.countPods, node, every: .seconds(10))
        ask(.readPower, node, every: known[.readPower]?.failure == nil ? .seconds(10) : Self.pause)
        if let flaw { return refuse(flaw) }
        if continuesPowerOff(node, known) { return }
        if let cause: String = known[.readPower]?.failure ?? known[.countPods]?.failure { return refuse(cause) }
        guard known.outcome(of: .countPods, within: Self.pause, at: now) != nil,
            known.outcome(of: .probe, within: .seconds(2), at: now) != nil
        else { return }
        if known[.readPower] == .on {
            ask(.findPlace, node, every: known[.findPlace]?.failure == nil ? Self.pause : .zero)
            guard let place: FenceTask.Outcome = known.outcome(of: .findPlace, within: Self.pause * 2, at: now) else {
                return
            }
            if let cause: String = place.failure { return refuse(cause) }
            if place == .count(0) { return refuse("it may be running, and none of its pods can start on another node") }
        }
        switch known.outcome(of: .readPower, within: .seconds(20), at: now) {
        case .off: powerOff(node, known, isRunning: false, because: "it is silent, and its BMC reads off")
        case .on where charged.count > limit:
            // When a switch returns, its last node gets the full time too.
            guard overBudgetSince.map({ $0.age(at: now) >= .seconds(5) }) == true else { return }
            cases[node.name]?.portSilentSince = nil
            refuse("more running servers are silent or powered off than the limit of \(limit) (fence.maxPoweredOff)")
        case .on where known.portSilence >= patience:
            powerOff(
                node, known, isRunning: true,
                because: "its kernel has not answered for \(patience.components.seconds) s")
        case .on:
            warn(
                node, "NodeSilent",
                "The node is silent, and its BMC reads on. It has \(patience.components.seconds) s to answer")
        default: break
        }
    }

    private mutating func retire(_ node: KubeNode, _ known: FenceCase, among nodes: [KubeNode]) {
        func refuse(_ cause: String) {
            warn(node, "NotFenced", "The node has a fault that can corrupt data, and is not powered off: \(cause)")
        }
        if continuesPowerOff(node, known) { return }
        test(node, known)
        ask(.countPods, node, every: known.openedAt.age(at: now) < Self.testInterval ? .seconds(2) : Self.pause)
        guard !known.isDisproved, known[.readPower] == .on,
            let pods: FenceTask.Outcome = known.outcome(of: .countPods, within: Self.pause * 2, at: now)
        else { return }
        guard pods == .pods(releasable: 0, all: 0) else { return refuse(pods.failure ?? "its drain has not finished") }
        for role in node.votingRoles {
            let voters: [KubeNode] = nodes.filter { $0.votingRoles.contains(role) }
            let others: Int = voters.count {
                $0.name != node.name && leases.isRenewing($0.name, at: now) && !charged.contains($0.name)
            }
            guard others * 2 > voters.count else { return refuse("the \(role) nodes would lose their majority") }
        }
        guard charged.union([node.name]).count <= limit else {
            return refuse("the limit of \(limit) is reached (fence.maxPoweredOff)")
        }
        charged.insert(node.name)
        powerOff(node, known, isRunning: true, because: "it is drained, and has a fault that can corrupt data")
    }

    private mutating func follow(_ node: KubeNode, _ known: FenceCase) {
        if known[.readLog] == nil { ask(.readLog, node) }
        guard known[.deletePods] == .deleted(0, pinned: []) else { return ask(.deletePods, node, every: .seconds(1)) }
        restart(node, known)
        guard node.isReady, leases.isRenewing(node.name, at: now) else { return }
        guard node.machine.bootID != node.fence.bootID else {
            if leases.hasRenewed(node.name, after: known.openedAt.advanced(by: Self.pause)) {
                warn(
                    node, "StillRunning",
                    "The node has not rebooted, although its BMC confirmed the power-off. Power it off now, and check its BMC"
                )
            }
            return
        }
        switch known.outcome(of: .countAttachments, within: .seconds(10), at: now) {
        case .count(0): return ask(.release, node)
        case .count:
            tell(node, "TaintStays", "The node has rebooted. Its taint stays until its old volumes are detached")
        default: break
        }
        ask(.countAttachments, node, every: .seconds(5))
    }

    /// A reboot without a drain looks like a hang, and must not end with the server off.
    private mutating func restart(_ node: KubeNode, _ known: FenceCase) {
        let wasFailing: Bool = node.hardware?.status == "True" || node.corruptsData
        guard case .cause(let log) = known[.readLog], log.state == .clean, !wasFailing, exemption(of: node) == nil,
            node.machine.bootID == node.fence.bootID, known[.powerOn] != .done
        else { return }
        if let claim: FenceCase.Answer = known.answers[.claimRestart], claim.outcome == .done {
            if claim.at.age(at: now) < Self.pause * 2 { ask(.powerOn, node) }
        } else if node.fence.allowsRestart(at: wall) {
            ask(.claimRestart, node)
        }
    }

    private mutating func reportStranded(_ node: KubeNode) {
        warn(
            node, "ShadowMode",
            "Shadow mode: its fencing does not continue, so no pod is released and no taint is removed. Set fence.mode=act, "
                + "or follow \"Turn the fencer off\" in the Kubernetes guide")
    }

    // MARK: - Powering off

    /// Lets a power-off finish, and adds the taint while its confirmation is fresh.
    private mutating func continuesPowerOff(_ node: KubeNode, _ known: FenceCase) -> Bool {
        if queue.start(of: .powerOff, node.name).map({ $0 >= known.openedAt }) == true {
            queue.want(FenceTask(.powerOff, node.name))
        } else if known.outcome(of: .powerOff, within: Self.freshness, at: now) == .done {
            ask(.taint, node)
        } else {
            return false
        }
        return true
    }

    private mutating func powerOff(_ node: KubeNode, _ known: FenceCase, isRunning: Bool, because reason: String) {
        guard role == .act else {
            return warn(
                node, "WouldFence", "Shadow mode: would power the node off and release its pods, because \(reason)")
        }
        warn(node, "Fencing", "Powering the node off, because \(reason)")
        ask(isRunning && node.fence.stage == nil ? .claim : .powerOff, node)
    }

    // MARK: - Tasks

    /// Has the task run, if its last answer is old enough.
    private mutating func ask(_ kind: FenceTask.Kind, _ node: KubeNode, every interval: Duration = .milliseconds(200)) {
        guard role == .act || !kind.changesSomething else { return }
        if let last: FenceCase.Answer = cases[node.name]?.answers[kind] {
            let failure: String? = last.outcome.failure
            if let failure, kind.changesSomething || kind == .countAttachments {
                warn(node, "FencingFailed", "A step of the fencing failed, and is repeated: \(failure)")
            }
            guard last.at.age(at: now) >= max(interval, failure == nil ? .zero : .seconds(5)) else { return }
        }
        queue.want(FenceTask(kind, node.name))
    }

    private mutating func warn(_ node: KubeNode, _ reason: String, _ message: String) {
        notices.append(Notice(node.name, reason, message, isWarning: true))
    }

    private mutating func tell(_ node: KubeNode, _ reason: String, _ message: String) {
        notices.append(Notice(node.name, reason, message))
    }
}
