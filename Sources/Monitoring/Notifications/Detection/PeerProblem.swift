internal import AgentAPI
internal import HealthModel

/// Another node that is in maintenance, offline or silent. One notice follows it until it is back.
struct PeerProblem {
    /// Seconds for which a fencing explains that a node is off.
    private static let fencingAge: Int64 = 600

    let notice: Notice
    /// It is offline without a plan, which is worse than silent.
    let isLost: Bool
    /// It has been fenced and its services are recovered, so there is nothing to wait for.
    let isSettled: Bool
    /// Its BMC has logged the fault behind its crash.
    let hasCause: Bool

    init?(_ peer: PeerDocument, _ status: StatusDocument, _ peers: PeerMemory, at time: Int64) {
        guard let node: NodeDocument = status.cluster.nodes.first(where: { $0.name == peer.node }) else { return nil }
        let isSilent: Bool =
            peer.freshness != .fresh && peer.isAwaited != true
            && (peer.lacksAgent != true || peers.hasReported(peer.node))
        guard !node.online || isSilent || node.isDrained else { return nil }
        let isFenced: Bool =
            !node.online && !node.unclean
            && node.lastFencing.map { $0.succeeded && time - $0.completed < Self.fencingAge } == true
        let isDrained: Bool = node.isDrained && node.crash?.state != .restarting
        isLost = !node.online && (node.unclean || !isDrained)
        isSettled = isFenced && status.cluster.transition == .idle && node.crash?.isOpen != true
        hasCause = isLost && node.crash?.state == .fault
        notice =
            isDrained && !node.unclean
            ? Self.maintenance(of: node, status, at: time)
            : Self.absence(of: node, peer, isFenced: isFenced, status, peers, at: time)
    }

    private static func maintenance(of node: NodeDocument, _ status: StatusDocument, at time: Int64) -> Notice {
        let owner: String = StandbyMark.displayName(ofOwner: node.standbyOwner ?? "")
        let end: String = node.standbyUntil.map { ", until \(Notice.timestamp($0))" } ?? ""
        var notice: Notice = Notice(
            .peer, key: node.name, .warning, node: node.name, summary: "the node is in maintenance",
            evidence: ["Drained by \(owner)\(end): \(node.standbyReason ?? "no reason recorded")"],
            action: "\(status.placement) Nothing can fail over to \(node.name) meanwhile.",
            advice: "When the work is done, run forewarn rejoin on \(node.name).", at: time)
        notice.isPlanned = true
        return notice
    }

    private static func absence(
        of node: NodeDocument, _ peer: PeerDocument, isFenced: Bool, _ status: StatusDocument, _ peers: PeerMemory,
        at time: Int64
    ) -> Notice {
        let shed: Alarm? = status.alarmDetails.first {
            $0.code == .peerShed && $0.subject == node.name && !node.unclean
        }
        var evidence: [String] = [node.lastFencing?.cause].compactMap(\.self) + peers.evidence(about: node, in: status)
        if node.standby { evidence.append("It is in standby: \(node.standbyReason ?? "no reason recorded")") }
        if node.unclean { evidence.append("It has not been fenced, so its resources cannot start elsewhere") }
        if node.online, let message: String = peer.message { evidence.append(message) }
        let step: NextStep? = status.step(about: node.name)
        let advice: String =
            if node.online, step?.kind != .repair {
                "Run systemctl status forewarnd forewarn-actuator on \(node.name)."
            } else if node.unclean {
                "Check its power and console."
                    + (status.cluster.quorate
                        ? " If fencing keeps failing: \(ManualFencing.steps(for: node.name))." : "")
            } else {
                shed.map { $0.message + "." } ?? step?.text ?? ""
            }
        let isStopped: Bool = node.standby && node.standbyOwner == StandbyMark.upsOwner
        return Notice(
            .peer, key: node.name, isStopped || shed != nil || step?.kind == .repair ? .warning : .critical,
            node: node.name,
            summary: node.crash?.state == .restarting
                ? "the node crashed, was fenced, and is being restarted"
                : node.online
                    ? "its Forewarn agent is silent"
                    : isFenced ? "the node was fenced and is offline" : "the node is offline",
            evidence: evidence,
            action: "\(status.placement) Nothing can be evacuated to \(node.name) until it is back.",
            advice: advice, at: time)
    }
}
