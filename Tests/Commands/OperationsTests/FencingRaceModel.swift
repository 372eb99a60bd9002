import Cluster
import HealthModel
import PowerControl

/// A seeded timing model of a pair whose nodes fence each other. `FencingTurn` is the product's; Pacemaker, Corosync and the
/// network are modelled. All times are seconds since the fault.
struct FencingRaceModel {
    enum Node: CaseIterable {
        case chooser, other
    }

    enum Outlets {
        case reachable, behindTheSwitch
    }

    /// Each defeats one rule, by misleading the turn.
    enum Bug {
        /// The turns are too short for the power-off.
        case noGap
        /// Each run of the agent counts from its own start.
        case ownClock
        /// No silence is taken for an outage.
        case noWait
        /// A request that starts after the return goes ahead.
        case secondAttempt
        /// A silent BMC is passed over in every own turn.
        case everyTurn
    }

    struct Outcome {
        var survivors: Set<Node>
        /// When the first node lost its power.
        var time: Double?
    }

    /// For so long the switch passes nothing.
    var restart = 0.0...0.0
    /// Each of the four ports returns up to so much later.
    var portLag = 0.0
    /// The port of one host, drawn by the seed, returns so much later.
    var hostLag = 0.0
    /// The network returns for so long, and is lost for so long again, as while a switch loads its configuration.
    var bounce = (up: 0.0, down: 0.0)
    /// Corosync's packets stay lost.
    var isSplit = false
    /// So does ARP.
    var isHidden = false
    /// One node's request comes up to so much later, behind a running action.
    var requestLag = 0.0
    /// Only Corosync's packets are lost, this often and for 8 to 25 s, before `isSplit` or the end. One node, drawn by the
    /// seed, may be frozen meanwhile, and then makes its request late or not at all.
    var flaps = 0
    /// The active node's peer's BMC alone is silent for so long, around the loss.
    var hiccup = 0.0
    /// The active node has crashed. `restart` then silences only its BMC.
    var isCrash = false
    var powerOffTime = 2.0
    var isMeasured = false
    var active = Node.other
    var withoutDaemon: Set<Node> = []
    var isReplicaBehind = false
    var mayWithdraw = true
    var outlets: Outlets?
    var bug: Bug?

    private struct Generator: RandomNumberGenerator {
        var state: UInt64

        mutating func next() -> UInt64 {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return (state ^ (state >> 32)) &* 0xD6E8_FEB8_6659_FD93
        }

        mutating func draw(_ range: ClosedRange<Double>) -> Double { .random(in: range, using: &self) }
    }

    /// A path through the switch.
    private struct Path {
        let gaps: [Range<Double>]

        func works(from time: Double) -> Double { gaps.reduce(time) { $1.contains($0) ? $1.upperBound : $0 } }
    }

    /// What one node sees.
    private struct World {
        let bmc: Path
        let strip: Path
        let peer: Path
        /// Losses and returns by turns.
        let changes: [Double]

        func membership(at time: Double) -> PeerMembership {
            let past = changes.filter { $0 <= time }
            return PeerMembership(
                isMember: past.count.isMultiple(of: 2), joins: 1 + past.count / 2,
                changedAt: instant(past.last ?? -1000),
                detectionTime: .seconds(detection))
        }
    }

    /// A command that has left its node takes effect even if that node dies.
    private typealias Command = (sent: Double, cut: Double)

    private static let detection = 6.6
    private static let login = 0.1
    /// fence_apc_snmp gives up after six seconds, and is run twice.
    private static let stripTime = 13.0

    private static func instant(_ time: Double) -> MonotonicInstant {
        MonotonicInstant(nanoseconds: Int64((time * 1e9).rounded()))
    }

    func run(seed: UInt64) -> Outcome {
        var random = Generator(state: seed &* 0x9E37_79B9_7F4A_7C15)
        let (end, late) = (random.draw(restart), Node.allCases.randomElement(using: &random))
        let hosts = Node.allCases.map { end + random.draw(0...portLag) + ($0 == late ? hostLag : 0) }
        func path(_ back: Double) -> Path {
            // ARP is repeated once a second.
            let first = end == 0 ? 0 : back + random.draw(0...1)
            let again = max(first, end + bounce.up)
            return Path(gaps: [0..<first, again..<max(again, end + bounce.up + bounce.down)])
        }
        let peer = isHidden || isCrash ? Path(gaps: [0..<Double.infinity]) : path(max(hosts[0], hosts[1]))
        var changes = [Self.detection]
        if !isSplit, !isHidden, !isCrash {
            let merge = peer.gaps[0].upperBound + random.draw(1...4)
            let second = peer.gaps[1]
            if second.isEmpty || merge < second.lowerBound { changes.append(max(merge, Self.detection + 0.1)) }
            if !second.isEmpty, changes.count == 1 || second.upperBound - second.lowerBound > 4 {
                if changes.count == 2 { changes.append(second.lowerBound + Self.detection) }
                changes.append(max(second.upperBound + random.draw(1...4), changes[changes.count - 1] + 0.1))
            }
        }
        var thaw = 0.0
        if flaps > 0 {
            changes = (0..<flaps * 2 - (isSplit ? 0 : 1)).reduce(into: [Self.detection]) { times, index in
                times.append(times[index] + (index.isMultiple(of: 2) ? random.draw(1.5...18) : random.draw(8...25)))
            }
            thaw = Bool.random(using: &random) ? changes[1] - changes[0] : 0
        }
        let commands: [Command?] = zip(Node.allCases, hosts).map { node, host in
            guard !isCrash || node != active else { return nil }
            let skew = random.draw(-0.1...0.1)
            let world = World(
                bmc: hiccup > 0 && node == active
                    ? Path(gaps: [6..<6 + hiccup]) : path(max(host, end + random.draw(0...portLag))),
                strip: outlets == .reachable ? Path(gaps: []) : path(max(host, end + random.draw(0...portLag))),
                peer: peer, changes: changes.map { $0 + skew })
            return command(of: node, in: world, delayed: node == late ? thaw + random.draw(0...requestLag) : 0, &random)
        }
        let effective = [0, 1].map { own in commands[own].flatMap { $0.sent < commands[1 - own]?.cut ?? 1e9 ? $0 : nil }
        }
        return Outcome(
            survivors: Set([0, 1].filter { effective[1 - $0] == nil }.map { Node.allCases[$0] }),
            time: effective.compactMap { $0?.cut }.min())
    }

    /// Pacemaker requests fencing for as long as the peer is lost, and runs the agent twice for each request unless a level
    /// follows.
    private func command(of node: Node, in world: World, delayed: Double, _ random: inout Generator) -> Command? {
        var (now, memory): (Double, TurnMemory?) = (world.changes[0] + delayed, nil)
        for attempt in 0..<100 {
            // A node that thaws may still act on the loss.
            if world.membership(at: now).isMember, attempt > 0 || flaps == 0 || Bool.random(using: &random) {
                guard let loss = world.changes.first(where: { $0 > now }) else { return nil }
                now = loss
            }
            now += random.draw(0...2)
            for _ in 0..<(outlets == nil ? 2 : 1) {
                if agent(of: node, in: world, &now, &memory) == .powerOff {
                    let sent = world.bmc.works(from: now) + Self.login
                    return (sent, sent + powerOffTime)
                }
                now += outlets == nil ? 1 : 0
            }
            guard outlets != nil else { continue }
            let start = world.strip.works(from: now)
            // The second outlet takes the power away.
            if start <= now + Self.stripTime { return (start + 2.5, start + 3) }
            now += Self.stripTime
        }
        return nil
    }

    private func schedule(of node: Node) -> TurnSchedule {
        let assumed = isMeasured ? .seconds(powerOffTime + Self.login) : HeadStartRace.assumedPowerOffTime
        let margin =
            bug == .noGap
            ? .seconds(4) : HeadStartRace.margin(powerOffTime: max(assumed, .seconds(outlets == nil ? 0 : 6)))
        var timing = PowerTiming()
        if bug == .everyTurn {
            timing.powerTimeout = .seconds(3)
        } else if outlets != nil {
            timing.contactTimeout = .seconds(3)
        }
        return TurnSchedule(
            node == .chooser ? .auto : .never, delay: node == .chooser ? margin * 2 : margin, timing: timing)
    }

    private func agent(of node: Node, in world: World, _ clock: inout Double, _ memory: inout TurnMemory?)
        -> FencingTurn.Step
    {
        var now = clock
        defer { clock = now }
        let start = now
        func membership() -> PeerMembership {
            var membership = world.membership(at: now)
            if bug == .ownClock { membership.changedAt = max(membership.changedAt, Self.instant(start)) }
            if bug == .secondAttempt, membership.isMember { membership.changedAt = Self.instant(-1000) }
            if bug == .noWait { membership.detectionTime = .seconds(-1000) }
            return membership
        }
        var hint = FencingHint(
            node == active ? .active : isReplicaBehind ? .behind : .standby, peerAddresses: ["192.0.2.1"])
        hint.mayWithdraw = mayWithdraw && outlets == nil && withoutDaemon.isEmpty
        var turn = FencingTurn(
            schedule(of: node), hint: withoutDaemon.contains(node) ? nil : hint, membership: membership(),
            earlier: [.ownClock, .secondAttempt, .noWait].contains(bug) ? nil : memory, at: Self.instant(now))
        let questions = FencingTurn.Questions(
            presence: { addresses in
                let isSilent = world.peer.works(from: now) > now + 0.4
                now += isSilent ? 0.6 : 0.2
                return addresses.isEmpty ? .unknown : isSilent ? .silent : .answers
            }, isWantedByOthers: { false }, now: { Self.instant(now) })
        while true {
            let (askedAt, timeout) = (now, turn.timeout(at: Self.instant(now)) / .seconds(1))
            // The question is repeated every half second.
            let waited = ((world.bmc.works(from: now) - now) * 2).rounded(.up) / 2
            now += min(waited, timeout) + 0.02
            let step = turn.step(
                askedAt: Self.instant(askedAt), isAnswered: waited < timeout, membership: membership(), questions)
            memory = step == .withdraw ? turn.memory.withdrawn(at: Self.instant(now)) : turn.memory
            guard case .wait(let next) = step else { return step }
            now = max(now, Double(next.nanoseconds) / 1e9 + 0.001)
        }
    }
}
