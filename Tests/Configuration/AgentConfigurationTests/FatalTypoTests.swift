import Testing

@testable import AgentConfiguration

struct FatalTypoTests {
    @Test(arguments: ["[#node]", "[[Überride]]", " [ .a]", "[[[a]]]", "[“node”]", "["])
    func aMistypedHeaderIsAnError(header: String) {
        let problem = #expect(throws: ConfigurationProblem.self) { try TOMLDocument.parse("a = 1\n\(header)\n").get() }
        #expect(problem?.message.contains("must follow the bracket") == true)
    }

    @Test(arguments: ["a = '''\n[#text]\n'''\n", "a = [\n[ # nested\n1]]\n", "a = ['x,}', # [}\n]"])
    func theSameCharactersAreValidInsideValuesAndComments(text: String) throws {
        #expect(try TOMLDocument.parse(text).get().count == 1)
    }

    @Test(arguments: ["a = [}", "a = [1, }\n[#b]", "a = [\n1, # one\n}"])
    func aBraceThatEndsAListIsAnError(text: String) {
        let problem = #expect(throws: ConfigurationProblem.self) { try TOMLDocument.parse(text).get() }
        #expect(problem?.message.contains("must end with ]") == true)
    }
}
