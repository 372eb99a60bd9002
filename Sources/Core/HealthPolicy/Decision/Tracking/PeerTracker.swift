import HealthModel

/// The statements of the other nodes, and whether they are fresh.
struct PeerTracker: Equatable, Sendable {
    var timeToLive: Duration
    private var tracks: [String: PeerTrack] = [:]

    init(timeToLive: Duration) { self.timeToLive = timeToLive }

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
            // Among several peers one may stay evacuated for weeks. Only a power-off needs a quick answer then.
            peer.powerOff != nil || peer.intent != nil
                || peer.rung == .evacuate && (!view.hasSeveralPeers || peer.corrupts == true)
        }
        return anyReports(isLeaving) && view.peers.contains { fresh($0.name, at: now).map(isLeaving) == true }
    }

    /// As far as this agent knows, Forewarn is not installed there. A pair needs it on both nodes.
    func lacksAgent(_ node: NodeView, in view: ClusterView) -> Bool {
        view.hasSeveralPeers && node.name != view.localNode && node.transientHealth == .absent
            && tracks[node.name]?.hasReported != true
    }

    /// The statement of each peer; nil where it is not fresh. Nodes in standby count only if there is no other, and without
    /// a view every known peer does.
    func statusOfTargets(_ input: DecisionInput) -> [PeerStatement?] {
        let nodes: [NodeView]? = input.view.map { $0.peers.filter { !$0.standby }.nilIfEmpty ?? $0.peers }
        return (nodes?.map(\.name) ?? Array(tracks.keys)).map { fresh($0, at: input.now) }
    }
}
