package import HealthModel

/// What a failing part means for this node's workload, so that the part's own message can say it.
package struct FaultResponse {
    private static let blockedCode: String = "evacuation-blocked"
    private static let moveAdvice: String = "move the workload away"

    private let status: StatusDocument
    /// The alarms that only add a consequence to a critical problem.
    package let alarms: [Alarm]

    package init(_ status: StatusDocument) {
        self.status = status
        let isCritical: Bool = status.openProblems.contains { $0.severity >= .failing }
        alarms = status.typedAlarms.filter {
            isCritical && ["node-unhealthy", Self.blockedCode].contains($0.code.rawValue)
        }
    }

    package var blocked: Alarm? { alarms.first { $0.code.rawValue == Self.blockedCode } }

    /// Those alarms without their list of causes; nil if there is none, or no cluster.
    package var consequence: String? {
        guard !alarms.isEmpty, status.standalone != true else { return nil }
        let causes: [String] = status.assessment.findings.filter {
            $0.confidence == .confirmed && $0.severity >= .failing
        }
        .map { "\($0.title ?? $0.component): \($0.rule)" }
        return alarms.map { $0.message.replacing(" (\(causes.joined(separator: ", ")))", with: "").asSentence }
            .joined(separator: " ")
    }

    /// A rule's advice, without moving the workload unless that is left to the operator.
    package func fitted(_ advice: String) -> String {
        let isAutomatic: Bool = AgentMode(rawValue: status.mode) == .act && blocked == nil
        let staysHere: Bool = !status.cluster.reachable || (!status.workload(on: status.node).isEmpty && !isAutomatic)
        guard status.standalone == true || !staysHere,
            let phrase: Range<String.Index> = advice.firstRange(of: Self.moveAdvice)
                ?? advice.firstRange(of: Self.moveAdvice.capitalizedFirst)
        else { return advice }
        let rest: Substring = [" at once", " and ", "; ", ", "].reduce(advice[phrase.upperBound...]) {
            $0.trimmingPrefix($1)
        }
        return String(advice[..<phrase.lowerBound] + rest).capitalizedFirst
    }
}

extension String {
    fileprivate var capitalizedFirst: String { prefix(1).uppercased() + dropFirst() }
}
