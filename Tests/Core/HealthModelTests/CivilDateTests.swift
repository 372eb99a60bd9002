import Glibc
import HealthModel
import Testing

@Suite struct CivilDateTests {
    @Test func everyDayUntil2200AgreesWithTheCLibrary() {
        let wrong = (0..<84_000).filter { days in
            var (seconds, parts) = (days * 86_400, tm())
            gmtime_r(&seconds, &parts)
            let date = (Int(parts.tm_year) + 1900, Int(parts.tm_mon) + 1, Int(parts.tm_mday))
            return CivilDate.date(days: days) != date
                || CivilDate.days(year: date.0, month: date.1, day: date.2) != days
        }
        #expect(wrong.isEmpty)
    }

    @Test(arguments: [[2100, 2, 29], [2026, 4, 31], [2026, 13, 1], [2026, 1, 0], [Int.max, 1, 1]])
    func aDayThatDoesNotExistIsRefused(date: [Int]) {
        #expect(CivilDate.days(year: date[0], month: date[1], day: date[2]) == nil)
    }
}
