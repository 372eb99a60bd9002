import Testing

@testable import Measuring

@Suite struct NumberTextTests {
    @Test func numbersArePrintedWithoutALocale() {
        #expect(NumberText.fixed(1234.567, 2) == "1234.57")
        #expect(NumberText.fixed(0.05, 2) == "0.05")
        #expect(NumberText.fixed(-0.001, 2) == "0.00")
        #expect(NumberText.fixed(-2.5, 1) == "-2.5")
        #expect(NumberText.fixed(.nan, 1) == "-")
        #expect(NumberText.fixed(nil, 1) == "-")
        #expect(NumberText.percent(0.125) == "12.5 %")
    }
}
