internal import HealthModel

extension Release {
    static let v040: Release = Release(
        format: 1,
        steps: [
            .removing("mildChanges", at: "decision", in: .decisionState),
            .removing("placement", "healthStrategy", "healthBase", at: "cluster.view._0", in: .historyChapter),
            .removing("otherHealthTotal", at: "cluster.view._0.nodes.*", in: .historyChapter),
            // Only the wall clock timed it, so the uptime must never end it.
            .adding("heldUntilUptime", .integer(.max), at: "book.open.*.faults.*", in: .problems),
            .removing("testMarks", at: "ledger.entries.*", in: .decisionState),
            .removing("testMarks", at: "ledger.withoutMove.*", in: .decisionState),
            .adding("withoutMove", [], at: "ledger", in: .decisionState),
            .adding("replicationLinks", [], at: "assessor", in: .historyChapter),
            .adding("groups", [], at: "assessor", in: .historyChapter),
            // Without a debounce, a lost link had its whole grace: 30 s, in the high and low words of attoseconds.
            .adding("linkDebounce", [1, .unsigned(11_553_255_926_290_448_384)], at: "assessor", in: .historyChapter),
            // A replay runs only the assessor.
            .removing("engine", "previews", "boot", "day", "demoted", at: "", in: .historyChapter),
        ] + Migration.ofFindings { $0["isDemoted"] = nil } + Migration.ofFindings(AdviceText.structure)
            + Migration.ofMemory(FirstLook.migrate),
        settings: [
            RetiredSetting(
                "policy", "mode", value: "advise", becomes: "shadow",
                "the mode is shadow; set \"shadow\" or \"act\""),
            // Without its rule, the override would apply to all rules.
            RetiredSetting(
                "override", "rule", value: "drive.forecast", becomes: "drive.forecast",
                "Forewarn no longer predicts drive failures; remove this override"),
        ])
}
