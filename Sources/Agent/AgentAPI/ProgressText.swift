package import TerminalText

/// Turns the progress of a command into text in which each fact appears once.
package struct ProgressText {
    private let terminal: Terminal
    private let listsChecks: Bool
    /// A plan that may be a refusal, which the next line would repeat.
    private var heldPlan: ProgressLine?
    private var arrived: Set<[String]> = []
    private var lastProgress: ProgressLine?

    package init(on terminal: Terminal = .plain, listsChecks: Bool = false) {
        self.terminal = terminal
        self.listsChecks = listsChecks
    }

    package mutating func lines(_ line: ProgressLine) -> [String] {
        var lines: [String] =
            heldPlan.map { plan($0, showsMessage: line.event != .done || $0.message != line.message) } ?? []
        heldPlan = nil
        switch line.event {
        case .plan:
            if let gate = line.gate, !gate.isEmpty, gate.allSatisfy({ $0.verdict == .yes }) {
                lines += plan(line, showsMessage: true)
            } else {
                heldPlan = line
            }
        case .outcome: lines += step(line.message, line)
        case .progress:
            lines += arrivals(line)
            if let last = lastProgress, last.message == line.message,
                line.elapsedMilliseconds - last.elapsedMilliseconds < 30_000
            {
                break
            }
            lastProgress = line
            lines += step(line.message, line)
        case .proof: lines += arrivals(line)
        case .done: lines += result(line)
        }
        return lines
    }

    private func plan(_ line: ProgressLine, showsMessage: Bool) -> [String] {
        var lines: [String] = showsMessage ? terminal.paragraph(line.message, label: "Plan: ", style: .bold) : []
        if listsChecks { lines += ExplainText.gate(line.gate ?? []) }
        var table: TextTable = TextTable()
        for move in line.moves ?? [] {
            let isMoving: Bool = !["stays", "stops"].contains(move.method)
            table.row([
                "", move.resource, move.method ?? "moves", isMoving ? "\(move.from) -> \(move.to)" : "on \(move.from)",
            ])
        }
        for resource in line.stops ?? [] {
            table.row(["", resource, "stops", "on \(line.node) (clone or fence device)"])
        }
        return lines + table.lines()
    }

    private mutating func arrivals(_ line: ProgressLine) -> [String] {
        let new: [MoveDocument] = (line.moves ?? []).filter { arrived.insert([$0.resource, $0.role]).inserted }
        return new.flatMap {
            step("\($0.resource): \($0.role == "Promoted" ? "promoted" : "running") on \($0.to)", line)
        }
    }

    private func step(_ text: String, _ line: ProgressLine) -> [String] {
        terminal.paragraph(text, label: "+\(AgeText.words(line.elapsedMilliseconds))".padded(to: 9))
    }

    private func result(_ line: ProgressLine) -> [String] {
        let label: String =
            switch line.result {
            case .ok: ""
            case .refused: "Refused: "
            case .failed: "Failed: "
            case .unknown, nil: "Unknown: "
            }
        return terminal.paragraph(line.message.asSentence, label: label, style: .red)
    }
}
