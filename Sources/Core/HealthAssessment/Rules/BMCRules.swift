internal import HealthModel

/// The BMC itself: whether it answers sensibly, and whether its log has room. A full log degrades the node: it hides faults.
enum BMCRules {
    static let implausibleReport = Rule(
        id: "bmc.implausible", trigger: .derived, severity: .advisory,
        advice: "Reset the BMC if its readings do not return to normal.",
        source: "IPMI 2.0 section 35.14: readings of a BMC that initialises are undefined", family: "bmc.implausible",
        rank: 1)
    static let sensorsLost = Rule(
        id: "bmc.sensors-lost", trigger: .derived, severity: .advisory,
        advice: "Reset the BMC, or run forewarn clear if the sensors were removed.",
        source: "IPMI 2.0 section 33.12: the SDR repository may change", family: "bmc.sensors-lost", rank: 1)
    static let implausibleSensor = Rule(
        id: "sensor.implausible", trigger: .derived, severity: .advisory,
        advice: "Check whether this sensor is connected.",
        source: "IPMI 2.0 section 36.3: raw values 0 and FFh", family: "sensor.implausible", rank: 1)
    static let vanishedSensor = Rule(
        id: "sensor.vanished", trigger: .derived, severity: .advisory,
        advice: .unlessRemoved("Check this part."),
        source: "IPMI 2.0 section 35.14 byte 3 bit 5: reading unavailable", family: "sensor.vanished", rank: 1)
    static let contradictedSensor = Rule(
        id: "sensor.contradicted", trigger: .derived, severity: .degraded,
        advice: "Check this sensor's thresholds in the BMC, or add an override; its alarm does not match its value.",
        source: "IPMI 2.0 section 35.14 bytes 2 and 4", family: "sensor.contradicted", rank: 1)
    static let logOverflow = Rule(
        id: RuleName.logOverflow, trigger: .derived, severity: .degraded,
        advice: "Archive and clear the SEL with forewarn bmc clear-sel; new events are lost.",
        source: "IPMI 2.0 section 31.2 byte 15 bit 7", family: "bmc.log", rank: 2)
    static let logNearlyFull = Rule(
        id: "bmc.log-nearly-full", trigger: .derived, severity: .advisory,
        advice: "Archive and clear the SEL with forewarn bmc clear-sel before events are lost.",
        source: "IPMI 2.0 section 31.2 bytes 5 and 6", family: "bmc.log", rank: 1)

    /// Room for 32 more records of 16 bytes (IPMI 2.0 section 32.1).
    static let fewFreeBytes = 512

    static let derivedRows: [Rule] = [
        implausibleReport, sensorsLost, implausibleSensor, vanishedSensor, contradictedSensor, logOverflow,
        logNearlyFull,
    ]

    /// Event Logging Disabled (IPMI 2.0 table 42-3, sensor type 10h), and what no table of ours knows.
    static let rows: [Rule] = [
        log(0x00, "correctable-memory-logging-disabled"),
        log(0x03, "logging-disabled"),
        log(0x04, "log-full"),
        log(0x05, "log-almost-full"),
        severityRow(1, "non-critical", .degraded, rank: 1), severityRow(2, "critical", .failing, rank: 2),
        severityRow(3, "non-recoverable", .failing, rank: 3), severityRow(4, "less-severe", .degraded, rank: 1),
        severityRow(5, "critical-still", .failing, rank: 2), severityRow(6, "non-recoverable-still", .failing, rank: 3),
        spareRow(2, "critical", rank: 2), spareRow(3, "non-recoverable", rank: 3),
        spareRow(5, "critical-still", rank: 2), spareRow(6, "non-recoverable-still", rank: 3),
        summaryRow(2, "critical", rank: 2), summaryRow(3, "non-recoverable", rank: 3),
        summaryRow(5, "critical-still", rank: 2), summaryRow(6, "non-recoverable-still", rank: 3),
        generic(.predictiveFailure, 1, "predictive-failure", .degraded),
        generic(.limit, 1, "limit-exceeded", .degraded),
        Rule(
            id: "sensor.critical", trigger: .interpretation(known: true, .critical), severity: .degraded,
            advice: "Check this sensor in the BMC's interface; Forewarn has no rule for this state.",
            source: "freeipmi_interpret_sensor.conf(5)", family: "sensor.state", rank: 2),
        Rule(
            id: "sensor.warning", trigger: .interpretation(known: true, .warning), severity: .degraded,
            advice: "Check this sensor in the BMC's interface; Forewarn has no rule for this state.",
            source: "freeipmi_interpret_sensor.conf(5)", family: "sensor.state", rank: 1),
        Rule(
            id: "other.critical", trigger: .interpretation(known: false, .critical), severity: .advisory,
            advice: "Check this sensor in the BMC's interface; Forewarn has no rule for this sensor type.",
            source: "freeipmi_interpret_sensor.conf(5)", warns: true, family: "other.state", rank: 2),
        Rule(
            id: "other.warning", trigger: .interpretation(known: false, .warning), severity: .advisory,
            advice: "Check this sensor in the BMC's interface; Forewarn has no rule for this sensor type.",
            source: "freeipmi_interpret_sensor.conf(5)", warns: true, family: "other.state", rank: 1),
    ]

    /// Types whose generic events we judge: those of parts that a node needs.
    private static let parts: [SensorType] = [
        .temperature, .voltage, .current, .fan, .processor, .powerSupply, .powerUnit, .coolingDevice, .memory,
        .driveSlot,
    ]

    private static func log(_ offset: Int, _ name: String) -> Rule {
        Rule(
            id: "bmc.\(name)", trigger: .event(types: [.eventLogging], eventType: .sensorSpecific, offset: offset),
            severity: .advisory,
            advice: "Archive and clear the SEL with forewarn bmc clear-sel, so that new events are recorded.",
            source: "IPMI 2.0 table 42-3 type 10h offset \(offset)",
            // A log that takes no more events is no witness that nothing happens; nearly full it still is.
            warns: offset != 0x05, family: "bmc.event-logging", rank: offset + 1)
    }

    /// Of these a server has more than it needs: one alone is redundancy lost, as by their own events.
    private static let spares: [SensorType] = [.fan, .powerSupply, .driveSlot]

    private static func spareRow(_ offset: Int, _ name: String, rank: Int) -> Rule {
        Rule(
            id: "spare.\(name)", trigger: .event(types: spares, eventType: .severity, offset: offset),
            severity: .degraded, advice: "Confirm the fault in the BMC's interface and replace this part.",
            source: "IPMI 2.0 table 42-2 event type 07h offset \(offset)", family: "spare.severity", rank: rank)
    }

    /// What a BMC says of the server as a whole ("SysHealth_Stat"): that may be one of two power supplies.
    private static func summaryRow(_ offset: Int, _ name: String, rank: Int) -> Rule {
        Rule(
            id: "chassis.\(name)", trigger: .event(types: [.chassis], eventType: .severity, offset: offset),
            severity: .degraded, advice: "Find the faulty part in the BMC's interface or event log and repair it.",
            source: "IPMI 2.0 table 42-2 event type 07h offset \(offset)", condemns: true, family: "chassis.severity",
            rank: rank)
    }

    private static func severityRow(_ offset: Int, _ name: String, _ severity: Severity, rank: Int) -> Rule {
        let types = severity == .failing ? parts.filter { !spares.contains($0) } : parts
        return Rule(
            id: "part.\(name)", trigger: .event(types: types, eventType: .severity, offset: offset),
            severity: severity, advice: "Confirm the fault in the BMC's interface and replace this part.",
            source: "IPMI 2.0 table 42-2 event type 07h offset \(offset)", condemns: rank == 3, family: "part.severity",
            rank: rank)
    }

    private static func generic(_ type: EventType, _ offset: Int, _ name: String, _ severity: Severity) -> Rule {
        Rule(
            id: "part.\(name)", trigger: .event(types: parts, eventType: type, offset: offset), severity: severity,
            advice: "Check this part in the BMC's interface and replace it if the warning persists.",
            source: "IPMI 2.0 table 42-2 event type \(type.rawValue) offset \(offset)", family: "part.\(name)", rank: 1)
    }
}
