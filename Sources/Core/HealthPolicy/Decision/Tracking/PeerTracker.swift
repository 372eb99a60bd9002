import HealthModel

/// The statements of the other nodes, and whether they are fresh.
struct PeerTracker: Equatable, Sendable {
    private let timeToLive: Duration
    private var tracks: [String: PeerTrack]

    init(_ record: EngineCheckpoint, timeToLive: Duration) {
        self.timeToLive = timeToLive
        tracks = record.peers.mapValues(PeerTrack.init)
    }

    func save(to record: inout EngineCheckpoint) { record.peers = tracks.mapValues(\.record) }

    mutating func observe(_ input: DecisionInput) {
        let local = input.view?.localNode
        for statement in input.statements where statement.node != local { read(statement) }
    }

    mutating func read(_ statement: NodeStatement) {
        tracks[statement.node, default: PeerTrack(.absent, at: statement.readAt)].read(
            statement.reading, at: statement.readAt)
    }

    func knowledge(of node: String, at now: MonotonicInstant) -> PeerKnowledge {
        tracks[node]?.knowledge(at: now, timeToLive: timeToLive) ?? .absent
    }

    func fresh(_ node: String, at now: MonotonicInstant) -> PeerStatement? { knowledge(of: node, at: now).fresh }

    func isFresh(_ node: String, at now: MonotonicInstant) -> Bool {
        tracks[node]?.isFresh(at: now, timeToLive: timeToLive) == true
    }

    /// Fresh or not. Cheap enough for every step.
    @inline(__always) func anyReports(_ condition: (PeerStatement) -> Bool) -> Bool {
        tracks.values.contains { $0.says(condition) }
    }

    func isAnyLeaving(_ view: ClusterView, at now: MonotonicInstant) -> Bool {
        func isLeaving(_ peer: PeerStatement) -> Bool {
            peer.powerOff != nil || peer.intent != nil || peer.rung == .evacuate
        }
        return anyReports(isLeaving) && view.peers.contains { fresh($0.name, at: now).map(isLeaving) == true }
    }

    /// The nodes that count for a move from `source`. A node in standby is left out, unless there is no other, or its own
    /// agent set the standby and is now silent: that one may have moved unnoticed (I3).
    func targets(from source: String, _ view: ClusterView, at now: MonotonicInstant) -> [String] {
        let others = view.nodes.filter { $0.name != source }
        let able = others.filter {
            !$0.standby
                || $0.agentStandbyID != nil && $0.name != view.localNode && !($0.online && isFresh($0.name, at: now))
        }
        return (able.isEmpty ? others : able).map(\.name)
    }

    /// The statement of each target of this node; nil where it is not fresh. Without a view every known peer counts.
    func statusOfTargets(_ input: DecisionInput) -> [PeerStatement?] {
        let names = input.view.map { targets(from: $0.localNode, $0, at: input.now) } ?? Array(tracks.keys)
        return names.map { fresh($0, at: input.now) }
    }
}
