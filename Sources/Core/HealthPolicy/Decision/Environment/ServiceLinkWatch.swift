import HealthModel

/// Reports this node's service link to its peers. The ports of a restarted switch come up seconds apart, so a link that has
/// just returned is still reported as down: otherwise the workload would move to whichever port came first.
struct ServiceLinkWatch: Equatable, Sendable {
    private var lastDown: MonotonicInstant?

    mutating func observe(_ input: DecisionInput) {
        if input.assessment.hasServiceLink == false { lastDown = input.now }
    }

    /// `PeerStatement.link`.
    func status(_ input: DecisionInput) -> Bool? {
        lastDown.map { $0.age(at: input.now) < LinkGrace.period } == true ? false : input.assessment.hasServiceLink
    }

    /// The peers' status decides how long the loss stays a suspicion, so it has to be read often.
    static func awaitsPeers(_ own: Assessment) -> Bool { own.hasServiceLink == false && own.suspectsFailure }

    /// The targets that would be no better, because lost links are the only cause and their service link is down too.
    static func sharing(_ choice: LadderChoice, _ targets: [GateKeeper.Target]) -> [GateKeeper.Target] {
        guard choice.causes.contains(where: { $0.cutsService == true }),
            choice.causes.allSatisfy({ LinkRules.outages.contains($0.rule) })
        else { return [] }
        return targets.filter { $0.hasServiceLink == false }
    }

    /// nil unless every target shares the outage.
    static func sharedOutage(_ choice: LadderChoice, _ targets: [GateKeeper.Target]) -> GateAnswer? {
        guard !targets.isEmpty, sharing(choice, targets).count == targets.count else { return nil }
        return GateAnswer(
            .notEnvironment, .no, evidence(targets.map(\.node).commaList) + "; check the switch",
            ageMilliseconds: targets.compactMap(\.ageMilliseconds).max())
    }

    static func evidence(_ nodes: String) -> String {
        "the service link of \(nodes) is down as well, or has only just returned"
    }
}
