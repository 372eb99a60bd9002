import Cluster
import HealthModel
import PowerControl

/// A seeded timing model of a pair whose nodes fence each other. `FencingTurn` is the product's. Pacemaker, the network and
/// an agent without `head_start` are modelled. All times are seconds since Corosync's links were cut.
struct FencingRaceModel {
    enum Node: CaseIterable {
        case chooser, other
    }

    /// Until when the BMCs are unreachable; 0 for a split that spares them.
    var outage = 0.0
    /// How much later one node, drawn by the seed, reaches its peer's BMC again.
    var portLag = 0.0
    /// The network returns for so long, and is lost for so long again, as while a switch loads its configuration.
    var bounce = (up: 0.0, down: 0.0)
    var powerOffTime = 2.0
    /// The margins are derived from `powerOffTime` instead of the assumed time.
    var isMeasured = false
    var active = Node.other
    /// Configured with `head_start`; otherwise with Pacemaker's delays.
    var isConverted = true
    var withoutDaemon: Set<Node> = []
    var isReplicaBehind = false
    /// The nodes cannot see each other on any network, whatever the outage.
    var isHidden = false
    var outlets: Outlets?

    enum Outlets {
        case reachable, behindTheSwitch
    }

    private struct Generator: RandomNumberGenerator {
        var state: UInt64

        mutating func next() -> UInt64 {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return (state ^ (state >> 32)) &* 0xD6E8_FEB8_6659_FD93
        }

        mutating func draw(_ range: ClosedRange<Double>) -> Double { .random(in: range, using: &self) }
    }

    private enum Attempt {
        /// When the power goes.
        case cuts(Double)
        case fails(Double)
    }

    private static let detection = 6.6
    private static let login = 0.1
    private static let outletTime = 3.0

    func survivors(seed: UInt64) -> Set<Node> {
        var random = Generator(state: seed)
        let late = Node.allCases.randomElement(using: &random)
        let cuts = Node.allCases.map { node in
            // ARP is repeated once a second.
            cut(
                by: node, reachableAt: outage == 0 ? 0 : outage + random.draw(0...1) + (node == late ? portLag : 0),
                &random)
        }
        guard let first = cuts[0], let second = cuts[1] else {
            return cuts[0] != nil ? [.chooser] : cuts[1] != nil ? [.other] : Set(Node.allCases)
        }
        // A command that has left its node takes effect even if that node dies.
        guard abs(first.cut - second.cut) > (first.cut < second.cut ? second : first).duration else { return [] }
        return [first.cut < second.cut ? .chooser : .other]
    }

    /// Pacemaker makes up to ten requests, and runs the agent twice for each unless a level follows.
    private func cut(by node: Node, reachableAt: Double, _ random: inout Generator) -> (cut: Double, duration: Double)?
    {
        var now = Self.detection + random.draw(0...2)
        for _ in 0..<10 {
            if !isConverted { now += pacemakerDelay(of: node) + random.draw(-0.25...0.75) }
            for _ in 0..<(outlets == nil ? 2 : 1) {
                switch attempt(by: node, from: now, reachableAt: reachableAt) {
                case .cuts(let time): return (time, powerOffTime + Self.login)
                case .fails(let time): now = time + (outlets == nil ? 1 : 0)
                }
            }
            if let outlets {
                // fence_apc_snmp gives up after six seconds, and is run twice.
                let start = outlets == .reachable ? now : max(now, reachableAt)
                guard start > now + 13 else { return (start + Self.outletTime, 0.5) }
                now += 13
            }
            // A monitor of the device may come first. Once the peer is a member again, no further request need follow.
            now += random.draw(0...2.5)
            if now > outage + bounce.up + bounce.down, !isHidden, Bool.random(using: &random) { return nil }
        }
        return nil
    }

    private var slowestPowerOff: Double { max(isMeasured ? powerOffTime + Self.login : 6, outlets == nil ? 0 : 6) }

    private func pacemakerDelay(of node: Node) -> Double {
        let margin = (slowestPowerOff + 3).rounded(.up)
        return (node == .other ? margin : 0) + (node == active ? 0 : 2 * margin)
    }

    private func attempt(by node: Node, from start: Double, reachableAt: Double) -> Attempt {
        let margin = HeadStartRace.margin(powerOffTime: .seconds(slowestPowerOff))
        let delay = !isConverted ? .zero : node == .chooser ? margin * 2 : margin
        let patience = outlets == nil ? 20.0 : 3
        guard isConverted else {
            let begin = start + delay / .seconds(1)
            return reachableAt > begin + patience
                ? .fails(begin + patience) : .cuts(max(begin, reachableAt) + Self.login + powerOffTime)
        }
        var now = start
        func reachable(from time: Double) -> Double {
            let lost = reachableAt + bounce.up
            return (lost..<lost + bounce.down).contains(time) ? lost + bounce.down : max(time, reachableAt)
        }
        func instant(_ time: Double) -> MonotonicInstant {
            MonotonicInstant(nanoseconds: Int64((time * 1e9).rounded()))
        }
        let hint = FencingHint(
            node == active ? .active : isReplicaBehind ? .behind : .standby,
            peerAddresses: ["192.0.2.1"])
        var turn = FencingTurn(
            node == .chooser ? .auto : .never, delay: delay, patience: .seconds(patience),
            hint: withoutDaemon.contains(node) ? nil : hint,
            isPeerSilent: { _ in
                now += 0.6
                return isHidden || now < reachable(from: now)
            }, now: { instant(now) })
        while true {
            let timeout = turn.timeout(at: instant(now)) / .seconds(1)
            // The question is repeated every half second.
            let waited = ((reachable(from: now) - now) * 2).rounded(.up) / 2
            guard waited < timeout else {
                now += timeout + 0.001
                if turn.missed(at: instant(now)) { continue }
                return .fails(now)
            }
            now += waited + 0.005
            let due = Double(turn.answered(at: instant(now)).nanoseconds) / 1e9
            guard now + 0.001 < due else { return .cuts(now + Self.login + powerOffTime) }
            now = min(due, now + 0.5)
        }
    }
}
