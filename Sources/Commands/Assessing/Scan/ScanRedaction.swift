internal import HealthAssessment
internal import HealthModel
internal import ReportFormats

/// Removes serial numbers, addresses and free text from a scan, and keeps what its verdicts depend on.
package struct ScanRedaction {
    /// Every other key is dropped, so that one which a probe gains later is private by default.
    private static let publicKeys: Set<String> = [
        "model", "vendor", "firmware", "transport", "rotation", "driver", "chip", "source", "optic", "module-vendor",
        "module-part", "type", "kind", "level", "role", "bond-mode", "bond-role", "controller", "class", "release",
    ]

    /// Values that may also appear inside names, as a MAC address does in `enx…`.
    private let identifiers: [String]
    private var numbers: [[String]: Int] = [:]

    package static func redact(_ report: ScanReport) -> ScanReport {
        var redaction: ScanRedaction = ScanRedaction(report)
        return ScanReport(
            sources: report.sources.map { source in
                ScanReport.Source(
                    probe: source.probe,
                    outcome: ProbeOutcome(status: source.outcome.status, code: source.outcome.code),
                    readings: source.readings.compactMap { redaction.redact($0, probe: source.probe) },
                    acknowledgedRecords: source.acknowledgedRecords ?? [])
            })
    }

    private init(_ report: ScanReport) {
        let values: [String] = report.sources.flatMap(\.measurements).flatMap { measurement in
            ["serial", "module-serial", "wwn", "mac"].compactMap { measurement.identity[$0] }
        }
        identifiers = Set(values + values.map { $0.filter { $0 != ":" } }).filter { $0.count >= 5 }.sorted {
            $0.count > $1.count
        }
    }

    private mutating func redact(_ reading: Reading, probe: String) -> Reading? {
        switch reading {
        case .sensor: return reading
        case .selStatus(var status):
            status.guid = nil
            return .selStatus(status)
        case .use, .unrecognised: return nil
        case .selEntry(var entry):
            // OEM records and audit messages can hold anything.
            let isCoded: Bool = entry.recordType < 0xC0 && entry.eventTypeCode != nil
            guard isCoded || entry.direction == .deassertion || !SnapshotJudge.judge([reading]).isEmpty else {
                return nil
            }
            entry.event = scrubbed(entry.event)
            return .selEntry(entry)
        case .measurement(var measurement):
            let component: Component = measurement.component
            if probe == "redfish" || [.drive, .array].contains(component.kind) || scrubbed(component.id) != component.id
            {
                let key: [String] = [component.kind.rawValue, component.id]
                let number: Int = numbers[key] ?? numbers.count + 1
                numbers[key] = number
                measurement.component.id = "\(component.kind.rawValue)-\(number)"
            }
            measurement.component.name = scrubbed(component.name)
            measurement.identity = measurement.identity.filter { Self.publicKeys.contains($0.key) }.mapValues(scrubbed)
            // MegaCli prints model and serial number as one field.
            if probe == "raid" { measurement.identity["model"] = nil }
            (measurement.message, measurement.notes) = (nil, [])
            return .measurement(measurement)
        }
    }

    private func scrubbed(_ text: String) -> String { identifiers.reduce(text) { $0.replacing($1, with: "REDACTED") } }
}
