internal import HealthModel

/// A date in a time series.
enum CalendarDay {
    /// Days since 1970-01-01 of "2013-05-23", whatever follows it after a blank; nil if it is no such date.
    static func parse(_ text: Substring.UTF8View) -> Int? {
        let bytes = Array(text.prefix(11))
        guard bytes.count >= 10, bytes[4] == UInt8(ascii: "-"), bytes[7] == UInt8(ascii: "-"),
            bytes.count == 10 || bytes[10] == UInt8(ascii: " "),
            let year = number(bytes[0..<4]), let month = number(bytes[5..<7]), let day = number(bytes[8..<10]),
            year <= 2200
        else { return nil }
        return CivilDate.days(year: year, month: month, day: day)
    }

    private static func number(_ digits: ArraySlice<UInt8>) -> Int? {
        digits.reduce(0 as Int?) { sum, byte in
            guard let sum, (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) else { return nil }
            return sum * 10 + Int(byte - UInt8(ascii: "0"))
        }
    }
}
