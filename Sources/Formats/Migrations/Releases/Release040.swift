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
        ],
        settings: [
            RetiredSetting(
                "override", "rule", value: "drive.forecast", becomes: "drive.forecast",
                "Forewarn no longer predicts drive failures; remove this override"),
            RetiredSetting(
                "policy", "mode", value: "advise", becomes: "shadow", "the mode is shadow; set \"shadow\" or \"act\""),
        ])
}
