internal import HealthModel

/// Pacemaker with one promotable database, its resource agents, and the real `Succession` as they feed it.
///
/// The scheduler promotes any copy that the agent offers and the rule allows, however old.
struct DatabaseCluster {
    struct Server {
        var isOn: Bool = true
        /// Forewarn has asked for its workload to leave.
        var isEvacuated: Bool = false
        /// `PGSQL.lock`, which a primary leaves behind.
        var isLocked: Bool = false
        var hasFailedToStart: Bool = false
        /// When Corosync notices its crash, and when its fencing can end.
        var noticedAt: Int = 0
        var fencedAt: Int = 0
        /// What its lag agent has measured, and when that reaches the CIB.
        var report: (event: Succession.Event, at: Int)?
        var measuresAt: Int = 0
    }

    enum Action: Equatable {
        case fence(Int)
        case demote(Int)
        case stop(Int)
        case start(Int)
        case promote(Int)
    }

    let plan: HistoryPlan
    var servers: [Server]
    var database: ReplicatedDatabase
    var cib: DatabaseCIB
    private(set) var now: Int = 0
    let mutation: Mutation?
    private var random: SimulationRandom

    init(_ plan: HistoryPlan, mutation: Mutation?) {
        (self.plan, self.mutation, random) = (plan, mutation, SimulationRandom(seed: plan.seed))
        servers = Array(repeating: Server(), count: plan.nodes)
        (database, cib) = (ReplicatedDatabase(plan), DatabaseCIB(plan))
    }

    /// Corosync delivers nothing until it has given up on a dead member.
    var isFrozen: Bool { cib.members.contains { !servers[$0].isOn } }

    /// Everything but Pacemaker's own actions.
    mutating func passSecond() {
        now += 1
        database.passSecond()
        for node in cib.members where !servers[node].isOn && now >= servers[node].noticedAt {
            cib.leave(node, as: .lost)
        }
        guard !isFrozen else { return }
        if plan.agent.isSynchronous, now % 3 == 0 { chooseSynchronousStandby() }
        for node in cib.members { runLagAgent(on: node) }
    }

    // MARK: - Power

    mutating func crash(_ node: Int) {
        (servers[node].isOn, servers[node].report, database.copies[node].process) = (false, nil, .stopped)
        (servers[node].noticedAt, servers[node].fencedAt) = (now + 2, now + random.int(3...6))
        if cib.members.allSatisfy({ !servers[$0].isOn }) { cib.members.forEach { cib.leave($0, as: .lost) } }
    }

    mutating func boot(_ node: Int) {
        for dead in cib.members where !servers[dead].isOn { cib.leave(dead, as: .lost) }
        (servers[node].isOn, servers[node].hasFailedToStart) = (true, false)
        cib.join(node)
    }

    // MARK: - The scheduler

    /// The actions of which any may come next; none while Pacemaker is idle.
    var nextActions: [Action] {
        let lost: [Int] = cib.presence.indices.filter { cib.presence[$0] == .lost }
        if cib.isQuorate, !lost.isEmpty { return lost.map(Action.fence) }
        let wanted: [Int] = cib.isQuorate ? cib.serving : []
        let running: [Int] = cib.members.filter { database.copies[$0].process != .stopped }
        let allowed: [Int] = running.filter { wanted.contains($0) && mayPromote($0) }
        let healthy: [Int] = allowed.filter { !servers[$0].isEvacuated }
        let (candidates, primary): ([Int], Int?) = (healthy.isEmpty ? allowed : healthy, database.primary)
        if let primary, !candidates.contains(primary) { return [.demote(primary)] }
        return running.filter { !wanted.contains($0) }.map(Action.stop)
            + wanted.filter { !running.contains($0) && !servers[$0].hasFailedToStart }.map(Action.start)
            + (primary == nil ? candidates.map(Action.promote) : [])
    }

    /// nil if none ends in this second.
    mutating func chooseAction() -> Action? {
        let actions: [Action] = isFrozen ? [] : nextActions
        guard !actions.isEmpty, random.chance(75) else { return nil }
        let action: Action = random.pick(actions)
        if case .fence(let node) = action, now < servers[node].fencedAt { return nil }
        return action
    }

    mutating func perform(_ action: Action) {
        switch action {
        case .fence(let node): cib.leave(node, as: .fenced)
        case .demote(let node):
            database.demote(node)
            // Both PostgreSQL agents shut the primary down, but PAF starts it again as a standby.
            if plan.agent == .pgsql { perform(.stop(node)) }
            if plan.agent.isMeasuredByPrimary { (cib.lag, servers[node].report) = ([:], nil) }
        case .stop(let node):
            database.copies[node].process = .stopped
            alert(.changed, on: node)
        case .start(let node) where servers[node].isLocked:
            servers[node].hasFailedToStart = true
            alert(.changed, on: node)
        case .start(let node):
            (database.copies[node].process, servers[node].report) = (.replica, nil)
            alert(.started, on: node)
            // These agents start every copy writable.
            if !plan.agent.isMeasuredByPrimary, random.chance(30) { servers[node].report = (asPrimary([:]), now + 1) }
        case .promote(let node):
            database.promote(node)
            servers[node].isLocked = plan.agent == .pgsql
            if plan.agent == .pgsql { cib.configure { ($0.latest, $0.synchronous) = (node, nil) } }
            alert(.promoted, on: node)
        }
    }

    /// The agent gives it a promotion score.
    func isOffered(_ node: Int) -> Bool {
        plan.agent != .pgsql || node == cib.configuration.latest || node == cib.configuration.synchronous
    }

    private func mayPromote(_ node: Int) -> Bool {
        isOffered(node) && (mutation == .hasNoSuccession || cib.succession.mayPromote(Scenario.name(node)))
    }

    // MARK: - The agents

    /// The pgsql agent's monitor. It records that it has given a standby up before it commits without it.
    private mutating func chooseSynchronousStandby() {
        guard let primary: Int = database.primary else { return }
        let source: DatabaseCopy = database.copies[primary]
        let standby: Int? = ([database.synchronous].compactMap(\.self) + cib.members).first {
            database.copies[$0].receives(from: source) && database.copies[$0].secondsBehind <= 1
        }
        if let standby { database.copies[standby].receive(from: source) }
        cib.configure { $0.synchronous = standby }
        database.synchronous = standby
    }

    private mutating func runLagAgent(on node: Int) {
        if servers[node].report == nil, now >= servers[node].measuresAt, let event = measurement(on: node) {
            servers[node].report = (event, now + random.int(0...1))
        }
        guard let (event, due) = servers[node].report, now >= due else { return }
        (servers[node].report, servers[node].measuresAt) = (nil, now + 5)
        record(event, on: node)
    }

    private func measurement(on node: Int) -> Succession.Event? {
        guard !cib.configuration.standby.contains(node), cib.isQuorate else { return nil }
        switch (database.copies[node].process, plan.agent.isMeasuredByPrimary) {
        case (.primary, true):
            return asPrimary(
                cib.members.filter { $0 != node }.reduce(into: [:]) { $0[Scenario.name($1)] = lag(of: $1) })
        case (.primary, false): return asPrimary([:])
        case (.replica, false): return .measuredReplica(lag(of: node))
        case (.stopped, false): return .measuredReplica(.unknown)
        case (_, true): return nil
        }
    }

    private func asPrimary(_ replicas: [String: ReplicaLag]) -> Succession.Event {
        .measuredPrimary(replicas, hasQuorumDevice: plan.hasQuorumDevice && mutation != .trustsOldConfiguration)
    }

    private func lag(of node: Int) -> ReplicaLag {
        let copy: DatabaseCopy = database.copies[node]
        guard let primary: DatabaseCopy = database.primary.map({ database.copies[$0] }) else { return .disconnected }
        if plan.agent == .mysql, copy.wasPrimary, !copy.isPart(of: primary) {
            return mutation == .takesDivergedForCurrent ? .current : .diverged
        }
        guard copy.receives(from: primary) else { return .disconnected }
        return copy.secondsBehind <= 1 ? .current : .outdated
    }

    /// The alert exists once there is a last primary.
    private mutating func alert(_ event: Succession.Event, on node: Int) {
        if cib.succession.lastPrimary != nil, mutation != .hasNoAlert { record(event, on: node) }
    }

    mutating func record(_ event: Succession.Event, on node: Int) {
        var succession: Succession = cib.succession
        let instances: [String: Succession.Instance] = servers.indices.reduce(into: [:]) {
            $0[Scenario.name($1)] = instance(on: $1)
        }
        succession.apply(event, on: Scenario.name(node), instances: instances, at: Int64(now))
        if mutation == .neverTrustsReboot, database.primary == nil { succession.followers = cib.followers }
        if mutation == .distrustsRebootLate, case .measuredPrimary = event, !succession.absences.isEmpty {
            succession.distrustsReboot = false
        }
        if mutation == .takesUnmeasuredForCurrent { succession.lag = succession.lag.filter { $0.value != .unknown } }
        cib.store(succession, raisesAdminEpoch: mutation != .raisesNoAdminEpoch)
    }

    private func instance(on node: Int) -> Succession.Instance {
        switch (cib.presence[node], database.copies[node].process) {
        case (.lost, _): .lost
        case (.fenced, _): .offline
        case (.member, .primary): .promoted
        case (.member, .replica): .unpromoted
        case (.member, .stopped): servers[node].hasFailedToStart ? .unstartable : .stopped
        }
    }
}
