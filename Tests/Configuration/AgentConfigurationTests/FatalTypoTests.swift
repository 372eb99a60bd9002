import Testing

@testable import AgentConfiguration

struct FatalTypoTests {
    @Test(arguments: ["[#node]", "[[Überride]]", " [ .a]", "[[[a]]]", "[“node”]", "["])
    func aMistypedHeaderIsAnError(header: String) {
        let problem = #expect(throws: ConfigurationProblem.self) { try TOMLDocument.parse("a = 1\n\(header)\n").get() }
        #expect(problem?.position.line == 2)
    }

    @Test(arguments: ["a = '''\n[#text]\n'''\n", "a = [\n[ # nested\n1]]\n", "a = ['x,}', # [}\n]"])
    func theSameCharactersAreValidInsideValuesAndComments(text: String) throws {
        #expect(try TOMLDocument.parse(text).get().table.count == 1)
    }

    @Test func aLetterOutsideASCIIIsNoWhitespace() throws {
        #expect(throws: ConfigurationProblem.self) { try TOMLDocument.parse("aä = 1").get() }
        #expect(try TOMLDocument.parse("a = \"\"\"\\\n äж\"\"\"").get().table == ["a": .text("äж")])
    }

    @Test func aKeyWithThousandsOfPartsIsRefusedInAPairFileToo() {
        let text: String = String(repeating: "a.", count: 30_000) + "a = 1"
        #expect(throws: ConfigurationError.self) { try PairFile(Array(text.utf8), path: "pair.toml") }
    }

    @Test(arguments: ["a = [}", "a = [1, }\n[#b]", "a = [\n1, # one\n}"])
    func aBraceThatEndsAListIsAnError(text: String) {
        let problem = #expect(throws: ConfigurationProblem.self) { try TOMLDocument.parse(text).get() }
        #expect(problem?.message.contains("could not determine value type") == true)
    }
}
