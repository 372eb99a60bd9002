import HealthModel
import Testing

@Suite struct CivilDateTests {
    @Test func everyDayUntil2200IsReadAsItIsWritten() {
        let wrong = (0..<84_000).filter { days in
            let date: [Int] = CivilDate.text(Int64(days) * 86_400, format: "%F").split(separator: "-").compactMap {
                Int($0)
            }
            return CivilDate.days(year: date[0], month: date[1], day: date[2]) != days
        }
        #expect(wrong.isEmpty)
    }

    @Test(arguments: [
        (Int64.min, "1970-01-01 00:00:00"), (951_782_399, "2000-02-28 23:59:59"), (951_782_400, "2000-02-29 00:00:00"),
        (4_107_542_399, "2100-02-28 23:59:59"), (Int64.max, "9999-12-31 23:59:59"),
    ])
    func text(seconds: Int64, text: String) {
        #expect(CivilDate.text(seconds) == text)
    }

    @Test(arguments: [[2100, 2, 29], [2026, 4, 31], [2026, 13, 1], [2026, 1, 0], [Int.max, 1, 1]])
    func aDayThatDoesNotExistIsRefused(date: [Int]) {
        #expect(CivilDate.days(year: date[0], month: date[1], day: date[2]) == nil)
    }
}
