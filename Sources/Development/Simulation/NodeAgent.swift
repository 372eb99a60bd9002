internal import AgentCore
internal import HealthModel
internal import HealthPolicy

/// One run of a node's daemon: the shipped `AgentStateMachine`, with its timers and requests in simulated time.
final class NodeAgent {
    /// What reaches the process later.
    enum Input: Sendable {
        case wake(token: Int)
        case heartbeat
        case command(OperatorCommand)
        case reply(RequestID, Reply)
        /// A view, with the facts that the checker judges by from then on.
        case view(RequestID, ClusterView, ClusterFacts)
        /// The end of a write, whose result depends on the world at that time.
        case completed(RequestID, Request)
    }

    let node: Int
    let name: String
    let life: Int
    let boot: String
    let mode: AgentMode
    /// SIGSTOP until then.
    var hungUntil: SimulatedTime = .never
    /// The power-off that the fencer has yet to answer.
    var fencing: (id: RequestID, action: Action)?
    /// What its actuator planned last for each level, and for upkeep.
    var plans: [HealthLevel?: SimulatedPlan] = [:]
    var standbyPlan: SimulatedPlan?
    /// What was last simulated for its evacuation, and for a standby.
    var previewed: (level: PreviewRequest?, standby: PreviewRequest?)
    /// The health value that was last read back; only a planted bug looks at it.
    var publishedValue: Int?
    private(set) var decidedAt: SimulatedTime = 0
    private(set) var machine: AgentStateMachine

    private unowned let world: Simulation
    private var wakeToken: Int = 0
    private var cancelled: RequestID?
    private var lastCommand: CommandID = 0

    var assessment: Assessment { machine.assessment }

    init(node: Int, life: Int, machine: AgentStateMachine, in world: Simulation) {
        self.node = node
        self.life = life
        self.machine = machine
        self.world = world
        name = Scenario.name(node)
        boot = machine.run.boot
        mode = machine.mode
    }

    func schedule(_ input: Input, after delay: SimulatedTime) {
        world.queue.add(.agent(node: node, life: life, input), at: world.now + delay)
    }

    /// - Returns: whether anything happened.
    func take(_ input: Input) -> Bool {
        switch input {
        case .wake(let token):
            guard token == wakeToken else { return false }
            send(.wake)
        case .heartbeat:
            if let quiet = machine.quietTime(at: world.instant(node)) {
                schedule(.heartbeat, after: max(1, quiet.wholeNanoseconds))
                return false
            }
            schedule(.heartbeat, after: world.scenario.profile.heartbeat + world.random.milliseconds(20...120))
            send(.heartbeat)
        case .command(let command):
            lastCommand += 1
            send(.command(lastCommand, command))
        case .reply(let id, let reply): send(.reply(id, reply))
        case .view(let id, let view, var facts):
            facts.took = world.now - facts.at
            if id != cancelled { world.checker.observed(facts, node) }
            let shown: ClusterView = world.mutation?.view(view, self, world) ?? view
            send(.reply(id, .view(shown, world.received(facts.statements, by: self))))
        case .completed(let id, let request): send(.reply(id, world.result(of: request, self)))
        }
        return true
    }

    func send(_ event: AgentEvent, at instant: MonotonicInstant? = nil) {
        let now: MonotonicInstant = world.instant(node)
        var wakes: Bool = false
        for effect in machine.handle(event, Moment(instant ?? now, wall: Double(world.wall(node)))) {
            switch effect {
            case .request(let id, let request): world.begin(request, id, self)
            case .wakeSoon: wakes = true
            case .evaluated:
                wakeToken += 1
                let delay: SimulatedTime = machine.nextWake(at: now).nanoseconds - now.nanoseconds
                schedule(.wake(token: wakeToken), after: max(1000, delay))
            case .answer(_, .planned(let plan)):
                world.coverage.planned(plan)
                world.note("\(name) plans for an operator: \(plan.verdict)")
            case .record(let record): observe(record)
            case .cancel(let id): cancelled = id
            case .answer: break
            }
        }
        if wakes { send(.wake) }
    }

    private func observe(_ record: Record) {
        switch record {
        case .considered(let decision), .decided(let decision, _):
            decidedAt = world.now
            world.coverage.decided(decision)
            world.digest(UInt64(decision.gate.count))
            guard case .act(let action) = decision.step else { return }
            world.digest(action.kind.value)
            world.digest(UInt64(bitPattern: world.now))
            world.note("\(name) decides: \(Simulation.words(action)): \(decision.reason)")
        case .finished(let action, let outcome), .operatorActed(let action, let outcome):
            world.coverage.acted(action, outcome)
            world.note("\(name): \(Simulation.words(action)): \(outcome.status.rawValue) \(outcome.message)")
        case .hold(let hold): world.checker.hold(node, hold != nil)
        case .cleared(parts: nil):
            world.checker.cleared(node)
            world.note("an operator clears \(name)")
        default: break
        }
    }
}
