internal import AgentAPI
internal import HealthModel

/// The planned ends of timed drains. A mark has only wall-clock times, so each node notes its own uptime for them.
struct DrainReminders: Codable, Equatable, Sendable {
    /// By the ID of the mark.
    private var ends: [String: Int64] = [:]

    var isEmpty: Bool { ends.isEmpty }

    /// - Returns: the reminders that are due, by node.
    mutating func update(_ view: ClusterView, at now: Clocks) -> [String: String] {
        var (current, due): ([String: Int64], [String: String]) = ([:], [:])
        for node in view.nodes {
            guard node.standby, let mark: StandbyMark = node.standbyMark, mark.owner != StandbyMark.agentOwner,
                let until: Int64 = mark.until
            else { continue }
            let end: Int64 = ends[mark.id] ?? now.uptime &+ until &- max(now.wall, mark.since)
            current[mark.id] = end
            guard now.age(of: until, uptime: end) >= 0 else { continue }
            due[node.name] =
                "\(node.name) is still drained (\(mark.displayName): \(mark.reason)) after its planned end. "
                + "Run forewarn undrain \(node.name) when the work is done."
        }
        ends = current
        return due
    }
}
