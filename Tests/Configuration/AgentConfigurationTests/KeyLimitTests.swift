import AgentConfiguration
import Testing

@Suite struct KeyLimitTests {
    @Test(arguments: ["", "[policy]\n", "[[channel]]\n"]) func aFileOfUnknownKeysGetsOneMessage(section: String) {
        let text = section + (0..<201).map { "key\($0) = 1\n" }.joined()
        let error = #expect(throws: ConfigurationError.self) { try Configuration.parse(text, file: "f") }
        #expect(error?.problems.map { $0.message.contains("more than 200 keys") } == [true])
    }
}
