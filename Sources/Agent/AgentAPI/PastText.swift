internal import HealthModel
internal import TerminalText

/// What stood at a time that is over, for a person.
package enum PastText {
    package static func lines(_ past: PastDocument) -> [String] {
        guard let about = past.about else { return own(past) }
        let heard = about.journal.isEmpty ? ["  nothing"] : about.journal.map { entry($0, past.at) }
        return [
            "The findings of \(about.node) are in its own journal: run forewarn explain --at there. This is what \(past.node) knew.",
            "Journal of \(past.node) about \(about.node) (UTC)",
        ] + heard + own(past)
    }

    private static func own(_ past: PastDocument) -> [String] {
        let head = "\(past.node) at \(ExplainText.time(past.at)) UTC: "
        var journal = ["Journal around that time (UTC)"] + past.journal.map { entry($0, past.at) }
        if past.isAmbiguous == true {
            journal.append("The clock was set back across this time; the closest journal entries are shown")
        }
        if let stopped = past.stoppedAt {
            return [head + "unknown; the daemon was not running, it had stopped at \(ExplainText.time(stopped))"]
                + journal
        }
        let score = past.score.map { ", score \($0)" } ?? ""
        let state = "\(past.health)\(score); mode \(past.mode ?? "unknown")"
        var lines = [head + state]
        if let last = past.lastSignOfLife {
            lines = [
                head
                    + "the daemon may not have been running; last sign of life at \(ExplainText.time(last)), then a start without a stop",
                "Last known state: \(state)",
            ]
        }
        lines += past.alarms.map { "ALARM  \($0)" }
        if let started = past.startedAt { lines.append("The daemon started at \(ExplainText.time(started))") }
        if let hold = past.hold { lines.append("Hold: \(ExplainText.time(hold.wallTime)) \(hold.message)") }
        lines.append("")
        lines.append(past.findings.isEmpty ? "No findings" : "Active findings")
        lines += past.findings.flatMap(finding)
        lines += decision(past)
        if !past.actions.isEmpty {
            lines.append("Actions")
            lines += past.actions.map { entry($0, past.at) }
        }
        lines += evacuation(past)
        if !past.changes.isEmpty {
            lines.append("What would have changed the decision")
            lines += past.changes.map { "  \($0)" }
        }
        if !past.alarmsSaid.isEmpty {
            lines.append("Alarms raised in the preceding hour (some may have cleared)")
            lines += past.alarmsSaid.map { entry($0, past.at) }
        }
        return lines + journal
    }

    private static func finding(_ found: PastDocument.Found) -> [String] {
        let latched = found.latched ? ", latched" : ""
        let confirmed = found.confirmedAt.map { ", confirmed at \(ExplainText.time($0))" } ?? ""
        let points = found.penalty.map { ", \($0) points" } ?? ""
        let consequence = found.consequence == "none" ? "" : ", \(found.consequence)"
        return [
            "  \(found.component): \(found.severity), scope \(found.scope)\(consequence), \(found.confidence)\(latched), "
                + "since \(ExplainText.time(found.firstSeen))\(confirmed)\(points) [\(found.finding)]"
        ] + found.evidence.map { "      evidence \($0)" }
    }

    private static func decision(_ past: PastDocument) -> [String] {
        guard let decision = past.decision else { return ["Nothing had been decided since the daemon started"] }
        let step = decision.detail["step"]?.string ?? "unknown"
        let wanted = decision.detail["wanted"]?.string ?? "unknown"
        let held = decision.detail["held"]?.string ?? "unknown"
        let title = past.lastSignOfLife == nil ? "Decision in force" : "Last recorded decision"
        let only = isDone(decision) || step == "wait" ? "" : ", only recorded"
        var lines = [
            "\(title), made at \(ExplainText.time(decision.wallTime)): \(step)\(only)",
            "  reason   \(decision.message)", "  level    \(held), wanted \(wanted)",
        ]
        if !past.gate.isEmpty {
            lines.append("Safety checks (all must pass; unknown counts as no)")
            lines += ExplainText.gate(past.gate)
        }
        return lines
    }

    private static func evacuation(_ past: PastDocument) -> [String] {
        guard let evacuation = past.evacuation else { return [] }
        let decision = evacuation.decision
        let made = decision.wallTime > past.at ? "Evacuation that followed" : "Last evacuation"
        let title = evacuation.calledOff == true ? "Evacuation that was called off before anything moved" : made
        let causes = decision.detail["causes"]?.strings ?? []
        let why = causes.isEmpty ? decision.message : causes.joined(separator: ", ")
        let head =
            "\(title), decided at \(ExplainText.time(decision.wallTime))\(isDone(decision) ? "" : ", only recorded")"
        return ["\(head): \(why)"] + (evacuation.gate == past.gate ? [] : ExplainText.gate(evacuation.gate))
            + evacuation.actions.map { entry($0, past.at) }
    }

    private static func isDone(_ decision: JournalDocument) -> Bool { decision.detail["carried_out"]?.truth == true }

    private static func entry(_ entry: JournalDocument, _ at: Double) -> String {
        let mark = entry.wallTime > at ? "+" : " "
        return "\(mark) \(ExplainText.time(entry.wallTime))  \(entry.kind.padded(to: 20)) \(entry.message)"
    }
}
