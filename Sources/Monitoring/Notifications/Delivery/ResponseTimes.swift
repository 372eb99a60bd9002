internal import Curl

/// The times in the headers of an HTTP response (RFC 9110 sections 6.6.1 and 10.2.3).
struct ResponseTimes {
    private static let longestWait: Int64 = 3600

    /// The receiver's clock, in seconds since 1970; ours if it does not say.
    let date: Int64
    /// Seconds; 0 if it asks for no wait.
    let retryAfter: Int64

    init(_ headers: [String: String], at now: Int64) {
        let date: Int64 = headers["date"].flatMap(HTTPDate.seconds) ?? now
        let wait: Int64? = headers["retry-after"].flatMap { Int64($0) ?? HTTPDate.seconds($0).map { $0 - date } }
        (self.date, retryAfter) = (date, min(max(0, wait ?? 0), Self.longestWait))
    }
}
