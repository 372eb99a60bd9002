internal import HealthModel

/// Reads the events that only `forewarn-history/1` has. It recorded every step of the engine, with the node's health.
struct FirstFormatEvents {
    private struct Health: Decodable {
        let health: NodeHealth
    }

    private var steps: Recent<(decision: RecordedDecision, health: NodeHealth)> = Recent()

    /// - Returns: nil if the event is invalid.
    mutating func decode(_ letter: Substring, _ words: [Substring], at now: MonotonicInstant) -> [HistoryEntry]? {
        switch letter {
        case "D": step(words, at: now)
        case "K": [HistoryEntry(at: now, event: .cleared(parts: nil))]
        // An assessment without its result, and input that only the engine or a retired rule read.
        case "A", "B", "F", "H", "M", "N", "P", "X": []
        default: nil
        }
    }

    /// The words are the age of the assessment or "-", "s" for a settled step, a nonce, and the step or its number.
    private mutating func step(_ words: [Substring], at now: MonotonicInstant) -> [HistoryEntry]? {
        guard words.count == 4, let (decision, health) = lookUp(words[3]) else { return nil }
        let decided: [HistoryEntry] = words[1] == "s" ? [HistoryEntry(at: now, event: .decided(decision))] : []
        guard words[0] != "-" else { return decided }
        return HistoryText.instant(words[0], before: now).map {
            [HistoryEntry(at: $0, event: .assessed(health))] + decided
        }
    }

    private mutating func lookUp(_ text: Substring) -> (decision: RecordedDecision, health: NodeHealth)? {
        if let index: Int = Int(text) { return steps[index] }
        guard let decision: RecordedDecision = HistoryText.value(RecordedDecision.self, text),
            let health: NodeHealth = HistoryText.value(Health.self, text)?.health
        else { return nil }
        steps.add((decision, health))
        return (decision, health)
    }
}
