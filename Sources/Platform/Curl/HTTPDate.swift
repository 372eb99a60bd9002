internal import CCurl

/// The three date formats of HTTP (RFC 9110 section 5.6.7).
package enum HTTPDate {
    /// Seconds since 1970; nil for what is no date.
    package static func seconds(_ text: String) -> Int64? {
        let seconds: Int = ccurl_date(text)
        return seconds < 0 ? nil : Int64(seconds)
    }
}
