import HealthModel
import Testing

@Suite struct DurationWordsTests {
    @Test(arguments: [
        (1510, "1.5 s", "1.6 s"), (90_000, "90 s", "90 s"), (121_000, "2 min", "3 min"), (7_200_001, "2 h", "3 h"),
        (172_800_001, "2 d", "3 d"),
    ])
    func anAgeIsRoundedDownAndAWaitUp(milliseconds: Int, age: String, wait: String) {
        #expect(DurationText.words(.milliseconds(milliseconds)) == age)
        #expect(DurationText.words(.milliseconds(milliseconds), roundingUp: true) == wait)
    }
}
