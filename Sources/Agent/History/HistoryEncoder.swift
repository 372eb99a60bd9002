internal import HealthModel
internal import HealthPolicy

/// Writes events down as text, each against what was said before it in its chapter.
struct HistoryEncoder {
    private var tables = HistoryTables()
    private var last = MonotonicInstant.zero

    /// nil if it cannot be written down.
    mutating func encode(_ entry: HistoryEntry) -> String? {
        let now = entry.at
        let time = delta(to: now)
        switch entry.event {
        case .chapter(let chapter):
            tables = HistoryTables()
            return HistoryText.chapter(chapter).map { "C \(HistoryText.number(now.nanoseconds)) \($0)" }
        case .wall(let offset): return "W \(time) \(HistoryText.real(offset))"
        case .report(let report): return reportWords(report, time, at: now)
        case .assessed(let health): return "G \(time) \(health.rawValue)"
        case .view(let view): return viewWords(view, time, at: now)
        case .unreachable(let message): return Self.place(message, in: &tables.messages).map { "U \(time) \($0)" }
        case .statement(let statement): return statementWords(statement, time, at: now)
        case .cleared(let parts): return HistoryText.json(parts).map { "Q \(time) \($0)" }
        case .decided(let decision): return HistoryText.json(decision).map { "E \(time) \($0)" }
        case .lost(let count): return "L \(time) \(count)"
        }
    }

    private mutating func delta(to instant: MonotonicInstant) -> String {
        defer { last = instant }
        return HistoryText.number(instant.nanoseconds &- last.nanoseconds)
    }

    /// The number of `element` in its table, or the element itself where it is new to it.
    private static func place<Element: Codable & Equatable>(_ element: Element, in table: inout Recent<Element>)
        -> String?
    {
        if let index = table.elements.firstIndex(of: element) { return "\(index)" }
        table.add(element)
        return HistoryText.json(element)
    }

    private mutating func reportWords(_ report: ProbeReport, _ time: String, at now: MonotonicInstant) -> String? {
        guard tables.slots[report.probe] != nil || tables.slots.count < HistoryTables.nameLimit,
            let head = Self.place(ReportHead(report), in: &tables.heads)
        else { return nil }
        let seen = HistoryText.number(now.nanoseconds &- report.observedAt.nanoseconds)
        let step = HistoryText.number(
            Int64(bitPattern: report.sequence &- (tables.sequences[report.probe] ?? 0)))
        tables.sequences[report.probe] = report.sequence
        guard let words = tables.slots[report.probe, default: ReadingSlots()].words(for: report.readings) else {
            return nil
        }
        return (["R", time, seen, step, head] + words).joined(separator: " ")
    }

    private mutating func viewWords(_ view: ClusterView, _ time: String, at now: MonotonicInstant) -> String? {
        let seen = HistoryText.number(now.nanoseconds &- view.observedAt.nanoseconds)
        return Self.place(view.seen(at: .zero), in: &tables.views).map { "V \(time) \(seen) \($0)" }
    }

    private mutating func statementWords(
        _ statement: NodeStatement, _ time: String, at now: MonotonicInstant
    ) -> String? {
        let seen = HistoryText.number(now.nanoseconds &- statement.readAt.nanoseconds)
        guard let index = tables.statements.firstIndex(where: { $0.node == statement.node }) else {
            guard tables.statements.count < HistoryTables.nameLimit else { return nil }
            tables.statements.append(statement)
            return HistoryText.json(statement).map { "T \(time) \($0)" }
        }
        let old = tables.statements[index]
        tables.statements[index] = statement
        if old.reading == statement.reading { return "S \(time) \(seen) \(index)" }
        if case .statement(var word) = old.reading, case .statement(let new) = statement.reading {
            let step = Int64(bitPattern: new.seq &- word.seq)
            word.seq = new.seq
            if word == new { return "S \(time) \(seen) \(index) \(HistoryText.number(step))" }
        }
        return HistoryText.json(statement).map { "T \(time) \($0)" }
    }
}
