internal import HealthModel

/// Times as Pacemaker writes them (Pacemaker Explained, "Time Intervals"): a number, and a unit that is seconds unless said.
package enum ClusterTime {
    private static let units: [String: Duration] = [
        "": .seconds(1), "s": .seconds(1), "sec": .seconds(1), "ms": .milliseconds(1), "msec": .milliseconds(1),
        "us": .microseconds(1), "usec": .microseconds(1), "m": .seconds(60), "min": .seconds(60), "h": .seconds(3600),
        "hr": .seconds(3600),
    ]

    /// Rounded up to whole seconds.
    package static func text(_ duration: Duration) -> String { "\((duration.wholeMilliseconds + 999) / 1000)s" }

    /// nil for what is no time, or below zero.
    package static func duration(_ text: String) -> Duration? {
        let digits: Substring = text.prefix { $0.isASCII && $0.isNumber }
        let unit: String = text.dropFirst(digits.count).filter { $0 != " " }.lowercased()
        guard let count = Int32(digits), let length = units[unit] else { return nil }
        return length * Int(count)
    }
}
