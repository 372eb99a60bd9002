import AgentCore
import ClusterModel
import FoundationEssentials
import HealthAgent
import HealthModel
import Synchronization

/// Two nodes, a and b, one service, and an actuator that obeys: enough of Pacemaker for a whole story in virtual time.
/// The peer's statement changes with every read, as a living peer's does.
final class SimulatedCluster: ActuatorPort {
    struct Model {
        var verbs: [String] = []
        var away: RequestFailure?
        var service = "a"
        var transient: [String: AttributeReading] = ["a": .integer(0), "b": .integer(0)]
        var permanent: [String: AttributeReading] = ["a": .integer(-500), "b": .integer(-500)]
        var preferences: [ClusterModel.Preference] = []
        var standby: [String: StandbyMark] = [:]
        var online: Set<String> = ["a", "b"]
        var unclean: Set<String> = []
        var statements: [String: String] = [:]
        /// What the peer says of itself; nil for the text in `statements` as it is.
        var peer: PeerStatement? = PeerStatement(
            boot: "boot-b", seq: 1, health: .green, score: 100, mode: "act", rung: .observe, intent: nil, powerOff: nil)
        var transition = TransitionState.idle
        /// Whether a standby moves the service at once, or when `finishMove` is called.
        var movesAtOnce = true
        /// A node on which the service does not come up.
        var failsOn: String?
        var outcome: ActionOutcome.Status = .confirmed
        /// A request that is carried out, and whose answer gets lost.
        var lost: String?
        /// What crm_simulate answers instead of a placement.
        var refusesToSimulate: String?
        /// What happens after a simulation has read the CIB, and before it answers.
        var duringASimulation: (@Sendable (inout Model) -> Void)?
        /// What the peer announces, and how sick it says it is, as soon as we announce something.
        var intentWhenWeAnnounce: PeerStatement.Intent?
        var scoreWhenWeAnnounce: Int?
        var healthWhenWeAnnounce = NodeHealth.red
        var stickiness = 1000
        var usesNodeHealth = false
        /// The fencer has an order for a.
        var isBeingFenced = false
        var fenceReasons: [String] = []
        /// Which state of the CIB stands; nil for a cluster that does not say.
        var revision: String?
        var fencePaths: [FencePath]?

        /// The service runs on b, where a's preference from an earlier evacuation holds it.
        mutating func keepPreference() {
            preferences = SimulatedCluster.cluster(self).applying(.move(node: "a", level: .evacuate)).preferences
            service = "b"
        }

        /// The vacated peer, in standby by its own agent, asks to be switched off for the cause of this nonce.
        mutating func peerAsks(_ nonce: String, reason: String = "memory") {
            standby["b"] = StandbyMark(owner: "agent", reason: "memory", since: 1, until: nil, id: nonce)
            peer?.health = .red
            peer?.score = 0
            peer?.rung = .powerOff
            peer?.powerOff = PeerStatement.PowerOffRequest(nonce: nonce, reason: reason)
        }
    }

    let clock: ManualClock
    private let model = Mutex(Model())

    init(_ clock: ManualClock) {
        self.clock = clock
    }

    func change(_ body: (inout Model) -> Void) {
        model.withLock { body(&$0) }
    }

    var verbs: [String] { model.withLock(\.verbs) }

    /// Everything that was asked since the last call.
    func takeVerbs() -> [String] {
        model.withLock { model in
            defer { model.verbs = [] }
            return model.verbs
        }
    }

    /// The words that the fencer was given.
    var fenceReasons: [String] { model.withLock(\.fenceReasons) }
    var service: String { model.withLock(\.service) }
    var marks: [String: StandbyMark] { model.withLock(\.standby) }
    var ownStatement: PeerStatement? {
        model.withLock { $0.statements["a"] }.flatMap {
            try? JSONDecoder().decode(PeerStatement.self, from: Data($0.utf8))
        }
    }

    // MARK: - ActuatorPort

    func observe() async throws(RequestFailure) -> ClusterView {
        try ask("observe") { model in
            var view = self.view(of: model)
            if model.isBeingFenced, let own = view.nodes.firstIndex(where: { $0.name == "a" }) {
                view.nodes[own].isBeingFenced = true
            }
            return view
        }
    }

    func revision() async throws(RequestFailure) -> String {
        let revision = try ask("revision") { $0.revision }
        guard let revision else { throw RequestFailure(code: "unreadable-answer", message: "No revision.") }
        return revision
    }

    func readHealth() async throws(RequestFailure) -> AttributeReading {
        try ask("read health") { $0.transient["a"] ?? .absent }
    }

    func preview(_ request: PreviewRequest) async throws(RequestFailure) -> PlacementPreview {
        let words: String =
            switch request {
            case .move(let node, let level, _): "preview move \(node) \(level)"
            case .publish(let node, let level): "preview publish \(node) \(level)"
            case .standby(let node): "preview standby \(node)"
            case .limitedStandby, .preferences: "preview preferences"
            case .unstandby(let node): "preview unstandby \(node)"
            }
        if let refusal = model.withLock(\.refusesToSimulate) {
            change { $0.duringASimulation?(&$0) }
            throw RequestFailure(code: "simulation", message: refusal)
        }
        return try ask(words) { model in
            defer { model.duringASimulation?(&model) }
            return Self.cluster(model).preview(request, at: self.clock.now)
        }
    }

    func state(_ statement: PeerStatement) async throws(RequestFailure) -> [String: String] {
        let intent = statement.intent.map { " intent \($0.value)" } ?? ""
        let request = statement.powerOff.map { " request \($0.nonce)" } ?? ""
        return try ask("say \(statement.health.rawValue) \(statement.rung.rawValue)\(intent)\(request)") { model in
            model.statements["a"] = Self.text(statement)
            if statement.intent != nil, let intent = model.intentWhenWeAnnounce {
                model.peer?.intent = intent
                model.peer?.score = model.scoreWhenWeAnnounce
                model.peer?.health = model.healthWhenWeAnnounce
            }
            self.peerSpeaks(&model)
            return model.statements
        }
    }

    func perform(_ verb: ActuatorVerb) async throws(RequestFailure) -> ActionOutcome {
        try ask(Self.words(verb)) { model in
            if case .fencePeer(_, _, let reason) = verb { model.fenceReasons.append(reason) }
            if model.outcome == .confirmed { Self.apply(verb, &model) }
            return ActionOutcome(status: model.outcome, message: "simulated", finishedAt: self.clock.now)
        }
    }

    private func ask<Answer: Sendable>(
        _ words: String, _ body: (inout Model) -> Answer
    ) throws(RequestFailure) -> Answer {
        let result = model.withLock { model -> Result<Answer, RequestFailure> in
            model.verbs.append(words)
            if let away = model.away { return .failure(away) }
            let answer = body(&model)
            if model.lost == words { return .failure(RequestFailure(code: "timeout", message: "No answer in time.")) }
            return .success(answer)
        }
        return try result.get()
    }

    // MARK: - What Pacemaker would do

    private static func apply(_ verb: ActuatorVerb, _ model: inout Model) {
        switch verb {
        case .move(let level), .publish(let level):
            var after = cluster(model)
            _ = after.perform(verb, by: "a")
            (model.preferences, model.transient["a"]) = (after.preferences, AttributeReading(level))
        case .updatePreferences: model.preferences = cluster(model).applying(.preferences(node: "a")).preferences
        case .recordPermanentHealth(let value): model.permanent["a"] = .integer(value)
        case .standby(let node, let mark): model.standby[node] = mark
        case .liftStandby(let node, _): model.standby[node] = nil
        case .fencePeer(let node, _, _): model.online.remove(node)
        case .observe, .revision, .readHealth, .preview, .testFencing, .state, .shareEvents, .repair, .upkeep,
            .watchDrives,
            .stopWorkload,
            .resumeWorkload,
            .powerOnPeer, .retryMigration, .banGuests:
            break
        }
        if model.movesAtOnce { place(&model) }
    }

    private static func place(_ model: inout Model) {
        model.service = cluster(model).placement()[0].at ?? model.service
    }

    private static func cluster(_ model: Model) -> ClusterModel {
        var cluster = ClusterModel(nodes: ["a", "b"].map(ClusterModel.Node.init))
        cluster.preferences = model.preferences
        for name in ["a", "b"] {
            cluster[name]?.online = model.online.contains(name)
            cluster[name]?.standby = model.standby[name] != nil
            cluster[name]?.transient = model.transient[name] ?? .absent
            cluster[name]?.permanent = model.permanent[name] ?? .absent
        }
        cluster.services = [ClusterModel.Service("svc", on: model.online.contains(model.service) ? model.service : nil)]
        cluster.services[0].stickiness = model.stickiness
        return cluster
    }

    func finishMove() {
        change { Self.place(&$0) }
    }

    private func view(of model: Model) -> ClusterView {
        var model = model
        peerSpeaks(&model)
        let nodes = ["a", "b"].map { name in
            NodeView(
                name: name, id: name, online: model.online.contains(name), unclean: model.unclean.contains(name),
                standby: model.standby[name] != nil, maintenance: false, pending: false, shutdown: false,
                isDC: name == "b", transientHealth: model.transient[name] ?? .absent,
                permanentHealth: model.permanent[name] ?? .absent,
                standbyMark: model.standby[name], statement: model.statements[name])
        }
        let service = ResourceView(
            id: "svc", agent: "ocf:heartbeat:Dummy", role: model.failsOn == model.service ? "Stopped" : "Started",
            nodes: model.failsOn == model.service ? [] : [model.service], managed: true, blocked: false, failed: false,
            clone: nil, group: nil)
        let paths = ["a", "b"].map {
            FencePath(
                target: $0, device: "fence-\($0)", node: $0 == "a" ? "b" : "a", proved: true, since: 1,
                evidence: "fence-\($0) was monitored")
        }
        var view = ClusterView(
            observedAt: clock.now, localNode: "a", dc: "b", quorate: true, maintenanceMode: false,
            transition: model.transition, stonithEnabled: true, stonithAction: "off", symmetric: true, nodes: nodes,
            resources: [service],
            fencePaths: model.fencePaths ?? paths,
            replicated: [], revision: model.revision)
        view.usesNodeHealth = model.usesNodeHealth ? true : nil
        view.preferences = Self.cluster(model).view(of: "a", at: clock.now).preferences
        return view
    }

    private func peerSpeaks(_ model: inout Model) {
        guard var peer = model.peer else { return }
        peer.seq = UInt64(clock.now.nanoseconds / 1_000_000)
        model.statements["b"] = Self.text(peer)
    }

    static func text(_ statement: PeerStatement) -> String {
        (try? JSONEncoder().encode(statement)).map { String(decoding: $0, as: UTF8.self) } ?? ""
    }

    private static func words(_ verb: ActuatorVerb) -> String {
        switch verb {
        case .observe, .revision, .readHealth, .preview, .testFencing, .state, .shareEvents, .repair, .upkeep,
            .watchDrives,
            .stopWorkload,
            .resumeWorkload,
            .powerOnPeer, .retryMigration, .banGuests:
            "?"
        case .updatePreferences: "update preferences"
        case .move(let level): "move \(level)"
        case .publish(let level): "publish \(level)"
        case .recordPermanentHealth(let value): "permanent \(value)"
        case .standby(let node, _): "standby \(node)"
        case .liftStandby(let node, _): "lift \(node)"
        case .fencePeer(let node, let nonce, _): "fence \(node) \(nonce)"
        }
    }
}
