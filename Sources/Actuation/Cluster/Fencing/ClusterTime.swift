internal import HealthModel

/// Times as Pacemaker reads and writes them (Pacemaker Explained, "Time Intervals").
package enum ClusterTime {
    /// Pacemaker compares only the beginning of a unit, so "1m30s" is one minute.
    private static let units: [(prefix: String, length: Duration)] = [
        ("ms", .milliseconds(1)), ("us", .microseconds(1)), ("s", .seconds(1)), ("m", .seconds(60)),
        ("h", .seconds(3600)),
    ]

    /// Rounded up to whole seconds.
    package static func text(_ duration: Duration) -> String { "\((duration.wholeMilliseconds + 999) / 1000)s" }

    /// As `crm_get_msec`, which reads the timeouts of operations, devices and watchdogs: a number, and a unit that is
    /// seconds unless given. A fraction is dropped.
    ///
    /// - Returns: nil for what is no time, or below zero.
    package static func duration(_ text: String) -> Duration? {
        let number: Substring = text.drop(while: \.isWhitespace).prefix { $0.isASCII && ($0.isNumber || $0 == ".") }
        let unit: String = text[number.endIndex...].drop(while: \.isWhitespace).lowercased()
        guard let count: Int32 = Int32(number.prefix { $0 != "." }),
            let length: Duration = unit.isEmpty
                ? .seconds(1) : units.first(where: { unit.hasPrefix($0.prefix) })?.length
        else { return nil }
        return length * Int(count)
    }

    /// As `crm_parse_interval_spec`, which reads intervals, fencing delays and `stonith-timeout`: as `duration`, or a
    /// time of ISO 8601 such as "PT1H30M".
    package static func interval(_ text: String) -> Duration? {
        guard text.hasPrefix("PT") else { return duration(text) }
        var rest: Substring = text.dropFirst(2)
        var total: Duration = .zero
        repeat {
            let part: Substring = rest.prefix(rest.prefix(while: \.isNumber).count + 1)
            guard part.last.map("HMS".contains) == true, let length: Duration = duration(String(part)) else {
                return nil
            }
            total += length
            rest = rest[part.endIndex...]
        } while !rest.isEmpty
        return total <= .seconds(Int32.max) ? total : nil
    }
}
