internal import HealthModel

/// Members and paths of ZFS, btrfs and SAN storage. A degraded or failed volume is in `ArrayRules`.
enum VolumeRules {
    static let slowDrive: String = "drive.slow"
    private static let hour: Duration = .seconds(3600)

    static let rows: [MeasurementRule] = [
        row(
            "array.member-errors", .degraded, .array, .atLeast(.memberErrors, 1), .atOnce,
            "Check this member's drive and cable, run a scrub, then reset the counters (zpool clear, btrfs device stats -z)."
        ),
        row(
            "array.last-copy-errors", .failing, .array,
            .atLeast(.lastCopyErrors, 10), .atOnce,
            .move("Back up this volume; it has new errors that no other copy can repair.")
        ),
        row(
            slowDrive, .degraded, .drive, .atLeast(.latencyRatio, 5), .atOnce,
            "Compare it with its partners (iostat -x), check its cable and write cache, and replace it if it stays slow."
        ),
        row(
            "fibre-channel.link-down", .degraded, .storageController, .says(.carrierLost), .readings,
            "Check cable, optic and switch port, or name this port in disk.ignore if it is no longer used."),
        row(
            "fibre-channel.link-errors", .degraded, .storageController,
            .any([.grew(.receiveCRCErrors, by: 10, within: hour), .grew(.linkDowned, by: 5, within: hour)]), .readings,
            "Clean or replace the cable and optic of this port."),
    ]

    private static func row(
        _ id: String, _ severity: Severity, _ kind: ComponentKind, _ condition: MeasurementCondition,
        _ confirmation: MeasurementRule.Confirmation, _ advice: Advice
    ) -> MeasurementRule {
        let rule: Rule = Rule(
            id: id, trigger: .derived, severity: severity, advice: advice, source: "docs/reference/probes/disk.md",
            family: id, rank: 1)
        return MeasurementRule(rule, kinds: [kind], when: condition, confirmation: confirmation).citingNotes
    }
}
