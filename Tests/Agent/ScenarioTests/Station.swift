import AgentAPI
import AgentConfiguration
import AgentCore
import HealthAgent
import HealthModel
import HealthPolicy
import History
import Logging
import PolicyConfiguration
import Synchronization

/// A node's own clocks, its boot and the words that nobody else has.
final class StationTime: Sendable {
    struct State {
        /// The scenario's time when the node's clock stood at 0.
        var bootedAt: Int64 = 0
        var boot = 1
        var wallOffset: Double = 0
        var nonces = 0
    }

    let state = Mutex(State())
    let clock: ScenarioClock
    let node: String

    init(clock: ScenarioClock, node: String) {
        self.clock = clock
        self.node = node
    }

    var now: MonotonicInstant {
        let global = clock.now.nanoseconds
        return MonotonicInstant(nanoseconds: global - state.withLock(\.bootedAt))
    }

    var wall: Double {
        Double(clock.now.nanoseconds) / 1e9 + 1_700_000_000 - 1_000_000 + state.withLock(\.wallOffset)
    }

    /// The scenario's time at which the node's clock shows `instant`.
    func global(_ instant: MonotonicInstant) -> MonotonicInstant {
        MonotonicInstant(
            nanoseconds: instant.nanoseconds.addingReportingOverflow(state.withLock(\.bootedAt)).partialValue)
    }

    func reboot() {
        // A kernel is up for half a minute when the cluster and the agent start.
        let global = clock.now.nanoseconds
        state.withLock { state in
            state.boot += 1
            state.bootedAt = global - 30_000_000_000
        }
    }

    func jump(by seconds: Double) { state.withLock { $0.wallOffset += seconds } }

    var agentTime: AgentTime {
        let boot = state.withLock(\.boot)
        return AgentTime(
            now: { self.now }, wall: { self.wall }, boot: "boot-\(node)\(boot)",
            nonce: {
                self.state.withLock { state in
                    state.nonces += 1
                    return "\(self.node)\(state.nonces)."
                }
            })
    }
}

/// One node with its agent: the real state machine and the real assessor, fed by simulated probes.
struct Station {
    let name: String
    let time: StationTime
    let journal: ScenarioJournal
    var port: ScenarioPort
    /// Everything that entered a decision, over all lives of the agent.
    let history = HistoryInbox(limit: .max)
    private let keepsHistory: Bool
    var configuration: Configuration
    var hardware: Hardware
    private(set) var agent: RecordedAgent?
    /// They arrive even if the request was cancelled.
    private var lateReplies: [(at: MonotonicInstant, id: RequestID, reply: Reply)] = []
    private var timers: [CommandID: MonotonicInstant] = [:]
    var nextBeat: MonotonicInstant
    var wakeAt: MonotonicInstant
    var isHung = false
    /// What is undone at an instant.
    var restores: [(at: MonotonicInstant, hardware: Hardware)] = []

    init(
        name: String, cluster: ScenarioCluster, transcript: Transcript, configuration: Configuration,
        beat: MonotonicInstant, keepsHistory: Bool
    ) {
        self.keepsHistory = keepsHistory
        self.name = name
        let time = StationTime(clock: cluster.clock, node: name)
        self.time = time
        journal = ScenarioJournal(node: name, transcript: transcript)
        port = ScenarioPort(node: name, cluster: cluster)
        self.configuration = configuration
        hardware = Hardware(start: cluster.clock.now.advanced(by: .seconds(1)))
        nextBeat = beat
        wakeAt = cluster.clock.now
    }

    mutating func startAgent() {
        stopAgent()
        agent = RecordedAgent(
            settings: AgentSettings(configuration), time: time.agentTime, stored: port.stored,
            assessor: Assessor(configuration: AssessorConfiguration(configuration), memory: port.stored.state.assessor),
            journal: journal, history: keepsHistory ? history : nil,
            logger: Logger(label: "scenario") { _ in SwiftLogNoOpLogHandler() })
        send(.started)
        isHung = false
        wakeAt = time.clock.now
        nextBeat = max(nextBeat, time.clock.now)
    }

    mutating func stopAgent() {
        (agent, lateReplies, timers) = (nil, [], [:])
    }

    /// When something of this node is due next.
    func nextInstant() -> MonotonicInstant? {
        var all = restores.map(\.at)
        if agent != nil { all += hardware.probes.values.map(\.due) }
        if agent != nil, !isHung { all += [nextBeat, wakeAt] + lateReplies.map(\.at) + timers.values }
        return all.min()
    }

    mutating func run(at now: MonotonicInstant) {
        if let restore = restores.first(where: { $0.at <= now }) {
            restores.removeAll { $0.at == restore.at }
            var old = restore.hardware
            old.log = hardware.log
            hardware.restoreReadings(of: old)
        }
        guard agent != nil else { return }
        var woken = false
        for name in hardware.probes.keys.sorted() {
            while let due = hardware.probes[name]?.due, due <= now {
                guard let report = hardware.report(name, at: time.now, wall: time.wall) else { continue }
                send(.report(report))
                woken = true
            }
        }
        guard !isHung else { return }
        while let index = lateReplies.firstIndex(where: { $0.at <= now }) {
            let late = lateReplies.remove(at: index)
            send(.reply(late.id, late.reply))
            woken = true
        }
        for (id, due) in timers.sorted(by: <) where due <= now {
            timers[id] = nil
            agent?.timerFired(id)
            work()
        }
        if nextBeat <= now {
            send(.heartbeat)
            nextBeat = now.advanced(by: configuration.cluster.heartbeatInterval)
            woken = true
        }
        guard woken || wakeAt <= now else { return }
        send(.wake)
        if let next = agent?.machine.nextWake(at: time.now) { wakeAt = time.global(next) }
    }

    mutating func send(_ event: AgentEvent) {
        agent?.handle(event)
        work()
    }

    mutating func command(_ verb: OperatorVerb, _ request: OperatorRequest, _ emit: @escaping ProgressSink) {
        _ = agent?.begin(verb, request, owner: "root", emit)
        work()
    }

    /// Answers requests in their order, except that fencing is the slowest.
    private mutating func work() {
        var requests: [(RequestID, Request)] = []
        var fencing: (RequestID, Request)?
        while true {
            for work in agent?.takeWork() ?? [] {
                switch work {
                case .request(let id, let request):
                    if case .perform(let action, _) = request, action.kind.takesLong {
                        fencing = (id, request)
                    } else {
                        requests.append((id, request))
                    }
                case .timer(let id, let delay): timers[id] = delay.map(time.clock.now.advanced)
                case .cancel, .wake: break
                }
            }
            let isFencing = requests.isEmpty
            guard let (id, request) = isFencing ? fencing.take() : requests.removeFirst() else { break }
            let latency = port.latencies[ScenarioPort.kind(of: request)] ?? .zero
            let reply = port.reply(to: request, at: time.now, arriving: time.now.advanced(by: latency))
            if latency > .zero {
                lateReplies.append((time.clock.now.advanced(by: latency), id, reply))
            } else {
                agent?.handle(.reply(id, reply))
                if isFencing { agent?.handle(.wake) }
            }
        }
        // A command is followed only while it waits for the actuator, not until the services have moved.
        if lateReplies.isEmpty { timers = [:] }
    }
}

extension Hardware {
    mutating func restoreReadings(of old: Hardware) {
        sensors = old.sensors
        missing = old.missing
        measured = old.measured
        uses = old.uses
        for (name, probe) in old.probes { probes[name]?.mode = probe.mode }
    }
}
