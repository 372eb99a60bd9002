import AgentCore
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
}

/// The model, behind a lock, for the ports of all nodes.
final class ScenarioCluster: Sendable {
    let clock: ScenarioClock
    private let model: Mutex<ClusterModel>

    init(names: [String], clock: ScenarioClock) {
        self.clock = clock
        model = Mutex(ClusterModel(names: names))
    }

    func with<Answer: Sendable>(_ body: (inout ClusterModel) -> Answer) -> Answer {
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
    private var saved: AgentState?
    private var cib: (revision: Int, content: ClusterView?) = (0, nil)

    init(node: String, cluster: ScenarioCluster) {
        self.node = node
        self.cluster = cluster
    }

    static let kinds = ["read", "preview", "statement", "action", "save"]

    static func kind(of request: Request) -> String {
        switch request {
        case .observe, .revision: "read"
        case .preview: "preview"
        case .state: "statement"
        case .perform: "action"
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
                return Reply(view)
            }
        case .revision:
            let revision = revision() ?? ""
            return ask { _ in .revision(revision) }
        case .preview(let change):
            guard cluster.with({ $0.simulates }) else {
                return .failed(
                    RequestFailure(code: "unreadable-answer", message: "crm_simulate ended without an answer."))
            }
            return ask { .preview($0.preview(change, observedAt: now)) }
        case .state(let statement, _):
            let text = (try? JSONEncoder().encode(statement)).map { String(decoding: $0, as: UTF8.self) } ?? ""
            return ask { model in
                model.nodes[node]?.statement = text
                return Reply(statements: model.nodes.compactMapValues(\.statement))
            }
        case .perform(let action, _): return perform(action, finishedAt: arriving)
        }
    }

    /// Statements are private attributes, and do not change the CIB.
    private mutating func revision() -> String? {
        guard cluster.with({ $0.hasRevisions }) else { return nil }
        var content = cluster.with { $0.view(of: node, observedAt: MonotonicInstant(nanoseconds: 0)) }
        for index in content.nodes.indices { content.nodes[index].statement = nil }
        if content != cib.content { cib = (cib.revision + 1, content) }
        return "0.1.\(cib.revision)"
    }

    private func perform(_ action: Action, finishedAt: MonotonicInstant) -> Reply {
        // The actuator could not read the cluster, so that it did not ask the fencer.
        if case .fencePeer = action.kind, cluster.with({ $0.nodes[node]?.away == true }) {
            return .outcome(
                ActionOutcome(status: .refused, message: "Pacemaker does not answer.", finishedAt: finishedAt))
        }
        return ask { model in
            let status = ActuatorVerb(action).map { model.apply($0, from: node, at: cluster.clock.now) } ?? .refused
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

    private func ask(_ body: (inout ClusterModel) -> Reply) -> Reply {
        cluster.with { model in
            model.nodes[node]?.away == true
                ? .failed(RequestFailure(code: "cluster-down", message: "Pacemaker does not answer.")) : body(&model)
        }
    }
}
