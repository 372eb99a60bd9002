import AgentAPI
import AgentCore
import ClusterModel
import HealthAgent
import HealthModel

/// What the sweep lets happen: the rows of docs/guide/failures.md, and three things that operators do.
enum SweepEvent: String, CaseIterable, Sendable {
    case supply, heat, drive, trip, memory, link, crash, switchOff, powerLoss, split, mains, daemon
    case deadBMC, storage, ban
    case drain, hold, restart

    /// The first cell of its row; nil for an operator's action.
    var row: String? {
        switch self {
        case .supply: "A redundant supply, fan, drive or bond member fails"
        case .heat, .drive, .trip: "A part overheats, or a needed drive is failing"
        case .memory: "Uncorrectable memory error"
        case .link: "The service link dies"
        case .crash: "A node crashes or hangs"
        case .switchOff: "A server switches itself off, as after a thermal trip"
        case .powerLoss: "A node and its BMC lose power"
        case .split: "The cluster network splits"
        case .mains: "Mains power fails"
        case .daemon: "Forewarn's daemon dies"
        case .deadBMC: SweepLimit.unfenced.rawValue
        case .storage: "Both nodes fail, or their shared storage does"
        case .ban: "A constraint bans a service from every other node"
        case .drain, .hold, .restart: nil
        }
    }

    /// The node should not run the service.
    var isFailure: Bool { isUrgent || self == .heat || self == .drive }
    var isUrgent: Bool { [.trip, .memory, .link].contains(self) }
    var isClusterWide: Bool { self == .mains || self == .storage }
    /// Nothing is left to repair.
    var isMomentary: Bool { self == .restart }

    static let healthyNode = [
        "nic eth0 +carrier-up", "nic eth0 carries service:10.0.0.5", "disk sda temperature=30",
        "disk sda carries mount:/",
    ]

    /// Lines of a timeline, without the node.
    private var hardware: (fault: [String], repair: [String])? {
        switch self {
        case .supply: (["psu2 says present failed"], ["psu2 says present"])
        case .heat: (["cpu 93"], ["cpu 45"])
        case .trip: (["cpu 101"], ["cpu 45"])
        case .drive: (["disk sda +smart-failed"], ["disk sda -smart-failed"])
        case .memory: (["sel memory uncorrectable"], [])
        case .link: (["nic eth0 -carrier-up +carrier-lost"], ["nic eth0 +carrier-up -carrier-lost"])
        case .mains: (["ups u -working +on-battery"], ["ups u +working -on-battery"])
        default: nil
        }
    }

    func begin(on node: String, in world: inout World) throws {
        for name in isClusterWide ? world.scenario.nodes : [node] {
            for line in hardware?.fault ?? [] { try world.perform("\(name) \(line)") }
        }
        switch self {
        case .crash: world.lose(node, fencedAfter: 30)
        case .switchOff: world.lose(node, fencedAfter: 60)
        case .powerLoss: world.lose(node, fencedAfter: 33)
        case .deadBMC:
            try world.perform("\(node) fencing fails")
            try world.perform("\(node) fence-path lost")
            world.lose(node, fencedAfter: 30)
        case .split:
            // In a pair the node with the service wins, unless the service is on its way.
            let cluster = world.cluster.state
            let peers = cluster.nodes.filter { $0.online && $0.name != node }.map(\.name)
            let losers = cluster.nodes.count > 2 || cluster.services[0].at != node ? [node] : peers
            for name in cluster.nodes.count == 2 && cluster.busyUntil != nil ? [node] + peers : losers {
                world.lose(name, fencedAfter: 30)
            }
        case .daemon: try world.perform("\(node) agent crashes")
        case .restart: try world.perform("\(node) agent starts")
        case .storage: for name in world.scenario.nodes { try world.perform("app fails-on \(name)") }
        case .ban: try world.perform("app banned \(node) location-app")
        case .drain: try world.perform("drain \(node) now")
        case .hold: try world.perform("hold \(node)")
        default: break
        }
    }

    /// What an operator does about it. A node that it has taken down is started again by the caller.
    func repair(on node: String, in world: inout World) throws {
        for name in isClusterWide ? world.scenario.nodes : [node] {
            for line in hardware?.repair ?? [] { try world.perform("\(name) \(line)") }
        }
        switch self {
        case .deadBMC:
            try world.perform("\(node) fencing works")
            try world.perform("\(node) fence-path proved")
        case .storage: for name in world.scenario.nodes { try world.perform("app runs-again-on \(name)") }
        case .ban: world.cluster.with { $0.services[0].bans[node] = nil }
        default: break
        }
    }

    /// The command that completes the repair, once the node's agent runs.
    var closingCommand: String? { [.memory: "clear", .drive: "clear", .drain: "undrain", .hold: "unhold"][self] }
}

/// The combinations that are not survived, by their row in docs/guide/failures.md, which gives the reasons.
enum SweepLimit: String, CaseIterable, Sendable {
    /// It may still be writing.
    case unfenced = "A node dies while its BMC is unpowered or unreachable"
    /// Without a majority, Pacemaker cannot know that no other node runs the service.
    case noQuorum = "Quorum is lost: half of a larger cluster is down, or one node of a pair restarts alone"
    /// The operator has asked for that.
    case held = "A node fails while it, or every healthy peer, is on hold"
    /// Nothing reads the hardware, or nothing vouches for the target.
    case noDaemon = "A node fails while its daemon, or that of every healthy peer, is not running"
    /// A wrong rule must not move the workload back and forth.
    case paced = "A fault that is not urgent comes within 30 minutes of an automatic move, or after two in a day"
    case urgentBudget = "An urgent fault comes after three urgent moves in a day"
    /// `FencingRaceTests` has the rest.
    case switchRestart = "A switch that carries Corosync and the BMCs restarts for 35 s or more"
    case slowPort = "A switch restart is shorter than 35 s, or one host's port returns much later"
    case outletsBehindSwitch = "A switch that also carries the power strips is back within a minute"
    case unevenSplit = "The nodes notice a split seconds apart, it follows a flap, or a BMC is slower than assumed"
    case standbyWins = "The standby wins a split"
    /// The drills in test_slow_storage.py and `HangGateTests` have these.
    case crawl = "A needed drive crawls"
    case hang = "A needed drive or its controller hangs"
    case lossyHang =
        "A drive hangs under an asynchronous database, under PAF, or on both nodes, or a shared drive hangs"
    /// The drills in test_guest_links.py have these.
    case uplink = "The last uplink of a guest's bridge dies"
    case onlyLink = "The link that dies also carries a guest's only way to migrate, or its replication"
}

extension World {
    mutating func perform(_ line: String) throws {
        try perform(Scenario.Line(number: 0, at: nil, words: Scenario.words(of: line[...])))
    }

    fileprivate mutating func lose(_ node: String, fencedAfter seconds: Int) {
        change(node) { $0.stopAgent() }
        let now = clock.now
        cluster.with { $0.crash(node, fencedAfter: .seconds(seconds), at: now) }
    }
}
