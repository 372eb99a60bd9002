internal import HealthModel

/// The fault offsets of IPMI 2.0 table 42-3 for the sensor types that have no table of their own.
enum PlatformRules {
    static let rows: [Rule] = Array(tables.joined()) + [fatalPOSTError]

    private static let fatalPOSTError: Rule = Rule(
        id: "firmware.hardware-error", trigger: .derived, severity: .degraded,
        advice: .thenClear("Repair the part that failed its power-on self-test."),
        source: "IPMI 2.0 table 42-3 type 0Fh offset 00h, event data 2", logSuffices: true,
        family: "firmware.hardware-error", rank: 1)

    /// A POST error of memory, storage, board, firmware image or processor, as opposed to a missing keyboard or display.
    static func postError(_ entry: SELEntry) -> Rule? {
        guard entry.sensorTypeCode == SensorType.firmware.rawValue, entry.eventOffset == 0,
            let data = entry.eventData, data.count >= 2, data[0] & 0xC0 == 0xC0
        else { return nil }
        return [0x01, 0x02, 0x03, 0x04, 0x06, 0x0B, 0x0C, 0x0D].contains(data[1]) ? fatalPOSTError : nil
    }

    private static let tables: [[Rule]] = [
        table(
            .powerUnit, "power-unit", advice: "Check the power supplies, their feeds and the distribution board.",
            [
                Fault(2, "overload", .degraded), Fault(3, "interlock", .degraded), Fault(4, "input-lost", .advisory),
                Fault(5, "control-failed", .degraded), Fault(6, "failed", .degraded, logSuffices: true),
                Fault(7, "predictive-failure", .degraded),
            ]),
        table(
            .firmware, "firmware", advice: "Look up the POST code in the BMC's own log.",
            [Fault(0, "error", .advisory), Fault(1, "hang", .degraded, logSuffices: true)]),
        table(
            .systemEvent, "system", advice: .thenClear("Find the failed part in the BMC's own log."),
            [Fault(2, "hardware-failure", .degraded, logSuffices: true)]),
        table(
            .chipset, "chipset", advice: .thenClear("Check the board and its cooling."),
            [Fault(0, "power-control-failed", .degraded), Fault(1, "thermal-trip", .failing, logSuffices: true)]),
        table(
            .cable, "cable", advice: "Check that this cable is seated in the right connector.",
            [Fault(1, "configuration-error", .advisory)]),
        table(
            .bootError, "boot", advice: "Check the boot drive and the boot order.",
            [Fault(0, "no-media", .advisory), Fault(3, "invalid-sector", .advisory)]),
        table(
            .osStop, "os", advice: "Read the kernel log or crash dump of the previous boot.",
            [Fault(0, "stop-during-load", .advisory), Fault(1, "critical-stop", .advisory)]),
        table(
            .slot, "slot", advice: .thenClear("Reseat or replace the card in this slot."),
            [Fault(0, "fault", .degraded, logSuffices: true)]),
        table(
            .watchdog, "watchdog", advice: "Find out why the node stopped responding.",
            [Fault(1, "reset", .advisory), Fault(2, "power-down", .advisory), Fault(3, "power-cycle", .advisory)]),
        table(.lan, "lan", advice: "Check the BMC's network link.", [Fault(0, "heartbeat-lost", .advisory)]),
        table(
            .management, "management", advice: "Check the BMC's own log, and reset the BMC if this persists.",
            [
                Fault(0, "sensor-unavailable", .advisory), Fault(1, "controller-degraded", .advisory),
                Fault(2, "controller-offline", .advisory), Fault(3, "controller-unavailable", .advisory),
                Fault(4, "sensor-failed", .advisory), Fault(5, "fru-failed", .degraded),
            ]),
        table(
            .battery, "board-battery", advice: "Replace this battery at the next maintenance.",
            [Fault(0, "low", .advisory), Fault(1, "failed", .advisory)]),
        table(
            .versionChange, "version", advice: "Install parts and firmware that the board supports.",
            [
                Fault(2, "hardware-incompatible", .advisory), Fault(3, "firmware-incompatible", .advisory),
                Fault(4, "hardware-unsupported", .advisory), Fault(5, "firmware-unsupported", .advisory),
            ]),
        table(.fruState, "fru", advice: "Reseat this part.", [Fault(7, "communication-lost", .advisory)]),
    ]

    private struct Fault {
        let offset: Int
        let name: String
        let severity: Severity
        let logSuffices: Bool

        init(_ offset: Int, _ name: String, _ severity: Severity, logSuffices: Bool = false) {
            self.offset = offset
            self.name = name
            self.severity = severity
            self.logSuffices = logSuffices
        }
    }

    private static func table(_ type: SensorType, _ prefix: String, advice: Advice, _ faults: [Fault]) -> [Rule] {
        faults.map { fault in
            let id = "\(prefix).\(fault.name)"
            return Rule(
                id: id, trigger: .event(types: [type], eventType: .sensorSpecific, offset: fault.offset),
                severity: fault.severity, advice: advice,
                source: "IPMI 2.0 table 42-3, \(type.words), offset \(fault.offset)",
                latches: fault.severity >= .failing, logSuffices: fault.logSuffices, warns: true, family: id, rank: 1)
        }
    }
}
