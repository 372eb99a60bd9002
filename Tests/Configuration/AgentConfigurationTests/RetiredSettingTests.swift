import Migrations
import Testing

@testable import AgentConfiguration

@Suite struct RetiredSettingTests {
    @Test func modeAdviseLoadsAsShadow() throws {
        let configuration = try Configuration.parse("version = 1\n[policy]\nmode = \"advise\"\n", file: "old")
        #expect(configuration.policy.mode == .shadow)
        #expect(configuration.retirements.map { $0.hasPrefix("`mode = \"advise\"` in [policy] is retired") } == [true])
    }

    @Test func onlyTheRetiredKeyOrValueChanges() {
        var document: [String: ConfigurationValue] = [
            "a": .table(["gone": .integer(1), "kept": .text("old")]),
            "b": .list([.table(["kind": .text("old")]), .table(["kind": .text("other")])]),
        ]
        let settings: [RetiredSetting] = [
            RetiredSetting("a", "gone", "remove it"),
            RetiredSetting("b", "kind", value: "old", becomes: "new", "write new"),
            RetiredSetting("a", "kept", value: "older", "remove it"), RetiredSetting("c", "gone", "remove it"),
        ]
        let warnings: [String] = settings.filter { $0.apply(to: &document) }.map(\.warning)
        #expect(warnings == ["`gone` in [a] is retired: remove it", "`kind = \"old\"` in [b] is retired: write new"])
        #expect(
            document == [
                "a": .table(["kept": .text("old")]),
                "b": .list([.table(["kind": .text("new")]), .table(["kind": .text("other")])]),
            ])
    }
}
