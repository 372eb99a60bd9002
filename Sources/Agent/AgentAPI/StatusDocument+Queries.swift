package import HealthModel

extension StatusDocument {
    /// The alarms with their severity. An older agent reports none, so its alarms count as critical.
    package var typedAlarms: [Alarm] {
        alarmDetails ?? alarms.map { Alarm(Alarm.Code(rawValue: "unclassified"), .critical, $0) }
    }

    /// The IDs of the workload that is active on `node`.
    package func workload(on node: String) -> [String] {
        cluster.resources.filter { $0.workload && $0.nodes.contains(node) }.map(\.id)
    }

    /// Why `node` could not be fenced now; nil if it could.
    package func fencingProblem(of node: String) -> String? {
        guard cluster.reachable else { return "the cluster is unreachable" }
        // A device's last monitor result may be older than a changed password.
        if let test = fencingTests?.first(where: { $0.target == node && !$0.works }) {
            return test.ways.compactMap(\.failure).first ?? "no fence device targets it"
        }
        if let check = check("fence-path-proved", forLeaving: node) {
            return check.verdict == .yes ? nil : check.evidence
        }
        let devices: [FencingDocument] = fencing.filter { $0.target == node }
        if devices.fencingLevels(\.level).contains(where: { $0.allSatisfy(\.proved) }) { return nil }
        return devices.first { !$0.proved }?.evidence ?? "no fence device targets it"
    }

    func check(_ question: String, forLeaving node: String) -> GateDocument? {
        readiness?[node]?.first { $0.question == question }
    }
}
