import Testing

@Suite struct AlarmPageTests {
    @Test func thePageListsExactlyTheDeclaredCodes() throws {
        let rows = try SourceTree.text("docs/reference/alarms.md").split(separator: "\n").filter { $0.hasPrefix("| `") }
        let listed = rows.flatMap { $0.split(separator: "|")[0].split { "`, ".contains($0) } }
        let declared = try SourceTree.read("Sources").files.flatMap(\.lines)
            .filter { $0.hasSuffix("\")") && $0.contains("static let") && $0.contains("Alarm.Code(rawValue: \"") }
            .map { $0.split(separator: "\"")[1] }
        #expect(declared.count > 50)
        #expect(Set(listed).symmetricDifference(declared).isEmpty)
        #expect(Set(declared).count == declared.count, "a code is declared twice")
    }
}
