import Testing

@testable import HealthAgent

@Suite struct PrintableLineTests {
    @Test(arguments: [
        (#"{"a":"sdb\nFORGED \u001b[2J","b":1}"#, "{\"a\":\"sdb\u{FFFD}FORGED \u{FFFD}[2J\",\"b\":1}"),
        (#"{"a\u0000b":"\"é\\"}"#, "{\"a\u{FFFD}b\":\"\\\"é\\\\\"}"), ("[\"\u{9B}\"]", "[\"\u{FFFD}\"]"),
        (#"{"cut":"\"#, #"{"cut":"\"#),
    ])
    func noStringKeepsAControlCharacter(line: String, cleaned: String) {
        #expect(String(decoding: PrintableLine.clean(Array(line.utf8)), as: UTF8.self) == cleaned)
    }
}
