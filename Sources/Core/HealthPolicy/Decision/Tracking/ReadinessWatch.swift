import HealthModel

/// Raises alarms for conditions that are normal for a moment and a problem when they last.
struct ReadinessWatch: Equatable, Sendable {
    /// Longer than a restart of the services and the first pass of every probe.
    private static let gracePeriod: Duration = .seconds(300)

    private var unknownSince: [String: MonotonicInstant] = [:]
    private var unfenceable: ConditionTimer = ConditionTimer()
    /// The time in a drain's mark is not used, because the wall clock may be stepped.
    private var drained: ConditionTimer = ConditionTimer()

    mutating func observe(_ context: DecisionContext) {
        let (local, now) = (context.local, context.now)
        var unknown: [String: MonotonicInstant] = [:]
        for node in context.view.nodes {
            let isUnknown =
                node.name == context.node
                ? context.assessment.health == .unknown
                : node.online && !context.facts.peers.isFresh(node.name, at: now)
                    && !context.facts.peers.lacksAgent(node, in: context.view)
            if isUnknown { unknown[node.name] = unknownSince[node.name] ?? now }
        }
        unknownSince = unknown
        unfenceable.update(
            !Self.canBeFenced(context) && context.view.stonithEnabled && context.view.hasServingPeer, at: now)
        drained.update(local.standby && local.standbyMark != nil && local.agentStandbyID == nil, at: now)
    }

    /// The gate is built only if a device or a peer gives reason for doubt.
    private static func canBeFenced(_ context: DecisionContext) -> Bool {
        let paths = context.view.fencePaths.lazy.filter { $0.target == context.node }
        return !paths.isEmpty && paths.allSatisfy(\.proved) && !context.facts.peers.anyReports { $0.cannotFence != nil }
            || context.keeper.fencePathProved(to: context.node).verdict == .yes
    }

    /// How long this agent has had no fresh statement of an online peer.
    func silence(of node: String, at now: MonotonicInstant) -> Duration { unknownSince[node]?.age(at: now) ?? .zero }

    func fencingAlarms(_ context: DecisionContext) -> [Alarm] {
        guard let age = unfenceable.age(at: context.now), age >= Self.gracePeriod else { return [] }
        let evidence = context.keeper.fencePathProved(to: context.node).evidence
        return [
            Alarm(
                .fencingUnverified, .critical,
                "\(context.node) is evacuated only for an urgent fault, because its fencing is not verified: \(evidence)"
            )
        ]
    }

    func silenceAlarms(_ context: DecisionContext) -> [Alarm] {
        unknownSince.sorted { $0.key < $1.key }.compactMap { node, since in
            let age = since.age(at: context.now)
            guard age >= Self.gracePeriod else { return nil }
            guard node == context.node else {
                return Alarm(
                    .peerSilent, subject: node, context.view.hasSeveralPeers ? .warning : .critical,
                    "The agent on \(node) has sent no heartbeat for \(age.inMinutes), so nothing is moved there and it would not "
                        + "power this node off; on \(node), see systemctl status forewarnd forewarn-actuator")
            }
            let problems = context.assessment.senses.filter { $0.freshness != .fresh && $0.freshness != .nothingToSay }
                .compactMap { $0.message.map { $0.hasSuffix(".") ? String($0.dropLast()) : $0 } }
            let cause = problems.isEmpty ? "forewarn status shows the cause" : problems.joined(separator: "; ")
            guard context.assessment.scoreWithoutBMC == nil else {
                return Alarm(
                    .healthUnknown, .critical,
                    "The health of \(node) has been unknown for \(age.inMinutes), so only an urgent fault moves anything to it: "
                        + "\(cause); if its BMC hangs, run forewarn bmc reset")
            }
            return Alarm(
                .healthUnknown, .critical,
                "The health of \(node) has been unknown for \(age.inMinutes), so nothing is moved to or from it: "
                    + "\(cause); see journalctl -u 'forewarn-probe@*'")
        }
    }

    /// nil unless an operator has drained this node.
    func drainAlarms(_ context: DecisionContext) -> [Alarm]? {
        guard let age = drained.age(at: context.now) else { return nil }
        let names = context.workload.map(\.id).commaList
        guard !names.isEmpty, context.isOverdue(.standby, after: age) else { return [] }
        return [
            Alarm(
                .drainOverdue, .critical,
                "\(context.node) was drained and still runs \(names); crm_mon -rfj shows what hangs or has failed")
        ]
    }
}
