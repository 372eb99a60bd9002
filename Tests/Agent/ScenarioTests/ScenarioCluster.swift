import AgentCore
import ClusterModel
import FoundationEssentials
import HealthAgent
import HealthModel
import HealthPolicy
import Synchronization

/// The one time of a scenario, from which each node's own clock is counted.
final class ScenarioClock: Sendable {
    private let instant = Mutex(MonotonicInstant(nanoseconds: 1_000_000_000_000_000))

    var now: MonotonicInstant { instant.withLock { $0 } }

    func advance(to new: MonotonicInstant) {
        instant.withLock { $0 = max($0, new) }
    }

    func rewind(to earlier: MonotonicInstant) { instant.withLock { $0 = earlier } }
}

/// The model, behind a lock, for the ports of all nodes.
final class ScenarioCluster: Sendable {
    let clock: ScenarioClock
    private let model: Mutex<TimedCluster>
    private let statements = Mutex<[String: (text: String?, decoded: ReceivedStatement)]>([:])

    init(names: [String], clock: ScenarioClock) {
        self.clock = clock
        model = Mutex(TimedCluster(names: names))
    }

    var state: TimedCluster {
        get { model.withLock { $0 } }
        set { model.withLock { $0 = newValue } }
    }

    /// Decodes each text once; every reading of it would take a sixth of the sweep's time.
    func decoded(_ text: String?, of node: String) -> ReceivedStatement {
        statements.withLock { known in
            if let entry = known[node], entry.text == text { return entry.decoded }
            let decoded = ReceivedStatement(node: node, text: text)
            known[node] = (text, decoded)
            return decoded
        }
    }

    func with<Answer: Sendable>(_ body: (inout TimedCluster) -> Answer) -> Answer {
        model.withLock { model in
            model.advance(to: clock.now)
            let answer = body(&model)
            model.advance(to: clock.now)
            return answer
        }
    }
}

/// One node's actuator and state file. A request takes effect at once; its reply may come late.
struct ScenarioPort {
    let node: String
    let cluster: ScenarioCluster
    /// By `kind(of:)`.
    var latencies: [String: Duration] = [:]
    var isDiskBroken = false
    /// A planted bug.
    var tamper: (@Sendable (inout ClusterView) -> Void)?
    var saved: AgentState?
    /// Of the last preview of a move, and of a standby. The actuator writes what it has previewed.
    private var limits: (move: MoveLimits?, standby: MoveLimits?)
    private var cib: (revision: Int, content: ClusterModel?) = (0, nil)

    init(node: String, cluster: ScenarioCluster) {
        self.node = node
        self.cluster = cluster
    }

    static let kinds = ["read", "preview", "statement", "action", "save"]

    static func kind(of request: Request) -> String {
        switch request {
        case .observe: "read"
        case .preview: "preview"
        // They share a connection.
        case .state, .revision: "statement"
        case .perform, .repair, .upkeep: "action"
        case .save: "save"
        }
    }

    var stored: StoredState {
        isDiskBroken
            ? .unreadable(error: "no space left", damage: nil) : saved.map(StoredState.loaded) ?? StoredState.none
    }

    mutating func reply(to request: Request, at now: MonotonicInstant, arriving: MonotonicInstant) -> Reply {
        switch request {
        case .save(let state):
            guard !isDiskBroken else { return .failed(RequestFailure(code: "state", message: "no space left")) }
            saved = state
            return .saved
        case .observe:
            let revision = revision()
            return ask { model in
                var view = model.view(of: node, observedAt: now)
                view.revision = revision
                tamper?(&view)
                return .view(view, view.nodes.map { cluster.decoded($0.statement, of: $0.name) })
            }
        case .revision:
            let revision = revision()
            return ask { _ in .revision(revision) }
        case .preview(let change):
            guard cluster.with({ $0.simulates }) else {
                return .failed(
                    RequestFailure(code: "unreadable-answer", message: "crm_simulate ended without an answer."))
            }
            if change.isStandby {
                limits.standby = change.limits
            } else if change.source != nil {
                limits.move = change.limits
            }
            return ask { .preview($0.model.preview(change, at: now)) }
        case .state(let statement, _):
            let text = (try? JSONEncoder().encode(statement)).map { String(decoding: $0, as: UTF8.self) } ?? ""
            return ask { model in
                // Pacemaker does not schedule for a private attribute.
                model.model[node]?.statement = text
                return .statements(
                    model.nodes.filter { $0.statement != nil }.map { cluster.decoded($0.statement, of: $0.name) })
            }
        case .repair, .upkeep:
            return .failed(RequestFailure(code: "bad-request", message: "This cluster has no repairs."))
        case .perform(let action, _): return perform(action, finishedAt: arriving)
        }
    }

    /// Statements are private attributes, and do not change the CIB.
    private mutating func revision() -> String {
        var content = cluster.with(\.model)
        for index in content.nodes.indices { content.nodes[index].statement = nil }
        content.transition = cluster.with(\.dcState)
        if content != cib.content { cib = (cib.revision + 1, content) }
        return "0.1.\(cib.revision)"
    }

    private func perform(_ action: Action, finishedAt: MonotonicInstant) -> Reply {
        // The actuator could not read the cluster, so that it did not ask the fencer.
        if case .fencePeer = action.kind, cluster.with({ $0.machines[node]?.away == true }) {
            return .outcome(
                ActionOutcome(status: .refused, message: "Pacemaker does not answer.", finishedAt: finishedAt))
        }
        let limits = action.kind.isMove ? self.limits.move : self.limits.standby
        return ask { model in
            let status =
                ActuatorVerb(action).map { model.apply($0, from: node, limits: limits, at: cluster.clock.now) }
                ?? .refused
            let message =
                switch status {
                case .confirmed, .already: "done and read back"
                case .unconfirmed: "asked for, and not there when it was read back"
                case .refused: "refused"
                case .failed: "the fence agent failed"
                }
            return .outcome(ActionOutcome(status: status, message: message, finishedAt: finishedAt))
        }
    }

    private func ask(_ body: (inout TimedCluster) -> Reply) -> Reply {
        cluster.with { model in
            model.machines[node]?.away == true
                ? .failed(RequestFailure(code: "cluster-down", message: "Pacemaker does not answer.")) : body(&model)
        }
    }
}
