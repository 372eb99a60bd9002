package import HealthModel

/// What a failing part means for this node's workload, so that the part's own message can say it.
package struct FaultResponse {
    private let status: StatusDocument
    /// The alarms that only add a consequence to a critical problem.
    package let alarms: [Alarm]

    package init(_ status: StatusDocument) {
        self.status = status
        let isCritical: Bool = status.openProblems.contains { $0.severity >= .failing }
        alarms = status.alarmDetails.filter { isCritical && $0.facts.has(.consequence) }
    }

    /// Those that say why the evacuation or the power-off does not happen.
    package var blocks: [Alarm] { alarms.filter { $0.code != .nodeUnhealthy } }

    /// Those alarms without their list of causes; nil if there is none, or no cluster.
    package var consequence: String? {
        guard !alarms.isEmpty, status.standalone != true else { return nil }
        guard status.rehearsal != status.node || !blocks.isEmpty else { return nil }
        return alarms.map { ($0.brief ?? $0.message).asSentence }.joined(separator: " ")
    }

    /// The workload is here, Forewarn does not move it, and another node may be better.
    package var operatorMoves: Bool {
        guard status.rehearsal != status.node else { return false }
        guard status.peer.isEmpty || status.peer.contains(where: { $0.health != .red }) else { return false }
        let isAutomatic: Bool = status.mode == .act && blocks.isEmpty
        return status.standalone != true
            && (!status.cluster.reachable || (!status.workload(on: status.node).isEmpty && !isAutomatic))
    }
}
