internal import HealthModel

/// One seed's history of a replicated database: the plan's faults, what Forewarn and an operator do about them, and a
/// final repair of everything.
struct DatabaseHistory {
    private struct Node {
        var isHot: Bool = false
        var corruptsData: Bool = false
        var daemonStartsAt: Int = 0
    }

    private(set) var cluster: DatabaseCluster
    private(set) var checker: HistoryChecker = HistoryChecker()
    private(set) var timeline: Timeline
    /// How often each thing happened.
    private(set) var counts: [String: Int] = [:]
    private var nodes: [Node]
    /// The last status, and its answers, which are costly.
    private var shown: (status: DatabaseStatus, isProtected: Bool, inSync: [Int])?
    private var hasChanged: Bool = true

    init(_ plan: HistoryPlan, mutation: Mutation? = nil, recording: Bool = false) {
        cluster = DatabaseCluster(plan, mutation: mutation)
        nodes = Array(repeating: Node(), count: plan.nodes)
        timeline = Timeline(recording: recording)
        run()
    }

    private mutating func run() {
        // Nothing is promised before the first measurement.
        for _ in 0..<30 { _ = checker.watchSecond(of: &cluster) }
        pass(1)
        for step in cluster.plan.steps {
            wait(for: step)
            guard checker.violation == nil else { return }
            apply(step)
        }
        for _ in 0..<3 {
            repair()
            pass(40)
        }
        // A copy may have missed the whole history.
        for _ in 0..<300 where shown?.isProtected != true { pass(1) }
        checker.checkProgress(cluster, isProtected: shown?.isProtected == true)
    }

    private mutating func wait(for step: HistoryPlan.Step) {
        let before: Set<String> = cluster.cib.followers
        for _ in 0..<step.pause {
            pass(1)
            if step.isHasty, !cluster.cib.followers.isSubset(of: before) { return pass(step.choice % 3) }
        }
    }

    private mutating func pass(_ seconds: Int) {
        for _ in 0..<seconds where checker.violation == nil {
            if let action: DatabaseCluster.Action = checker.watchSecond(of: &cluster) {
                note("\(action)")
                if case .promote = action { counts["promotions", default: 0] += 1 }
            }
            // Nobody can know of a crash yet.
            guard !cluster.isFrozen else { continue }
            look()
            runDaemons()
        }
    }

    private mutating func look() {
        let health: [Int: NodeHealth] = cluster.cib.members.filter(hasDaemon).reduce(into: [:]) {
            $0[$1] = nodes[$1].isHot || nodes[$1].corruptsData ? .red : .green
        }
        let status: DatabaseStatus = DatabaseStatus(cluster, health: health)
        if status != shown?.status, cluster.mutation != .reportsOldView || cluster.now % 15 == 1 {
            let inSync: [Int] =
                cluster.database.primary.map { primary in
                    cluster.cib.serving.filter { $0 != primary && status.isInSync([$0], with: primary) }
                } ?? []
            (shown, hasChanged) = ((status, status.isProtected, inSync), true)
            if timeline.recording { note((shown?.isProtected == true ? "PROTECTED; " : "") + cluster.cib.words) }
        }
        guard let shown else { return }
        if cluster.mutation != .reportsOldView { checker.checkEqual(shown.inSync, cluster) }
        if shown.isProtected, hasChanged || cluster.database.copies.contains(where: \.isCutOff) {
            counts["crash trials while PROTECTED", default: 0] += 1
            checker.checkProtected(cluster)
        }
        hasChanged = false
    }

    // MARK: - Forewarn

    private func hasDaemon(_ node: Int) -> Bool { cluster.now >= nodes[node].daemonStartsAt }

    /// An unhealthy node is evacuated once the gate allows it, and then powered off if it can corrupt data.
    private mutating func runDaemons() {
        for node in cluster.cib.members where nodes[node].isHot || nodes[node].corruptsData {
            guard hasDaemon(node), cluster.cib.isQuorate, cluster.nextActions.isEmpty,
                let primary: Int = cluster.database.primary
            else { continue }
            if !cluster.servers[node].isEvacuated, shown?.status.mayLeave(node) == true {
                cluster.servers[node].isEvacuated = true
                note("\(Scenario.name(node)) is evacuated")
                counts["evacuations", default: 0] += 1
            } else if cluster.servers[node].isEvacuated, nodes[node].corruptsData, node != primary,
                (cluster.cib.members.count - 1) * 2 > nodes.count || nodes.count == 2
            {
                cluster.perform(.stop(node))
                cluster.crash(node)
                cluster.perform(.fence(node))
                note("\(Scenario.name(node)) is powered off")
                counts["power-offs", default: 0] += 1
            }
        }
    }

    // MARK: - Faults and the operator

    private mutating func apply(_ step: HistoryPlan.Step) {
        let possible: [Int] = nodes.indices.filter { canStrike(step.kind, $0) }
        guard !possible.isEmpty else { return }
        let preferred: Int? = possible.first { step.prefersPrimary && $0 == cluster.database.primary }
        let node: Int = preferred ?? possible[step.choice % possible.count]
        note("FAULT \(step.kind) \(Scenario.name(node))")
        counts["\(step.kind)", default: 0] += 1
        hasChanged = true
        switch step.kind {
        case .heat: nodes[node].isHot = true
        case .fatalError: nodes[node].corruptsData = true
        case .drain: cluster.cib.configure { $0.standby.insert(node) }
        case .undrain: cluster.cib.configure { $0.standby.remove(node) }
        case .crash: cluster.crash(node)
        case .powerCut: possible.forEach { cluster.crash($0) }
        case .boot: cluster.boot(node)
        case .breakReplication: cluster.database.copies[node].isCutOff = true
        case .mendReplication: cluster.database.copies[node].isCutOff = false
        case .daemonRestart: nodes[node].daemonStartsAt = cluster.now + step.choice
        case .repair: repair()
        case .edit: cluster.cib.configure { $0.epoch += 1 }
        }
    }

    private func canStrike(_ kind: HistoryPlan.Step.Kind, _ node: Int) -> Bool {
        let cib: DatabaseCIB = cluster.cib
        let acceptsCommands: Bool = cib.isQuorate && !cluster.isFrozen
        return switch kind {
        case .heat, .fatalError, .crash, .powerCut, .daemonRestart: cluster.servers[node].isOn
        case .drain: acceptsCommands && cib.serving.contains(node) && shown?.status.mayLeave(node) == true
        case .undrain: acceptsCommands && cib.configuration.standby.contains(node)
        case .boot: !cluster.servers[node].isOn
        case .breakReplication: cluster.database.copies[node].process == .replica
        case .mendReplication: cluster.database.copies[node].isCutOff
        case .repair: true
        case .edit: acceptsCommands
        }
    }

    /// Mends the hardware, and runs `recover`, `clear` and `rejoin` for every node, but never `rejoin --promote`.
    private mutating func repair() {
        for node in nodes.indices where !cluster.servers[node].isOn { cluster.boot(node) }
        cluster.cib.configure { $0.standby = [] }
        for node in nodes.indices {
            nodes[node] = Node()
            (cluster.servers[node].isEvacuated, cluster.database.copies[node].isCutOff) = (false, false)
            if let primary: Int = cluster.database.primary {
                let source: DatabaseCopy = cluster.database.copies[primary]
                guard node != primary else { continue }
                cluster.database.copies[node].rewind(to: source)
            } else {
                cluster.record(.changed, on: node)
                let (succession, name): (Succession, String) = (cluster.cib.succession, Scenario.name(node))
                guard succession.lastPrimary == name, succession.mayPromote(name) else { continue }
            }
            (cluster.servers[node].isLocked, cluster.servers[node].hasFailedToStart) = (false, false)
        }
    }

    private mutating func note(_ text: String) {
        if timeline.recording { timeline.add(SimulatedTime(cluster.now) * .second, text) }
    }
}
