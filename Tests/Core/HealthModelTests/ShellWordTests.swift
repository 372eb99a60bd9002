import HealthModel
import Testing

@Suite struct ShellWordTests {
    @Test func aQuotationMarkUnderAnAccentIsEscaped() {
        let word = "b'\u{301};id;'\u{301}".shellWord
        #expect(Array(word.utf8) == Array("'b'\\''\u{301};id;'\\''\u{301}'".utf8))
        #expect("node-é1".shellWord == "node-é1" && "".shellWord == "''")
    }
}
