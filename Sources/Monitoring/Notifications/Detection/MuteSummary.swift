internal import AgentAPI
internal import HealthModel

/// Collects the faults that a mute hides, for one message at its end.
struct MuteSummary: Codable, Equatable, Sendable {
    private struct Fault: Codable, Equatable {
        let summary: String
        let severity: Notice.Severity
    }

    private static let limit: Int = 64

    /// By notice id, each at its worst.
    private var hidden: [String: Fault] = [:]

    /// - Parameter active: the problems that were notified before.
    /// - Returns: what no other notice will say about the faults whose mute has just ended.
    mutating func update(_ status: StatusDocument, isMuted: (String) -> Bool, active: [String: Notice], at time: Int64)
        -> Notice?
    {
        let open: [String: Fault] = status.faults.reduce(into: [:]) {
            $0[Notice.id(.finding, key: $1.id)] = Fault(
                summary: $1.summary, severity: $1.severity >= .failing ? .critical : .warning)
        }
        for (id, fault) in open
        where isMuted(id) && (hidden[id].map { $0.severity < fault.severity } ?? (hidden.count < Self.limit)) {
            hidden[id] = fault
        }
        let ended: [String] = hidden.keys.filter { !isMuted($0) }.sorted()
        let faults: [Fault] = ended.compactMap { id in
            guard let worst: Fault = hidden.removeValue(forKey: id), (open[id] == nil) == (active[id] == nil) else {
                return nil
            }
            return open[id].map { Fault(summary: "Still open: \($0.summary)", severity: $0.severity) }
                ?? Fault(summary: "Came and went: \(worst.summary)", severity: worst.severity)
        }
        guard let severity: Notice.Severity = faults.map(\.severity).max() else { return nil }
        var notice: Notice = Notice(
            .channel, key: "mute-ended/\(time)", severity, node: status.node,
            summary: "a mute has ended, with \(faults.count) \(faults.count == 1 ? "fault" : "faults") to report",
            evidence: faults.sorted { $0.severity > $1.severity }.map(\.summary),
            advice: "Run forewarn events on \(status.node).", at: time)
        notice.state = .event
        return notice
    }
}
