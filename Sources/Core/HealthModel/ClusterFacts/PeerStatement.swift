/// What an agent tells its peer: the content of the private node attribute `forewarn-agent`, as one line of JSON.
///
/// One attribute for everything, so that one query shows both nodes' statements at the same point of the cluster's
/// total order. Any member of group haclient can forge it: it may only ever ask or warn, never prove.
package struct PeerStatement: Codable, Hashable, Sendable {
    package static let attributeName = "forewarn-agent"
    package static let currentVersion = 1
    /// This version's `release`. Raised only by a version that cannot act together with the one before it.
    package static let compatibilityLevel: String = "0.1.0"
    /// Earlier ones state the same `release`, but are not supported as peers.
    private static let oldestPeer: [Int] = [0, 5]

    /// Version of this format; a statement of another version counts as unknown.
    package var v: Int
    /// Kernel boot id of the node, so that a reboot is told from a pause.
    package var boot: String
    /// Grows with every statement of this agent process; the receiver ages the statement from the moment it saw it change.
    package var seq: UInt64
    package var health: NodeHealth
    package var score: Int?
    package var mode: AgentMode
    package var rung: Rung
    /// The move that this node is about to make or has made; stands from before the health attribute is written until
    /// the node is at rest again.
    package var intent: Intent?
    /// Set by a vacated node that must be switched off: the peer decides.
    package var powerOff: PowerOffRequest?
    /// Its power-off waits for guests outside the cluster, which its own actuator is to have shut down. nil is no.
    package var stopsGuests: Bool?
    /// A person holds this node: nothing is to move off it or onto it by itself. nil is no.
    package var hold: Bool?
    /// The last planned move that this node made, for a day: an intent may come and go between two readings of a peer.
    package var moved: Move?
    /// The last planned move of a node that has left the cluster since, for peers that missed it.
    package var relayed: Move?
    /// Its notification channels work, so it can report for the cluster. nil is no.
    package var notifies: Bool?
    /// What this node sees of what both share, in words ("heat", "mains"); nil for nothing.
    package var environment: [String]?
    /// Its plan for what both share is to run everything on one node. nil is no, and is said while nothing is shared.
    package var consolidates: Bool?
    /// What both share is about to stop this node, so that it is not the one to stay. nil is no; said only with `consolidates`.
    package var ends: Bool?
    /// The causes in `environment` that are critical on this node: the inlet temperature, or a nearly empty UPS. nil for none.
    package var critical: [String]?
    /// The shared causes that this node has good readings for; nil for none.
    package var unaffected: [String]?
    /// Only an extension says that its mains are lost. nil is no; said only with `consolidates`.
    package var mainsUnsure: Bool?
    /// Nodes that this one could not switch off if they died now, by its own newest tests; nil for none that is known.
    package var cannotFence: [String]?
    /// It would switch a peer off although it is not green: what is wrong is explained by the peer, or by the plan. nil is no.
    package var fences: Bool?
    /// It has a finding that can corrupt data. The mark in the nodes section says so only once it is evacuated. nil is no.
    package var corrupts: Bool?
    /// A drive that it uses has stalled, so it can neither hand services over nor take any. nil is no.
    package var stalls: Bool?
    /// It is red for a `TestFault`. For people only; nil is no.
    package var rehearses: Bool?
    /// Why it is as it is, for people only: at most `longestWhy` printable ASCII characters; nil where nothing is wrong.
    /// No decision reads it.
    package var why: String?
    /// The compatibility level: the oldest version that this agent acts together with. Agents that differ in it only observe.
    package var release: String?
    /// The version of the program, as `forewarnd --version` prints it; nil if it equals `release`, or if there is no room.
    package var version: String?
    /// Whether its service links work, and have for long enough that a restarted switch is ready; nil if that is unknown.
    package var link: Bool?
    /// `Assessment.sharedDrives`. Left out beside a request for a power-off, which needs the room.
    package var drives: SharedDrives?
    /// `Assessment.scoreWithoutBMC`.
    package var scoreWithoutBMC: Int?
    /// Whether it runs the NUT server that it reads. Only with `consolidates` and a UPS.
    package var hostsUPS: Bool?
    /// The seconds that are left of its recovery dwell, for people only; nil outside one.
    package var dwell: UInt32?
    /// The node's own IP addresses, as many as fit, which the actuator adds.
    package var addresses: [String]?

    package static let longestWhy = 120

    /// The sender's version, if this one cannot act together with it.
    package var incompatibleVersion: String? {
        guard release == Self.compatibilityLevel else { return release }
        // A request for a power-off leaves no room for the version.
        guard let stated = version ?? (powerOff == nil ? release : nil) else { return nil }
        return stated.split(separator: ".").map { Int($0) ?? .max }.lexicographicallyPrecedes(Self.oldestPeer)
            ? stated : nil
    }

    package struct Intent: Codable, Hashable, Sendable {
        package var nonce: String
        package var value: Int
        /// A workload moves because of it, so it counts as a planned move for both nodes.
        package var moves: Bool
        /// It counts against the budget for urgent faults. nil is no.
        package var urgent: Bool?

        package init(nonce: String, value: Int, moves: Bool, urgent: Bool? = nil) {
            self.urgent = urgent
            self.nonce = nonce
            self.value = value
            self.moves = moves
        }
    }

    package struct Move: Codable, Hashable, Sendable {
        /// That of its intent.
        package var nonce: String
        /// Milliseconds on the sender's clock, the one that `seq` goes by: `seq - at` is its age at least.
        package var at: UInt64
        /// As in its intent.
        package var urgent: Bool?

        package init(nonce: String, at: UInt64, urgent: Bool? = nil) {
            self.urgent = urgent
            self.nonce = nonce
            self.at = at
        }
    }

    package struct PowerOffRequest: Codable, Hashable, Sendable {
        /// The reason that asks the actuator only what became of the order for a cause: it orders nothing then.
        package static let inquiry = "inquiry"

        /// One a cause: the peer never fences twice for the same one.
        package var nonce: String
        package var reason: String
        /// The one peer that is to answer; nil in a pair.
        package var peer: String?

        package init(nonce: String, reason: String, peer: String? = nil) {
            self.peer = peer
            self.nonce = nonce
            self.reason = reason
        }
    }

    package init(
        boot: String, seq: UInt64, health: NodeHealth, score: Int?, mode: AgentMode, rung: Rung, intent: Intent?,
        powerOff: PowerOffRequest?, hold: Bool? = nil, moved: Move? = nil, environment: [String]? = nil,
        consolidates: Bool? = nil
    ) {
        v = PeerStatement.currentVersion
        self.boot = boot
        self.seq = seq
        self.health = health
        self.score = score
        self.mode = mode
        self.rung = rung
        self.intent = intent
        self.powerOff = powerOff
        self.hold = hold
        self.moved = moved
        self.environment = environment
        self.consolidates = consolidates
    }
}

/// The automatic ladder, mildest first.
package enum Rung: String, Codable, Sendable, CaseIterable {
    case observe
    case avoid
    case evacuate
    case standby
    case powerOff = "power-off"
}

extension PeerStatement {
    /// A hold suspends the request.
    package var asksForPowerOff: Bool { powerOff != nil && hold != true }
}
