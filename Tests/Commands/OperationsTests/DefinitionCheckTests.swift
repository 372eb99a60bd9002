import Testing

@testable import Operations

struct DefinitionCheckTests {
    @Test(arguments: [
        ("<domain>\n  <name>vm</name>\n</domain>", true), ("<domain>\r\n\t<name>vm</name> \r\n</domain>", true),
        ("<domain>\n<name>vm</name> <!-- web -->\n</domain>", false), ("<domain><name>vm</name></domain>", false),
        ("<domain>\n<name>other</name>\n</domain>", false), ("<domain>\n<name>vm</name>\n", false), ("", false),
    ])
    func theResourceAgentMustFindTheName(text: String, isUsable: Bool) {
        #expect((DefinitionCheck.defect(of: Array(text.utf8), expecting: "vm") == nil) == isUsable)
    }
}
