package import HealthModel
internal import TerminalText

/// The answer to `GET /v1/events`.
package struct EventsDocument: Codable, Equatable, Sendable {
    package struct LogEntry: Codable, Equatable, Sendable {
        package var recordID: Int
        /// Seconds since 1970 by the BMC's clock; nil if that was not set.
        package var time: Int64?
        package var sensor: String
        package var entity: String?
        package var event: String
        package var direction: EventDirection?

        package init(_ entry: SELEntry, entity: String?) {
            (recordID, time, sensor, self.entity) = (entry.recordID, entry.timestamp, entry.component.name, entity)
            (event, direction) = (entry.event, entry.direction)
        }
    }

    package struct Fencing: Codable, Equatable, Sendable {
        package static let withdrawn: String = "withdrawn"

        package var node: String
        /// "off", "reboot" or "withdrawn".
        package var action: String
        /// Seconds since 1970.
        package var time: Int64
        /// What the node's BMC had logged; nil without a report.
        package var cause: String?

        package var isWithdrawn: Bool { action == Self.withdrawn }

        package init(node: String, action: String, time: Int64) {
            (self.node, self.action, self.time) = (node, action, time)
        }
    }

    package var schema: String = "forewarn.events/1"
    package var node: String
    /// Ended problems in the order of their end, each as it was at its worst, then the open ones.
    package var problems: [ProblemDocument]
    /// The newest entries of the BMC's event log, oldest first; nil until it has been read.
    package var sel: [LogEntry]?
    /// The fencings that this node has seen, oldest first; nil for none.
    package var fencings: [Fencing]?

    package init(node: String, problems: [ProblemDocument], sel: [LogEntry]?) {
        (self.node, self.problems, self.sel) = (node, problems, sel)
    }

    /// Open problems and undated entries stay.
    mutating func keep(since time: Int64) {
        problems.removeAll { $0.endedAt ?? time < time }
        sel?.removeAll { $0.time ?? time < time }
        fencings?.removeAll { $0.time < time }
    }

    var lines: [String] {
        let faults: [String] = problems.filter { $0.severity > .advisory }.flatMap { problem in
            let end: String =
                problem.outcome.map { "\($0.words) \(CivilDate.text(problem.endedAt ?? 0))" }
                ?? (problem.observed ? "still open" : "still open, no longer visible")
            let details: [String?] = [
                problem.part?.words, problem.evidence.first, end + (problem.reason.map { ": \($0)" } ?? ""),
            ]
            return ["\(CivilDate.text(problem.startedAt ?? 0))  \(problem.summary)"]
                + details.compactMap { $0.map { "    \($0)" } }
        }
        let rows: [[String]] = (sel ?? []).map { entry in
            [
                "\(entry.recordID)", entry.time.map(CivilDate.text) ?? "-",
                entry.sensor + (entry.entity.map { " (\($0))" } ?? ""),
                entry.event + (entry.direction == .deassertion ? " (ended)" : ""),
            ]
        }
        let log: [String] =
            rows.isEmpty
            ? [sel == nil ? "Not read." : "No entries."]
            : TextTable(header: ["ID", "BMC TIME", "SENSOR", "EVENT"], rows: rows).lines()
        let fenced: [String] = (fencings ?? []).flatMap {
            ["\(CivilDate.text($0.time))  \($0.node) was \($0.isWithdrawn ? "not fenced" : "fenced (\($0.action))")"]
                + ($0.cause.map { ["    \($0)"] } ?? [])
        }
        let cluster: [String] = fenced.isEmpty ? [] : ["", "Fencings (UTC)"] + fenced
        return
            (["Faults on \(node) (UTC)"] + (faults.isEmpty ? ["None recorded."] : faults) + cluster + [
                "", "BMC event log (SEL)",
            ]
            + log)
            .map(\.withoutControls)
    }
}
