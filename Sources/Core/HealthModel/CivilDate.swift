// Only functions that do no I/O and read no clock.
internal import func Glibc.gmtime_r
internal import func Glibc.strftime
internal import func Glibc.timegm
internal import struct Glibc.tm

/// Dates in UTC, for the years 1970 to 9999.
package enum CivilDate {
    private static let lastSecond: Int64 = 253_402_300_799

    /// Days since 1970-01-01; nil if the calendar has no such day.
    package static func days(year: Int, month: Int, day: Int) -> Int? {
        guard (1970...9999).contains(year), (1...12).contains(month), (1...31).contains(day) else { return nil }
        var parts: tm = tm()
        (parts.tm_year, parts.tm_mon, parts.tm_mday) = (Int32(year - 1900), Int32(month - 1), Int32(day))
        let seconds: Int = timegm(&parts)
        // timegm(3) turns 30 February into a day of March.
        return parts.tm_mday == day ? seconds / 86_400 : nil
    }

    /// "2026-01-31 12:00:05", from seconds since 1970.
    package static func text(_ time: Int64) -> String { text(time, format: "%F %T") }

    /// - Parameter format: of strftime(3). A time outside the supported years gives the first or last second.
    package static func text(_ time: Int64, format: String) -> String {
        var (seconds, parts): (Int, tm) = (Int(min(max(0, time), lastSecond)), tm())
        gmtime_r(&seconds, &parts)
        return String(unsafeUninitializedCapacity: 64) { buffer in
            buffer.withMemoryRebound(to: CChar.self) { text in
                text.baseAddress.map { strftime($0, text.count, format, &parts) } ?? 0
            }
        }
    }
}
