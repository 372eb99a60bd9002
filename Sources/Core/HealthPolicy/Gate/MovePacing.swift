import HealthModel

/// The rate limits of planned moves (I3). An urgent fault is exempt from the interval and the daily budget until the budget
/// for urgent faults is used up. After that it is limited like any other.
struct MovePacing {
    /// Of all nodes.
    let moves: [Stamp]
    let now: MonotonicInstant
    let boot: String
    let configuration: DecisionConfiguration
    let nodes: Int

    var allowsUrgentMove: Bool { urgentBudget.verdict == .yes }

    var interval: GateAnswer {
        let ages: [(move: Stamp, age: Duration)] = moves.map { ($0, $0.age(at: now, boot: boot)) }
        guard let (last, age) = ages.min(by: { $0.age < $1.age }) else {
            return GateAnswer(.moveInterval, .yes, "no evacuation is on record")
        }
        let ago: String =
            "\(last.boot == boot ? "" : "before a reboot and at least ")\(age.wholeMilliseconds / 1000) s ago"
        let evidence: String = "the last evacuation was from \(last.node), \(ago)"
        return withUrgentBudget(
            GateAnswer(
                .moveInterval, age >= configuration.moveInterval ? .yes : .no,
                "\(evidence); the interval is \(configuration.moveInterval.wholeMilliseconds / 1000) s",
                ageMilliseconds: age.wholeMilliseconds))
    }

    var budget: GateAnswer {
        guard let perPair = configuration.movesPerDay else {
            return GateAnswer(.budget, .yes, "the configuration sets no daily limit")
        }
        return withUrgentBudget(count(urgent: false, limit: MoveBudget.limit(perPair: perPair, nodes: nodes)))
    }

    var urgentBudget: GateAnswer { count(urgent: true, limit: MoveBudget.urgentLimit(nodes: nodes)) }

    /// The age is that of the move which leaves the count next.
    private func count(urgent: Bool, limit: Int) -> GateAnswer {
        let ages: [Duration] = moves.filter { ($0.urgent == true) == urgent }.map { $0.age(at: now, boot: boot) }
            .filter { $0 < MoveBudget.window }
        return GateAnswer(
            .budget, ages.count < limit ? .yes : .no,
            "\(ages.count) of \(limit) \(urgent ? "urgent " : "")moves in 24 hours are used",
            ageMilliseconds: ages.max()?.wholeMilliseconds)
    }

    /// Says when a limit applies to urgent faults too.
    private func withUrgentBudget(_ answer: GateAnswer) -> GateAnswer {
        guard answer.verdict != .yes, !allowsUrgentMove else { return answer }
        var complete: GateAnswer = answer
        complete.evidence += ", and \(urgentBudget.evidence)"
        return complete
    }
}
