package import HealthModel

/// What an operator accepts for one drain.
package struct DrainOptions: Equatable, Sendable {
    /// The checks that may be skipped. The others protect quorum, another operator's hold, or the plan itself.
    package static let skippable: [GateQuestion] = [
        .fencePathProved, .peerBetter, .targetReady, .migrationSafe, .replicaInSync, .outsideGuestsSafe,
        .storageResponds,
    ]

    /// Resources that can run nowhere else may stop.
    package var allowsStops: Bool
    /// Gate questions by name, as the operator typed them.
    package var skippedChecks: [String]

    package init(allowsStops: Bool = false, skippedChecks: [String] = []) {
        self.allowsStops = allowsStops
        self.skippedChecks = skippedChecks
    }

    /// Why the options are refused; nil if they are valid.
    var defect: String? {
        let names: [String] = Self.skippable.map(\.rawValue)
        guard let name = skippedChecks.first(where: { !names.contains($0) }) else { return nil }
        let problem: String = GateQuestion(rawValue: name) == nil ? "is not a check" : "cannot be skipped"
        return "\(name.debugDescription) \(problem); --skip-check takes \(names.joined(separator: ", "))"
    }

    func targets(_ available: GateKeeper) -> TargetSelection {
        TargetSelection(
            available, acceptingUnhealthy: names(.peerBetter), acceptingUnknownReplicas: names(.replicaInSync))
    }

    private func names(_ question: GateQuestion) -> Bool { skippedChecks.contains(question.rawValue) }

    /// Whether a failed check is passed over. A target that can corrupt data, or lacks more than its BMC, is never accepted (I2).
    /// Nor is a replica that is known to be behind.
    func skips(_ answer: GateAnswer, _ keeper: GateKeeper) -> Bool {
        if [.replicaInSync, .replicationLinkHealthy].contains(answer.question) {
            return answer.verdict == .unknown && names(.replicaInSync) && keeper.replicaInSync().verdict != .no
        }
        guard answer.verdict != .yes, names(answer.question) else { return false }
        return answer.question != .peerBetter || Self.mayBeAccepted(keeper)
    }

    /// Whether skipping `peer-better` would accept the targets.
    static func mayBeAccepted(_ keeper: GateKeeper) -> Bool {
        keeper.targets.allSatisfy {
            ($0.health != .unknown || $0.scoreWithoutBMC != nil) && keeper.danger(of: $0.node) == nil
        }
    }
}
