import FoundationEssentials
import Testing

/// docs/reference/alarms.md against what is really said.
@Suite struct AlarmPageTests {
    /// What stands in quotes in the first column.
    private let phrases: [String]

    init() throws {
        phrases = try SourceTree.text("docs/reference/alarms.md").split(separator: "\n").filter { $0.hasPrefix("| \"") }
            .flatMap { $0.split(separator: "|")[0].split(separator: "\"").filter { $0 != " " && $0 != ", " } }
            .map(String.init)
    }

    @Test func everyAlarmOfTheScenariosIsExplained() throws {
        let cases = "Tests/Agent/ScenarioTests/Cases"
        var alarms: Set<Substring> = []
        for path in try FileManager.default.subpathsOfDirectory(atPath: "\(SourceTree.root)/\(cases)")
        where path.hasSuffix("/expected.txt") {
            for line in try SourceTree.text("\(cases)/\(path)").split(separator: "\n") {
                if let mark = line.firstRange(of: " alarm: ") { alarms.insert(line[mark.upperBound...]) }
            }
        }
        #expect(alarms.count > 100)
        #expect(alarms.filter { alarm in !phrases.contains { alarm.contains($0) } }.isEmpty)
    }

    @Test func everyPhraseIsSaidSomewhere() throws {
        let files = try SourceTree.read("Sources").files.filter { $0.target.hasPrefix("Health") }
        let lines = files.flatMap(\.lines).filter { $0.utf8.contains(UInt8(ascii: "\"")) }
        // A sentence that is continued in the next line is one.
        let text = lines.map { $0.drop { $0 == " " } }.joined().replacing("\"+ \"", with: "")
        #expect(phrases.filter { !text.contains($0) }.isEmpty)
    }
}
