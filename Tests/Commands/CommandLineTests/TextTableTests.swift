import TerminalText
import Testing

@Suite struct TextTableTests {
    @Test func colourAndControlCharactersDoNotShiftColumns() {
        var table = TextTable(header: ["HEALTH", "NAME", ""])
        table.row(["red", "a\u{1B}[2J\nb"], styles: [0: .red])
        #expect(table.lines() == ["HEALTH  NAME", "red     a [2J b"])
        let colour = Terminal(columns: 80, rows: 24, hasColour: true)
        #expect(table.lines(on: colour)[1] == "\u{1B}[31mred\u{1B}[0m     a [2J b")
    }

    @Test func numbersAlignRight() {
        #expect(TextTable(rows: [["a", "1"], ["bb", "100"]], alignment: .numeric).lines() == ["a     1", "bb  100"])
    }

    @Test func paragraphsWrapOnlyOnATerminal() {
        let text = "one two three four five six"
        #expect(Terminal.plain.paragraph(text, label: "NOTE ") == ["NOTE \(text)"])
        let narrow = Terminal(columns: 25, rows: 24, hasColour: false)
        #expect(narrow.paragraph(text, label: "NOTE ") == ["NOTE one two three four", "     five six"])
    }
}
