/// Conversion between Gregorian dates and days since 1970-01-01, for the years 1970 to 9999.
package enum CivilDate {
    /// nil if the calendar has no such day.
    package static func days(year: Int, month: Int, day: Int) -> Int? {
        guard (1970...9999).contains(year), (1...12).contains(month), day >= 1,
            day <= start(year, month + 1) - start(year, month)
        else { return nil }
        return start(year, month) + day - 1
    }

    /// Days outside the supported years give the first or last supported day.
    package static func date(days: Int) -> (year: Int, month: Int, day: Int) {
        let days: Int = min(max(days, 0), start(10_000, 1) - 1)
        var year: Int = 1970 + days / 366
        while start(year + 1, 1) <= days { year += 1 }
        let month: Int = (1...12).count { start(year, $0) <= days }
        return (year, month, days - start(year, month) + 1)
    }

    /// "2026-01-31 12:00:05", from seconds since 1970.
    package static func text(_ time: Int64) -> String {
        let seconds: Int = Int(max(0, time))
        let (year, month, day): (Int, Int, Int) = date(days: seconds / 86_400)
        func padded(_ numbers: [Int], _ separator: String) -> String {
            numbers.map { $0 < 10 ? "0\($0)" : "\($0)" }.joined(separator: separator)
        }
        return padded([year, month, day], "-") + " "
            + padded([seconds / 3600 % 24, seconds / 60 % 60, seconds % 60], ":")
    }

    private static let daysBeforeMonth: [Int] = [0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334, 365]

    /// The first day of a month; month 13 is the end of the year.
    private static func start(_ year: Int, _ month: Int) -> Int {
        func leapDays(through year: Int) -> Int { year / 4 - year / 100 + year / 400 }
        return (year - 1970) * 365 + daysBeforeMonth[month - 1] + leapDays(through: month > 2 ? year : year - 1)
            - leapDays(through: 1969)
    }
}
