import AgentAPI
import AgentCore
import ClusterModel
import HealthAgent
import HealthModel
import HealthPolicy
import Synchronization

/// One cluster at the shipped settings, checked every ten seconds against `SweepTruth`.
struct SweepRun {
    enum Property: String, Sendable {
        case placement, protected, message, resolution, advice
    }

    /// What release 0.3.0 did.
    enum Bug: CaseIterable, Sendable {
        case urgentFaultsAreRateLimited, dwellDelaysUrgentFaults, advisedDrainIsRefused, crashIsNotChecked
        case outageIsNotSent, lostProtectionIsNotSent
    }

    private static let step = Duration.seconds(10)
    /// For confirming a fault, fencing and moving.
    private static let timeToAct = Duration.seconds(100)
    /// A status is as old as the last heartbeat, and a lost node is noticed by then.
    private static let timeToNotice = Duration.seconds(30)
    private static let timeToNotify = Duration.seconds(200)

    private(set) var world: World
    private(set) var truth = SweepTruth()
    /// The first of each property.
    private(set) var violations: [Property: String] = [:]
    private(set) var monitors: [String: SweepMonitor] = [:]
    private var statuses: [StatusDocument] = []
    private var since: [String: MonotonicInstant] = [:]
    private var commandsDue: [SweepTruth.Fault] = []
    private var isPaced = false
    /// The nodes that were online at the last check.
    private var reporters: Set<String> = []
    private let bug: Bug?

    /// - Parameter withUPS: the configuration that failures.md asks for against a loss of mains power.
    init(nodes: Int, withUPS: Bool, bug: Bug? = nil, isTraced: Bool = false) throws {
        let names = ["a", "b", "c"].prefix(nodes)
        let ups = ["config policy.environment_plan = \"consolidate\"", "config ups.devices = [\"u@nut\"]"]
        let parts = SweepEvent.healthyNode + (withUPS ? ["ups u +working battery-charge=100"] : [])
        let lines =
            ["nodes \(names.joined(separator: " "))"] + (withUPS ? ups : [])
            + names.flatMap { name in parts.map { "given \(name) \($0)" } }
        world = try World(Scenario(name: "sweep", text: lines.joined(separator: "\n")), keepsHistory: false)
        self.bug = bug
        world.cluster.with { $0.countsVotes = true }
        for name in names {
            monitors[name] = SweepMonitor(name, at: world.clock.now, wall: world.stations[0].time.wall)
            plant(on: name)
        }
        try world.begin()
        if isTraced { world.transcript.begin() }
    }

    /// Returns this moment as often as it is called.
    func bookmark() -> () -> SweepRun {
        let rewind = world.rewinder()
        return {
            rewind()
            return self
        }
    }

    // MARK: - Events

    mutating func perform(_ event: String) throws { try world.perform(event) }

    /// Whether it can happen, and would change anything.
    func allows(_ fault: SweepTruth.Fault) -> Bool {
        guard
            !truth.faults.contains(where: {
                $0.event == fault.event && ($0.node == fault.node || fault.event.isClusterWide)
            })
        else {
            return false
        }
        let isUp = world.cluster.state[fault.node]?.online == true
        return switch fault.event {
        case .ban, .storage, .mains: true
        case .drain, .hold, .daemon, .restart: world.station(fault.node)?.agent != nil
        case .heat: isUp && !truth.has(fault.node) { $0 == .trip }
        default: isUp
        }
    }

    mutating func begin(_ fault: SweepTruth.Fault) throws {
        world.transcript.say("*", "\(fault.event) on \(fault.node)")
        truth.began(fault)
        try fault.event.begin(on: fault.node, in: &world)
    }

    /// Repairs everything, starts what is down, and gives the closing commands.
    mutating func repair() throws {
        world.transcript.say("*", "repair")
        let faults = truth.faults
        for fault in faults { try fault.event.repair(on: fault.node, in: &world) }
        for name in world.scenario.nodes where world.station(name)?.agent == nil {
            try world.perform("\(name) \(world.cluster.state[name]?.online == true ? "agent starts" : "boots")")
        }
        for fault in faults where fault.event.closingCommand == nil { truth.repaired(fault, at: world.clock.now) }
        commandsDue = faults.filter { $0.event.closingCommand != nil }
        while !commandsDue.isEmpty {
            pass(Self.step * 2)
            try giveClosingCommands()
        }
    }

    private mutating func giveClosingCommands() throws {
        for fault in commandsDue {
            // A node that can corrupt data is powered off as soon as it has a healthy peer.
            guard world.station(fault.node)?.agent != nil else { return try world.perform("\(fault.node) boots") }
            guard world.cluster.state[fault.node]?.online == true else { return }
            try world.perform("\(fault.event.closingCommand ?? "") \(fault.node)")
            truth.repaired(fault, at: world.clock.now)
            commandsDue.removeFirst()
        }
    }

    // MARK: - Time

    mutating func pass(_ duration: Duration) {
        for _ in 0..<Int(duration / Self.step) {
            world.pass(Self.step)
            poll()
            check()
        }
    }

    /// Long enough for every deadline, and for a rate limit to end.
    mutating func settle() {
        pass(Self.timeToAct)
        followAdvice()
        pass(Self.timeToNotify + .seconds(20) - Self.timeToAct)
        while isPaced || since["misplaced"] != nil, violations[.placement] == nil { pass(Self.step) }
    }

    /// After the repair of everything, the service runs and every problem that was sent is resolved.
    mutating func expectAllToEnd() {
        var open: [String] { monitors.values.flatMap(\.open.values).sorted() }
        pass(Self.timeToAct + Self.step)
        for _ in 0..<240 where !open.isEmpty { pass(Self.step) }
        if !open.isEmpty { fail(.resolution, "never resolved: \(open.joined(separator: "; "))") }
    }

    private mutating func poll() {
        statuses = []
        let (cluster, now) = (world.cluster.state, world.clock.now)
        for station in world.stations where cluster[station.name]?.online == true {
            var poll = SweepMonitor.Poll.failure(APIError(.unreachable, "forewarnd does not answer."))
            if let agent = station.agent {
                statuses.append(agent.status())
                poll = .success((statuses[statuses.count - 1], LedgerDocument(agent.machine, wall: station.time.wall)))
                world.change(station.name) {
                    $0.send(.notifierReported(worksUntil: $0.time.now.advanced(by: .seconds(60))))
                }
            }
            monitors[station.name]?.poll(poll, at: now, wall: station.time.wall)
        }
    }

    // MARK: - Properties

    private mutating func check() {
        let (cluster, now) = (world.cluster.state, world.clock.now)
        truth.observe(cluster, at: now)
        let misplacement = truth.misplacement(cluster)
        let limit = misplacement == nil ? nil : truth.limit(cluster, at: now)
        isPaced = limit == .paced
        if lasted("misplaced", misplacement != nil && limit == nil) > Self.timeToAct {
            fail(.placement, misplacement ?? "")
        }

        let isExposed = !truth.survivesCrash(cluster, at: now)
        let wrong = statuses.first { $0.protection?.isProtected == true }
        if lasted("wrongly protected", isExposed && wrong != nil) > Self.timeToNotice {
            fail(.protected, "\(wrong?.node ?? "") says PROTECTED, and a crash would not be recovered")
        }

        let online = monitors.filter { cluster[$0.key]?.online == true }
        let live = online.values
        // What a lost node has sent stays with the operator, and the others need their own time to report the loss.
        if !reporters.isSubset(of: online.keys) { since["exposed"] = nil }
        reporters = Set(online.keys)
        if lasted("exposed", isExposed && !live.isEmpty) > Self.timeToNotify, live.allSatisfy(\.open.isEmpty) {
            fail(.message, "a crash would not be recovered, and no problem is open")
        }
        let isDown = truth.server(cluster) == nil && !statuses.isEmpty
        // An outage that returns within a minute has not been reported as resolved, so its page still stands.
        _ = lasted("outage", isDown || since["outage"] != nil && lasted("up", true) <= .seconds(60))
        if isDown { since["up"] = nil }
        if lasted("down", isDown) > Self.timeToNotify, let start = since["outage"],
            !monitors.values.contains(where: { $0.pagedAt ?? start > start })
        {
            fail(.message, "the service is down, and nobody was paged")
        }
    }

    /// Gives each command that a status names, each on its own copy of the cluster.
    private mutating func followAdvice() {
        let back = bookmark()
        var refusals: [String] = []
        for status in statuses {
            let text = (StatusText.lines(status) + [status.decision.reason]).joined(separator: " ")
            let advised = text.matches(
                of: /forewarn\s+(drain|undrain|clear|unhold)\b(?:\s+([abc])\b)?(\s+--allow-stop)?/
            ).map {
                [
                    String($0.1),
                    $0.2.map(String.init) ?? ($0.1 == "drain" ? truth.server(world.cluster.state) : nil) ?? status.node,
                ] + ($0.3 == nil ? [] : ["--allow-stop"])
            }
            for words in advised.removingDuplicates {
                var trial = back()
                guard let verb = OperatorVerb(rawValue: words[0]) else { continue }
                if let why = trial.refusal(
                    of: verb, words[1], allowsStop: words.count > 2,
                    on: verb == .drain || verb == .undrain ? status.node : words[1])
                {
                    refusals.append("\(status.node) advises forewarn \(words.joined(separator: " ")): \(why)")
                }
            }
        }
        self = back()
        if let first = refusals.first { fail(.advice, first) }
    }

    private mutating func refusal(of verb: OperatorVerb, _ node: String, allowsStop: Bool, on host: String) -> String? {
        var request = OperatorRequest(node: node, reason: "advice")
        request.allowStop = allowsStop ? true : nil
        let answer = Answer()
        let isPlanted = bug == .advisedDrainIsRefused
        world.change(host) { station in
            if isPlanted { station.port.tamper = Self.markingEvacuatedPeers }
            station.command(verb, request) { line in
                // A clear fails while the fault lasts, and is advised for after the repair.
                guard line.event == .done, line.result == .refused || line.result == .unknown else { return }
                answer.text.withLock { $0 = line.message }
            }
        }
        return answer.text.withLock { $0 }
    }

    private final class Answer: Sendable {
        let text = Mutex<String?>(nil)
    }

    private mutating func lasted(_ name: String, _ holds: Bool) -> Duration {
        since[name] = holds ? since[name] ?? world.clock.now : nil
        return since[name]?.age(at: world.clock.now) ?? .zero
    }

    private mutating func fail(_ property: Property, _ text: String) {
        guard violations[property] == nil else { return }
        violations[property] = text
        world.transcript.say("!", text)
    }

    // MARK: - Planted bugs

    private mutating func plant(on name: String) {
        switch bug {
        case .urgentFaultsAreRateLimited:
            var state = AgentState()
            let longAgo = world.clock.now.advanced(by: .seconds(-3600))
            state.decision.moves = (1...9).map {
                DecisionState.Stamp(boot: "boot-\(name)1", at: longAgo, node: "x", nonce: "\($0)", urgent: true)
            }
            world.change(name) { $0.port.saved = state }
        case .dwellDelaysUrgentFaults: world.change(name) { $0.port.tamper = Self.markingEvacuatedPeers }
        case .crashIsNotChecked: world.change(name) { $0.port.tamper = { $0.faults = nil } }
        case .outageIsNotSent: monitors[name]?.dropped = ["service-not-running", "not-protected"]
        case .lostProtectionIsNotSent: monitors[name]?.dropped = ["not-protected", "protection-paused"]
        case .advisedDrainIsRefused, nil: break
        }
    }

    /// Makes a peer in its dwell unacceptable for every purpose.
    @Sendable private static func markingEvacuatedPeers(_ view: inout ClusterView) {
        for (index, node) in view.nodes.enumerated()
        where node.name != view.localNode && node.transientHealth.level?.isEvacuation == true {
            view.nodes[index].permanentHealth = AttributeReading(.marked)
        }
    }
}
