internal import FoundationEssentials

/// What was moved, or would have been, for a person.
package enum ReportText {
    /// - Parameter seconds: how far back.
    package static func lines(_ ledger: LedgerDocument, since seconds: Int64) -> [String] {
        let entries = ledger.entries.filter { ledger.wall - $0.wall <= seconds || $0.number == ledger.waiting }
        let evacuations = entries.filter { $0.follows == nil }
        let tried = evacuations.count(where: \.carriedOut)
        let unfinished = evacuations.count { $0.unfinished == true }
        let stopped = evacuations.count { $0.stoppedBy != nil }
        let recorded = evacuations.count - tried - stopped
        let besides =
            (stopped == 0 ? "" : ", stopped by the gate \(stopped) times")
            + (unfinished == 0 ? "" : ", begun and not finished \(unfinished) times")
        var lines = [
            "\(ledger.node), mode \(ledger.mode), last \(words(seconds)): evacuated \(tried - unfinished) times, would have "
                + "evacuated \(recorded) times more\(besides)"
        ]
        let powerOffs = entries.count { $0.rung == "power-off" && !$0.rules.isEmpty }
        if powerOffs > 0 { lines[0] += "; a power-off was called for \(powerOffs) times" }
        let until = ledger.forgottenUntil ?? ledger.entries.first?.wall ?? ledger.wall
        if let forgotten = ledger.forgotten, forgotten > 0, ledger.wall - until <= seconds {
            let time = Date(timeIntervalSince1970: Double(until)).formatted(.iso8601)
            lines.append(
                "Not complete: \(forgotten) entries up to \(time) are no longer kept, and not counted; see forewarn explain --at"
            )
        }
        if recorded > 1 {
            lines.append(
                "Each of these counts as if none had been made before it; dwell, move interval and budget may allow fewer"
            )
        }
        lines += entries.flatMap { entry in
            let evacuated = entry.unfinished == true ? "not empty after the order to evacuate" : "evacuated"
            return Self.lines(entry, done: entry.follows == nil ? evacuated : "power-off asked for")
        }
        let withoutMove = (ledger.withoutMove ?? []).filter { ledger.wall - $0.wall <= seconds }
        if !withoutMove.isEmpty { lines.append("Decisions without a move") }
        lines += withoutMove.flatMap { Self.lines($0, done: $0.rung == "avoid" ? "avoided" : "power-off of the peer") }
        guard !ledger.rules.isEmpty else { return lines }
        lines.append("Rule precision, from verdicts")
        for rule in ledger.rules {
            let percent = Int((rule.precision * 100).rounded())
            lines.append(
                "  \(rule.rule): right in \(rule.right) of \(rule.right + rule.wrong) (\(percent) %)"
                    + (rule.demoted ? ", demoted to advisory" : ""))
        }
        return lines
    }

    private static func lines(_ entry: LedgerDocument.Entry, done: String) -> [String] {
        let time = Date(timeIntervalSince1970: Double(entry.wall)).formatted(.iso8601)
        let undone = entry.stoppedBy == nil ? "only recorded" : "stopped by the gate"
        let what = entry.carriedOut ? "\(done) (\(entry.outcome ?? "no outcome"))" : undone
        let verdict = entry.verdict.map { "\($0) alarm" } ?? "no verdict yet"
        var lines = ["  \(entry.number)  \(time)  \(what), \(verdict): \(entry.causes.joined(separator: ", "))"]
        lines += (entry.evidence ?? []).map { "      evidence \($0)" }
        if let rung = entry.rung { lines.append("      rung     \(rung)") }
        lines += (entry.stoppedBy ?? [:]).map { "      stopped  \($0.key): \($0.value)" }.sorted()
        if let gate = entry.gate, !gate.isEmpty {
            lines.append("      checks   passed \(gate.joined(separator: ", "))")
        }
        return lines
    }

    /// "7d", "24h", "30m": seconds; nil for what is none.
    package static func seconds(_ text: String) -> Int64? {
        let units: [Character: Int64] = ["d": 86_400, "h": 3600, "m": 60, "s": 1]
        guard let unit = text.last.flatMap({ units[$0] }), let count = Int64(text.dropLast()),
            (1...100_000).contains(count)
        else { return nil }
        return count * unit
    }

    private static func words(_ seconds: Int64) -> String {
        if seconds % 86_400 == 0 { return "\(seconds / 86_400) days" }
        return seconds % 60 == 0 ? "\(seconds / 60) minutes" : "\(seconds) seconds"
    }
}
