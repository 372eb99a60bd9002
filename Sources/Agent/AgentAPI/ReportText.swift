internal import FoundationEssentials
internal import HealthModel

/// What was moved, or would have been, for a person.
package enum ReportText {
    /// - Parameter seconds: how far back.
    package static func lines(_ ledger: LedgerDocument, since seconds: Int64, isVerbose: Bool = false) -> [String] {
        let entries = ledger.entries.filter {
            (ledger.wall - $0.wall <= seconds || $0.number == ledger.waiting) && $0.rules != [TestFault.rule]
        }
        let evacuations = entries.filter { $0.follows == nil && $0.wasEmpty != true }
        let tried = evacuations.count(where: \.carriedOut)
        let unfinished = evacuations.count { $0.unfinished == true }
        let stopped = evacuations.count { $0.stoppedBy != nil }
        let recorded = evacuations.count - tried - stopped
        var counts: [String] = [counted(tried - unfinished, "evacuation"), "\(recorded) only recorded"]
        if stopped > 0 { counts.append("\(stopped) blocked") }
        if unfinished > 0 { counts.append("\(unfinished) unfinished") }
        var lines = ["\(ledger.node), mode \(ledger.mode), last \(words(seconds)): \(counts.joined(separator: ", "))"]
        let powerOffs = entries.count { $0.rung == "power-off" && !$0.rules.isEmpty }
        if powerOffs > 0 { lines[0] += "; \(counted(powerOffs, "power-off")) needed" }
        let until = ledger.forgottenUntil ?? ledger.entries.first?.wall ?? ledger.wall
        if let forgotten = ledger.forgotten, forgotten > 0, ledger.wall - until <= seconds {
            let time = Date(timeIntervalSince1970: Double(until)).formatted(.iso8601)
            lines.append(
                "Not complete: \(forgotten) entries up to \(time) are no longer kept, and not counted; see forewarn explain --at"
            )
        }
        if recorded > 1 {
            lines.append(
                "Recorded evacuations ignore the rate limits, so mode act may have made fewer"
            )
        }
        lines += entries.flatMap { entry in
            let evacuated =
                entry.unfinished == true
                ? "evacuation unfinished" : entry.wasEmpty == true ? "already empty" : "evacuated"
            return Self.lines(entry, done: entry.follows == nil ? evacuated : "power-off requested", isVerbose)
        }
        let withoutMove = ledger.withoutMove.filter { ledger.wall - $0.wall <= seconds }
        if !withoutMove.isEmpty { lines.append("Decisions without a move") }
        lines += withoutMove.flatMap {
            Self.lines($0, done: $0.rung == "avoid" ? "marked as a poor target" : "power-off of the peer", isVerbose)
        }
        lines += ledger.timeline?.lines ?? []
        guard !ledger.rules.isEmpty else { return lines }
        lines.append("Rule precision, from verdicts")
        for rule in ledger.rules {
            let percent = Int((rule.precision * 100).rounded())
            lines.append(
                "  \(rule.rule): right in \(rule.right) of \(rule.right + rule.wrong) (\(percent) %)")
        }
        return lines
    }

    private static func lines(_ entry: LedgerDocument.Entry, done: String, _ isVerbose: Bool) -> [String] {
        let time = Date(timeIntervalSince1970: Double(entry.wall)).formatted(.iso8601)
        let undone = entry.stoppedBy == nil ? "only recorded" : "blocked"
        let what = entry.carriedOut ? "\(done) (\(entry.outcome ?? "no outcome"))" : undone
        let verdict = entry.verdict.map { "\($0) alarm" } ?? "no verdict yet"
        var lines = [
            "  \(entry.number)  \(time)  \(what), \(verdict): \(entry.causes.map(Finding.label).joined(separator: ", "))"
        ]
        lines += (entry.evidence ?? []).map { "      evidence \($0)" }
        if isVerbose, let rung = entry.rung { lines.append("      level    \(rung)") }
        lines += (entry.stoppedBy ?? [:]).map { "      blocked  \(isVerbose ? "\($0.key): " : "")\($0.value)" }.sorted()
        if isVerbose, let gate = entry.gate, !gate.isEmpty {
            lines.append("      checks   passed \(gate.joined(separator: ", "))")
        }
        return lines
    }

    /// "7d", "24h", "30m": seconds; nil for what is none.
    package static func seconds(_ text: String) -> Int64? {
        DurationText.parse(text).flatMap { $0 >= .seconds(1) ? $0.components.seconds : nil }
    }

    private static func words(_ seconds: Int64) -> String {
        let units: [(length: Int64, name: String)] = [(86_400, "day"), (3600, "hour"), (60, "minute")]
        let unit: (length: Int64, name: String) = units.first { seconds % $0.length == 0 } ?? (1, "second")
        return counted(Int(seconds / unit.length), unit.name)
    }

    private static func counted(_ count: Int, _ noun: String) -> String { "\(count) \(noun)\(count == 1 ? "" : "s")" }
}
