internal import HealthModel
internal import HealthPolicy

/// What one node has published about its repairs, and until when root's services run there. What those services do to a
/// database or a BMC is outside this model.
struct SimulatedRepairs {
    let boot: Int
    var rejoin: RejoinRecord?
    var rejoinEnds: SimulatedTime?
    /// How many faults had begun at its last rejoin.
    var repairedAfter: Int = 0
    var reports: [String: CrashReport] = [:]
    var examinationEnds: SimulatedTime?

    /// Lets the services end whose time is over.
    mutating func pass(to now: SimulatedTime, faults: Int) {
        if let end: SimulatedTime = rejoinEnds, end <= now { (rejoin, rejoinEnds, repairedAfter) = (nil, nil, faults) }
        guard let end: SimulatedTime = examinationEnds, end <= now else { return }
        examinationEnds = nil
        reports = reports.mapValues { CrashReport(fencedAt: $0.fencedAt, $0.state == .pending ? .examined : .clean) }
    }
}

extension Simulation {
    func describeRepairs(in view: inout ClusterView, from node: Int) {
        let own: SimulatedRepairs = ownRepairs(of: node)
        var facts: RepairFacts = RepairFacts()
        (facts.rejoin, facts.examination) = (
            own.rejoinEnds == nil ? .idle : .running, own.examinationEnds == nil ? .idle : .running
        )
        facts.areCopiesRepaired = own.repairedAfter == faultsBegun
        facts.needs = facts.areCopiesRepaired ? [] : ["db"]
        view.nodes[node].rejoin = own.rejoin
        // Only a node with a status message examines another.
        view.nodes[node].statement = ""
        for other in 0..<nodeCount where other != node {
            guard let run: FenceRun = fences.last(where: { $0.target == other && $0.result == .success }) else {
                continue
            }
            let time: Int64 = fencingTimes[run.startedAt] ?? Int64(wall(node))
            fencingTimes[run.startedAt] = time
            view.nodes[other].lastFencing = FencingRecord(action: "off", succeeded: true, completed: time)
            guard let report: CrashReport = own.reports[name(other)], report.fencedAt == time else { continue }
            view.nodes[other].crash = report
            facts.reported.append(name(other))
        }
        view.repairs = facts
    }

    func perform(_ repair: Repair, on node: Int) -> ActionOutcome {
        guard machines[node].clusterAnswers else {
            return ActionOutcome(status: .unconfirmed, message: "no answer", finishedAt: instant(node))
        }
        var own: SimulatedRepairs = ownRepairs(of: node)
        switch repair {
        case .rejoin(let record): (own.rejoin, own.rejoinEnds) = (record, now + 5 * .second)
        case .recordRejoin(let record): own.rejoin = record
        case .examine(let other, let report), .restart(let other, let report):
            (own.reports[other], own.examinationEnds) = (report, now + .second)
        case .recordCrash(let other, let report): own.reports[other] = report
        }
        repairs[node] = own
        note("\(name(node)): \(repair.word) \(repair.node ?? "")")
        return ActionOutcome(status: .confirmed, message: "", finishedAt: instant(node))
    }

    private func ownRepairs(of node: Int) -> SimulatedRepairs {
        var own: SimulatedRepairs =
            repairs[node].flatMap { $0.boot == machines[node].boot ? $0 : nil }
            ?? SimulatedRepairs(boot: machines[node].boot)
        own.pass(to: now, faults: faultsBegun)
        repairs[node] = own
        return own
    }
}

extension Checker {
    /// Reading an event log changes nothing, so it is allowed in every mode.
    mutating func requested(_ repair: Repair, _ agent: NodeAgent, _ world: Simulation) {
        switch repair {
        case .rejoin, .restart:
            require(agent.mode == .act, "I9", "\(agent.name) orders \(repair.word) in mode \(agent.mode)", world)
            require(!nodes[agent.node].held, "I6", "\(agent.name) orders \(repair.word) on hold", world)
        case .examine, .recordRejoin, .recordCrash: break
        }
    }
}

extension Mutation {
    /// The bugs in repairs need a cluster that has them, and half of them need shadow mode.
    func prepare(_ scenario: inout Scenario) {
        guard [.rejoinsInShadow, .rejoinsOnHold, .restartsInShadow, .restartsOnHold].contains(self) else { return }
        scenario.hasRepairs = true
        if [.rejoinsInShadow, .restartsInShadow].contains(self) { scenario.mode = .shadow }
    }

    func repairInput(_ given: RepairPolicy.Input) -> RepairPolicy.Input {
        var input: RepairPolicy.Input = given
        switch self {
        case .rejoinsInShadow, .restartsInShadow: input.mode = .act
        case .rejoinsOnHold, .restartsOnHold: (input.isHeld, input.peers) = (false, [:])
        default: break
        }
        // Each bug shows in its own kind of repair only.
        if [.restartsInShadow, .restartsOnHold].contains(self) { input.isFit = false }
        if [.rejoinsInShadow, .rejoinsOnHold].contains(self) { input.view.repairs?.reported = [] }
        return input
    }
}
