internal import HealthModel

/// Drives behind RAID controllers, and storage that is not monitored. Volumes and batteries are in `ArrayRules`.
enum RAIDRules {
    private static let source: String = "docs/reference/probes/raid.md"
    private static let notReporting: String = "raid.not-reporting"

    static let rows: [MeasurementRule] = [
        ArrayRules.row(
            "raid.last-copy-failing", .failing, [.drive], .says(.raidLastCopyFailing), family: "raid.drive", rank: 3,
            advice:
                .move("Back up the volume. Do not pull this drive before the volume is rebuilt."),
            source: source),
        ArrayRules.row(
            "raid.drive-failed", .degraded, [.drive], .says(.raidDriveFailed), family: "raid.drive", rank: 2,
            advice: "Replace this drive; its controller no longer uses it.", source: source),
        ArrayRules.row(
            "raid.media-errors", .degraded, [.drive], .atLeast(.raidMediaErrors, 1), family: "raid.drive", rank: 1,
            advice: "Run a consistency check on its volume and plan to replace this drive.", source: source),
        ArrayRules.row(
            notReporting, .degraded, [.storageController], .says(.raidProbeExpected), family: "raid.coverage", rank: 3,
            advice: "Run systemctl enable --now forewarn-probe@raid (or @redfish); if it is running, read its journal.",
            source: source),
        ArrayRules.row(
            "raid.unmonitored", .advisory, [.storageController, .drive], .says(.volumesUnmonitored),
            family: "raid.coverage", rank: 2,
            advice:
                "Set raid.tools (docs/reference/probes/raid.md), or monitor these volumes with the vendor's software.",
            source: source),
        ArrayRules.row(
            "drive.unmonitored", .advisory, [.drive], .says(.healthUnmonitored), family: "raid.coverage", rank: 1,
            advice: "Enable SMART on this disk, or monitor it another way and name it in disk.ignore.", source: source),
    ]

    /// The disk probe knows that a controller is assigned to the RAID probe, but not whether that probe reports.
    static func isResolved(_ finding: Finding, freshProbes: Set<String>) -> Bool {
        finding.rule == notReporting && !freshProbes.isDisjoint(with: ["raid", "redfish"])
    }
}
