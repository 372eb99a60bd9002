internal import HealthModel

extension Release {
    static let v040: Release = Release(
        format: 1,
        steps: [
            // Only the wall clock timed it, so the uptime must never end it.
            .adding("heldUntilUptime", .integer(.max), at: "book.open.*.faults.*", in: .problems)
        ],
        settings: [
            RetiredSetting(
                "override", "rule", value: "drive.forecast", becomes: "drive.forecast",
                "Forewarn no longer predicts drive failures; remove this override")
        ])
}
