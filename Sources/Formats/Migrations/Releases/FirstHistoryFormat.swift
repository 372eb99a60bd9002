internal import HealthModel

/// Rewrites the events that only `forewarn-history/1` has. It recorded every step of the engine, with the node's health.
package struct FirstHistoryFormat {
    /// An event of the current format.
    package struct Event {
        /// How long before the old event it happened, as the history writes times.
        package let age: Substring
        package let letter: Substring
        package let word: Substring
    }

    /// A step that recurs is written as its index among this many.
    private static let tableSize: Int = 64

    private var steps: [Int: (text: Substring, health: Substring)] = [:]
    private var count: Int = 0

    package init() {}

    /// - Returns: nil if the event is invalid.
    package mutating func rewrite(_ letter: Substring, _ words: [Substring]) -> [Event]? {
        switch letter {
        case "D": step(words)
        case "K": [Event(age: "0", letter: "Q", word: "null")]
        // An assessment without its result, and input that only the engine or a retired rule read.
        case "A", "B", "F", "H", "M", "N", "P", "X": []
        default: nil
        }
    }

    /// The words are the age of the assessment or "-", "s" for a settled step, a nonce, and the step or its number.
    private mutating func step(_ words: [Substring]) -> [Event]? {
        guard words.count == 4, let (text, health) = lookUp(words[3]) else { return nil }
        return (words[0] == "-" ? [] : [Event(age: words[0], letter: "G", word: health)])
            + (words[1] == "s" ? [Event(age: "0", letter: "E", word: text)] : [])
    }

    private mutating func lookUp(_ text: Substring) -> (text: Substring, health: Substring)? {
        if let index: Int = Int(text) { return steps[index] }
        guard case .string(let health)? = (try? JSONValue(Array(text.utf8)))?["health"] else { return nil }
        steps[count % Self.tableSize] = (text, health[...])
        count += 1
        return (text, health[...])
    }
}
