import HealthModel

extension GateKeeper {
    /// Answers the questions of a rung in their order.
    /// - Parameter special: the answers that hang on more than the cluster, the peers and what is remembered.
    func answers(
        to questions: [GateQuestion], _ special: (GateQuestion) -> GateAnswer? = { _ in nil }
    ) -> [GateAnswer] {
        questions.map { question in
            special(question) ?? answer(question)
                ?? GateAnswer(question, .unknown, "nothing is known that would answer it")
        }
    }

    private func answer(_ question: GateQuestion) -> GateAnswer? {
        switch question {
        case .clusterReachable: clusterReachable()
        case .quorate: quorate()
        case .notInMaintenance: notInMaintenance()
        case .noTransition: noTransition()
        case .peerOnline: peerOnline()
        case .peerAgentFresh: peerAgentFresh()
        case .replicaInSync: replicaInSync()
        case .replicationLinkHealthy: replicationLinkHealthy()
        case .fencePathProved: fencePathProved(to: source)
        case .moveInterval: moveIntervalOver()
        case .budget: budgetLeft()
        case .noHold: noHold()
        case .peerBetter, .notEnvironment, .causeStands, .everythingMoves, .targetVacated, .selfGreen,
            .causeNotAnswered, .targetReady, .migrationSafe:
            nil
        }
    }
}

extension DecisionEngine {
    /// How long a rung may take before it is an alarm.
    func isLate(_ rung: Rung, after age: Duration) -> Bool {
        age > configuration.duration(LadderStep.of(rung).deadline)
    }
}

extension DecisionConfiguration {
    fileprivate func duration(_ limit: LadderStep.Limit) -> Duration {
        switch limit {
        case .write: .seconds(20)
        case .vacateDeadline: vacateDeadline
        case .recoveryDwell: recoveryDwell
        }
    }
}
