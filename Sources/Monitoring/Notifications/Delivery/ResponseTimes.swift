internal import HealthModel

/// The times in the headers of an HTTP response (RFC 9110 sections 6.6.1 and 10.2.3).
struct ResponseTimes {
    private static let months: [Substring] = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(separator: " ")
    private static let longestWait: Int64 = 3600

    /// The receiver's clock, in seconds since 1970; ours if it does not say.
    let date: Int64
    /// Seconds; 0 if it asks for no wait.
    let retryAfter: Int64

    init(_ headers: [String: String], at now: Int64) {
        let date: Int64 = headers["date"].flatMap(Self.time) ?? now
        let wait: Int64? = headers["retry-after"].flatMap { Int64($0) ?? Self.time($0).map { $0 - date } }
        (self.date, retryAfter) = (date, min(max(0, wait ?? 0), Self.longestWait))
    }

    /// "Sun, 06 Nov 1994 08:49:37 GMT".
    private static func time(_ text: String) -> Int64? {
        let words: [Substring] = text.split { $0 == " " || $0 == ":" }
        let numbers: [Int] = words.compactMap { UInt16($0).map(Int.init) }
        guard words.count == 8, numbers.count == 5, let month: Int = months.firstIndex(of: words[2]),
            let days: Int = CivilDate.days(year: numbers[1], month: month + 1, day: numbers[0])
        else { return nil }
        return Int64(days * 86_400 + numbers[2...].reduce(0) { $0 * 60 + $1 })
    }
}
