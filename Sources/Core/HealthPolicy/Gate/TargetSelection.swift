import HealthModel

/// Chooses the targets of a move in a cluster of more than two nodes, and records why each other node is none.
///
/// A step that would leave no target keeps those that got so far, so that the gate closes on that step's check.
package struct TargetSelection {
    package struct Verdict {
        package let node: String
        package let isTarget: Bool
        package let reason: String
    }

    /// The gate for the chosen targets.
    package private(set) var keeper: GateKeeper

    /// The nodes that are online and reporting, and neither on hold nor stalled.
    init(available keeper: GateKeeper) {
        self.keeper = keeper
        exclude { $0.reasons(against: .online) }
        exclude { $0.reasons(against: .reporting) }
        exclude { $0.heldPeers.reduce(into: [:]) { $0[$1] = "\($1) is on hold" } }
        exclude { keeper in
            keeper.stalled.filter { $0 != keeper.source }.reduce(into: [:]) { $0[$1] = "a drive of \($1) has stalled" }
        }
    }

    /// For a drain, and for reporting what would happen.
    package init(_ available: GateKeeper, acceptingUnhealthy: Bool = false, acceptingUnknownReplicas: Bool = false) {
        keeper = available
        keeper.acceptsUnknownReplicas = acceptingUnknownReplicas
        require(acceptingUnhealthy ? .known : .well(acceptsRecovering: true))
    }

    init(_ choice: LadderChoice, level: HealthLevel, _ available: GateKeeper, own: Assessment) {
        keeper = available
        if choice.isUrgent { keeper.targets = LesserRisk.accepting(keeper.targets) }
        guard keeper.view.hasSeveralPeers else { return }
        exclude {
            ServiceLinkWatch.sharing(choice, $0.targets).reduce(into: [:]) {
                $0[$1.node] = ServiceLinkWatch.evidence($1.node)
            }
        }
        leaveEnvironment(choice)
        let margin: Int = keeper.configuration.scoreMargin
        require(
            choice.isForEnvironment
                ? .well(acceptsRecovering: level <= .urgent)
                : .better(
                    than: own.score?.points ?? 0, margin: margin, acceptsRed: choice.level <= .urgent, level: level))
    }

    var limits: MoveLimits {
        let barred: [String: [String]] = GuestCheck.refusals(keeper).mapValues { $0.keys.sorted() }
        return MoveLimits(
            avoided: avoided,
            barred: barred.merging(ReplicaTargets(keeper).barred.mapValues { $0.keys.sorted() }, uniquingKeysWith: +),
            excluded: keeper.excluded.keys.sorted())
    }

    var standbyRequest: PreviewRequest {
        keeper.view.hasSeveralPeers
            ? .limitedStandby(node: keeper.source, limits: limits) : .standby(node: keeper.source)
    }

    /// One for each other node.
    package var verdicts: [Verdict] {
        let avoided: [String] = avoided
        let refusals: [[String: String]] =
            Array(ReplicaTargets(keeper).stale.values)
            + GuestCheck.refusals(keeper).map { guest, nodes in nodes.mapValues { "\(guest): \($0)" } }
        return keeper.others.map { other in
            if let reason = keeper.excluded[other.node] {
                return Verdict(node: other.node, isTarget: false, reason: reason)
            }
            let rank: String = avoided.contains(other.node) ? "gets what healthier nodes cannot take" : "first choice"
            let reasons: [String] =
                ["\(other.health.rawValue), score \(other.score ?? other.scoreWithoutBMC ?? 0): \(rank)"]
                + refusals.compactMap { $0[other.node].map { "not for \($0)" } }.sorted()
            return Verdict(node: other.node, isTarget: true, reason: reasons.joined(separator: "; "))
        }
    }

    /// A "no" if some workload certainly has no target; nil otherwise, and in a pair.
    package var strandedWorkload: GateAnswer? {
        keeper.view.hasSeveralPeers ? TargetRoom(keeper).shortage.map { GateAnswer(.everythingMoves, .no, $0) } : nil
    }

    /// Green nodes are equal, so that Pacemaker spreads the workload among them.
    private var avoided: [String] {
        guard keeper.targets.count > 1 else { return [] }
        let recovering: [String] = keeper.recovering
        func rank(_ target: GateKeeper.Target) -> Int {
            // Below every yellow node, and above every red one.
            if recovering.contains(target.node) { return 0 }
            if target.scoreWithoutBMC != nil { return -1 }
            return target.health == .green ? .max : (target.score ?? 0) - (target.health == .yellow ? 0 : 100)
        }
        let best: Int? = keeper.targets.map(rank).max()
        return keeper.targets.filter { rank($0) != best }.sorted { (rank($1), $0.node) < (rank($0), $1.node) }.map(
            \.node)
    }

    private mutating func require(_ requirement: TargetSet.Requirement) {
        exclude { $0.reasons(against: requirement) }
        exclude { keeper in keeper.targets.reduce(into: [:]) { $0[$1.node] = keeper.danger(of: $1.node) } }
        exclude { keeper in
            keeper.targets.filter { keeper.view.bansWorkload(of: keeper.source, from: $0.node) }
                .reduce(into: [:]) { $0[$1.node] = "constraints ban the workload from \($1.node)" }
        }
    }

    /// Where heat or lost mains power explains the move, only a node with good readings of its own helps.
    private mutating func leaveEnvironment(_ choice: LadderChoice) {
        let shared: [SharedCause] = keeper.environment.filter { cause in
            choice.causes.contains { cause.explains($0) || SharedCause.of($0) == cause }
        }
        guard !shared.isEmpty,
            choice.isForEnvironment || choice.causes.allSatisfy({ finding in shared.contains { $0.explains(finding) } })
        else {
            return
        }
        let reasons: [String: String] = keeper.targets.reduce(into: [:]) { reasons, target in
            reasons[target.node] = shared.first { !target.unaffected.contains($0.rawValue) }.map {
                target.environment.contains($0)
                    ? "on \(target.node) \($0.words) as well"
                    : "\(target.node) cannot rule out that \($0.words) there as well"
            }
        }
        guard reasons.count < keeper.targets.count || choice.isForEnvironment else { return }
        keeper.areTargetsUnaffected = reasons.count < keeper.targets.count
        exclude { _ in reasons }
    }

    private mutating func exclude(_ step: (GateKeeper) -> [String: String]) {
        guard keeper.view.hasSeveralPeers, keeper.targets.contains(where: { keeper.excluded[$0.node] == nil }) else {
            return
        }
        let reasons: [String: String] = step(keeper)
        guard !reasons.isEmpty else { return }
        for target in keeper.targets { keeper.excluded[target.node] = reasons[target.node] }
        if let rest = keeper.targets.filter({ reasons[$0.node] == nil }).nilIfEmpty { keeper.targets = rest }
    }
}
