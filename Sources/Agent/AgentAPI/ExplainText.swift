internal import FoundationEssentials
internal import HealthModel
internal import TerminalText

/// Why things are as they are, for a person: the last decision, every answer of its gate, and how it came to it.
package enum ExplainText {
    package static func lines(_ explain: ExplainDocument) -> [String] {
        let status = explain.status
        var lines = [DetailText.summary(status)]
        lines += status.alarms.map { "ALARM  \($0)" }
        if let hold = status.hold { lines.append(DetailText.hold(hold)) }
        lines.append("")
        lines.append("Probes")
        lines += status.assessment.senses.map { "  \(DetailText.probe($0))" }
        lines += meaning(status)
        lines += (status.overrides ?? []).flatMap(\.lines).map { "  \($0)" }
        lines += decision(status)
        lines += targets(explain)
        lines += done(explain.journal)
        lines += otherwise(explain)
        lines.append("Journal, newest last (UTC)")
        lines += explain.journal.map { "  \(time($0.wallTime))  \($0.kind.padded(to: 20)) \($0.message)" }
        return lines
    }

    // MARK: - What it means

    private static func meaning(_ status: StatusDocument) -> [String] {
        let findings = status.assessment.findings
        guard !findings.isEmpty else { return ["No findings\(points(status))"] }
        return ["Findings\(points(status))"]
            + findings.flatMap { finding($0) + [$0.part?.words].compactMap { $0.map { "    part: \($0)" } } }
    }

    /// "; score 85 = 100 - 15 (PSU1 Status)": every point named.
    private static func points(_ status: StatusDocument) -> String {
        guard let score = status.score else { return "; no score while the health is unknown" }
        let taken = status.assessment.findings.filter { $0.penalty > 0 }
        guard !taken.isEmpty else { return "; score \(score)" }
        let words = taken.map { " - \($0.penalty) (\($0.component), \($0.rule))" }.joined()
        return "; score \(score) = 100\(words)" + (score == 0 ? ", never below 0" : "")
    }

    private static func finding(_ finding: FindingDocument) -> [String] {
        let consequence =
            switch finding.consequence {
            case .none: ""
            case .imminentStop: ", the node is about to shut down"
            case .corruptsData: ", it can corrupt data"
            }
        let points = finding.penalty == 1 ? "1 point" : "\(finding.penalty) points"
        let head =
            "  \(finding.component) (\(finding.kind.rawValue)): \(finding.severity.rawValue), scope "
            + "\(finding.scope.rawValue)\(consequence), \(finding.confidence.rawValue)\(finding.latched ? ", latched" : ""), "
            + "\(points) [\(finding.id)]"
        let label = finding.rule.hasSuffix(".trend") ? "trend   " : "evidence"
        let ages =
            "for \(AgeText.words(finding.firstSeenMilliseconds)), last seen \(AgeText.words(finding.lastSeenMilliseconds)) ago"
        var notes = finding.reserve.map { ["      reserve  \($0.words)"] } ?? []
        if let trend = finding.trend, !finding.rule.hasSuffix(".trend") { notes.append("      trend    \(trend)") }
        return [head]
            + finding.evidence.enumerated().map { place, words in
                "      \(label) \(words)\(place == 0 ? " (\(ages))" : "")"
            } + notes + ["      advice   \(finding.advice)"]
    }

    // MARK: - What was decided and done

    private static func decision(_ status: StatusDocument) -> [String] {
        let decision = status.decision
        var lines = ["Last decision\(AgeText.ago(decision.ageMilliseconds)): \(decision.step)"]
        lines.append("  reason   \(decision.reason)")
        if !decision.causes.isEmpty {
            lines.append("  causes   \(decision.causes.map(Finding.label).joined(separator: ", "))")
        }
        if let underWay = decision.underWay { lines.append("  running  \(underWay)") }
        if let recheck = decision.recheckMilliseconds { lines.append("  recheck  in \(AgeText.words(recheck))") }
        if !decision.gate.isEmpty {
            lines.append("Safety checks (all must pass; unknown counts as no)")
            lines += gate(decision.gate)
        }
        return lines
    }

    private static func targets(_ explain: ExplainDocument) -> [String] {
        guard let targets = explain.status.targets else { return [] }
        let lines: [String] =
            ["Targets for the workload of \(explain.status.node)"]
            + TextTable(rows: targets.map { ["", $0.eligible ? "yes" : "NO", $0.node, $0.reason] }).lines()
        for entry in explain.journal.reversed() {
            let reasons: [String] = (entry.detail["gate"]?.array ?? []).filter {
                $0["verdict"]?.string == "yes" && ["peer-better", "everything-moves"].contains($0["question"]?.string)
            }.compactMap { $0["evidence"]?.string }
            if reasons.count == 2 {
                return lines + ["Last choice of targets, \(time(entry.wallTime)) UTC"] + reasons.map { "  \($0)" }
            }
        }
        return lines
    }

    /// Actions that a person reads.
    private static let doneLimit = 6

    /// What was done and read back, or not.
    private static func done(_ journal: [JournalDocument]) -> [String] {
        let kinds: Set<String> = ["action", "fence", "power-off.requested", "refused", "drain", "clear"]
        let entries = journal.filter { kinds.contains($0.kind) }.suffix(doneLimit)
        guard !entries.isEmpty else { return [] }
        return ["Actions, newest last (UTC)"]
            + entries.map { entry in
                let status = entry.detail["status"]?.string.map { "\($0): " } ?? ""
                let why = entry.detail["reason"]?.string.map { " (\($0))" } ?? ""
                return "  \(time(entry.wallTime))  \(status)\(entry.message)\(why)"
            }
    }

    // MARK: - What would be otherwise

    private static func otherwise(_ explain: ExplainDocument) -> [String] {
        var lines = ["What would change the decision (simulated, smallest change first)"]
        if explain.changes.isEmpty { lines.append("  none of the simulated changes") }
        lines += explain.changes.map { "  \($0.sentence)" }
        if explain.partsNotTried > 0 {
            lines.append("  (\(explain.partsNotTried) more components were not simulated)")
        }
        return lines
    }

    // MARK: - Words

    package static func gate(_ answers: [GateDocument]) -> [String] {
        TextTable(
            rows: answers.map {
                [
                    "", $0.verdict == .yes ? "yes" : $0.verdict.rawValue.uppercased(), $0.name,
                    $0.evidence + AgeText.ago($0.ageMilliseconds),
                ]
            }
        ).lines()
    }

    /// "2026-01-31 12:00:05.123"
    static func time(_ wall: Double) -> String {
        // A damaged journal may hold any number.
        guard wall.isFinite, (0..<253_402_300_800).contains(wall) else { return "unknown time" }
        let style = Date.ISO8601FormatStyle(dateTimeSeparator: .space, includingFractionalSeconds: true)
        let text = Date(timeIntervalSince1970: wall).formatted(style)
        return text.hasSuffix("Z") ? String(text.dropLast()) : text
    }
}
