/// Durations as a person writes them: whole numbers with units, largest first: "500ms", "15s", "1h30m", "1d".
package enum DurationText {
    private static let units: [(suffix: String, duration: Duration)] = [
        ("ms", .milliseconds(1)), ("s", .seconds(1)), ("m", .seconds(60)), ("h", .seconds(3600)),
    ]

    private static let day: Duration = .seconds(86_400)

    /// nil if the text is anything else, or longer than a hundred years.
    package static func parse(_ text: String) -> Duration? {
        var allowed: ArraySlice<(suffix: String, duration: Duration)> =
            (units + [("d", day), ("w", day * 7), ("y", day * 365)])[...]
        var rest: Substring = text[...]
        var total: Duration = .zero
        repeat {
            let digits: Substring = rest.prefix { $0.isASCII && $0.isNumber }
            let suffix: Substring = rest.dropFirst(digits.count).prefix(while: \.isLetter)
            guard digits.count <= 12, let number: Int = Int(digits),
                let index: Int = allowed.firstIndex(where: { $0.suffix == suffix })
            else { return nil }
            total += allowed[index].duration * number
            (allowed, rest) = (allowed[..<index], rest[suffix.endIndex...])
        } while !rest.isEmpty
        return total <= day * 36_500 ? total : nil
    }

    /// In the largest unit that keeps it whole.
    package static func format(_ duration: Duration) -> String {
        for unit in units.reversed() {
            let count = Int64(duration / unit.duration)
            if count > 0, unit.duration * Int(count) == duration { return "\(count)\(unit.suffix)" }
        }
        return "\(Int64(duration / .milliseconds(1)))ms"
    }

    /// An approximate time in a sentence: "1.5 s", "90 s", "12 min", "5 h", "3 d".
    ///
    /// - Parameter roundingUp: for a wait, so that the time named is enough.
    package static func words(_ duration: Duration, roundingUp: Bool = false) -> String {
        func count(_ length: Int64) -> Int64 {
            let (whole, rest): (Int64, Int64) = duration.wholeMilliseconds.quotientAndRemainder(dividingBy: length)
            return whole + (roundingUp && rest > 0 ? 1 : 0)
        }
        return switch duration {
        case ..<Duration.seconds(10): "\(count(100) / 10).\(count(100) % 10) s"
        case ..<Duration.seconds(120): "\(count(1000)) s"
        case ..<Duration.seconds(7200): "\(count(60_000)) min"
        case ..<(day * 2): "\(count(3_600_000)) h"
        default: "\(count(86_400_000)) d"
        }
    }
}
