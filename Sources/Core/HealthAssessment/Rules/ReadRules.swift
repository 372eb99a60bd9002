internal import HealthModel

/// Components that could not be read, of every kind that has no row of its own for it. Not healthy, and not a fault of
/// the hardware either: they say that something is not known.
enum ReadRules {
    static let family = "read"
    static let garbled = "read.garbled"
    static let silentDrive: String = "drive.silent"
    static let refused = "read.refused"

    static let rows: [MeasurementRule] = [
        row(
            silentDrive, .silent, .degraded, kinds: [.drive, .array, .storageController],
            advice: "Check the kernel log, and replace this device if it still does not respond.",
            source:
                "Linux Documentation/scsi/scsi_eh.rst: a command that times out is retried, then the device is reset"),
        row(
            "controller.refused", .refused, .degraded, kinds: [.storageController],
            advice: Advice(
                "Enable the RAID probe (docs/reference/probes/raid.md) or let smartctl read these drives (docs/reference/probes/disk.md), or, if "
                    + "they are monitored another way, name it in disk.ignore."),
            source: "docs/reference/probe-protocol.md: condition refused"),
        row(
            "read.silent", .silent, .advisory,
            advice: "Read the kernel's log for this device and its driver.",
            source: "docs/reference/probe-protocol.md: condition silent"),
        row(
            garbled, .garbled, .advisory,
            advice: "Read the device again with its vendor's tool; its response was invalid and is ignored.",
            source: "docs/reference/probe-protocol.md: condition garbled"),
        MeasurementRule(
            Rule(
                id: "read.partly-garbled", trigger: .derived, severity: .advisory,
                advice:
                    "Run forewarn-probe disk (or sensors) --once --pretty to find the invalid data, and compare with the vendor's tool.",
                source: "docs/reference/probe-protocol.md: state partly-garbled", family: family, rank: 1),
            kinds: [.drive, .temperature, .fan, .voltage, .current, .power, .humidity], when: .says(.partlyGarbled)),
        row(
            refused, .refused, .advisory,
            advice: "Grant the probe the missing permission, or exclude this device in the configuration.",
            source: "docs/reference/probe-protocol.md: condition refused"),
    ]

    /// A part that the node worked with and that is not there any more. By the kinds of which a node has no spare ones
    /// lying about unconnected.
    static let vanishedPart = derived(
        "read.part-vanished", .degraded, rank: 4,
        .unlessRemoved("Reseat or replace this part."))
    static let vanished = derived(
        "read.vanished", .advisory, rank: 3, .unlessRemoved("Check this component.")
    )
    static let overdue = derived(
        "read.overdue", .advisory, rank: 2, "Check the probe's journal; its reports omit this component.")
    static let tooMany = derived(
        "read.too-many", .advisory, rank: 1, "Check the probe's output; anything beyond the limit is not monitored.")
    static let noDriveRead = derived(
        "drive.none-read", .degraded, rank: 5,
        "Follow the advice for each drive, or, if the drives are monitored another way, name them in disk.ignore.")
    static let unreadSinceFault = derived(
        "drive.unread-since-fault", .degraded, rank: 6,
        .thenClear("Run forewarn-probe disk --once --pretty to see why this drive is unreadable.")
    )

    static let derivedRows = [vanishedPart, vanished, overdue, tooMany, noDriveRead, unreadSinceFault]

    static func vanishedRule(for kind: ComponentKind) -> Rule { parts.contains(kind) ? vanishedPart : vanished }

    private static let parts: Set<ComponentKind> = [
        .drive, .array, .storageController, .nic, .pciDevice, .memory, .powerSupply,
    ]

    private static func derived(_ id: String, _ severity: Severity, rank: Int, _ advice: Advice) -> Rule {
        Rule(
            id: id, trigger: .derived, severity: severity, advice: advice,
            source: "docs/reference/probe-protocol.md: sweep", family: family, rank: rank)
    }

    private static func row(
        _ id: String, _ condition: ReadCondition, _ severity: Severity, kinds: Set<ComponentKind> = [],
        advice: Advice, source: String
    ) -> MeasurementRule {
        MeasurementRule(
            Rule(
                id: id, trigger: .derived, severity: severity, advice: advice, source: source,
                family: ReadRules.family, rank: kinds.isEmpty ? 1 : 2),
            kinds: kinds, when: .condition(condition))
    }
}
