internal import FoundationEssentials
package import HealthModel
package import ReportFormats

/// What the probes read in one `forewarn scan`. Saved as JSON, it is one of the formats of `forewarn assess`.
package struct ScanReport: Codable, Equatable, Sendable {
    package struct Source: Codable, Equatable, Sendable {
        package var probe: String
        package var outcome: ProbeOutcome
        package var readings: [Reading]
        /// IDs of the SEL records among the readings that `forewarn clear` had acknowledged; nil for none.
        package var acknowledgedRecords: [Int]?

        package init(
            probe: String, outcome: ProbeOutcome = .complete, readings: [Reading] = [], acknowledgedRecords: [Int] = []
        ) {
            self.probe = probe
            self.outcome = outcome
            self.readings = readings
            self.acknowledgedRecords = acknowledgedRecords.isEmpty ? nil : acknowledgedRecords
        }

        /// Without acknowledged events. Deassertions stay, because they only end events.
        var currentReadings: [Reading] {
            let acknowledged: Set<Int> = Set(acknowledgedRecords ?? [])
            return readings.filter { reading in
                guard case .selEntry(let entry) = reading else { return true }
                return entry.direction == .deassertion || !acknowledged.contains(entry.recordID)
            }
        }

        var measurements: [Measurement] {
            readings.compactMap { if case .measurement(let value) = $0 { value } else { nil } }
        }

        /// Hardware is present and could not be read. Hardware that a machine lacks does not count.
        var isIncomplete: Bool {
            outcome.status != .complete && outcome.cause != .noDevice
                || measurements.contains { $0.condition == .refused || $0.condition == .silent }
        }
    }

    static let currentSchema: String = "forewarn.scan/1"
    static let probeKind: ComponentKind = ComponentKind(rawValue: "probe")

    private var schema: String = ScanReport.currentSchema
    package var sources: [Source]

    package init(sources: [Source]) {
        self.sources = sources
    }

    /// With an unreadable component for each incomplete probe, so that a partial scan is never healthy.
    var readings: [Reading] {
        sources.flatMap(\.currentReadings)
            + sources.filter(\.isIncomplete).map { source in
                .measurement(
                    Measurement(
                        component: Component(kind: Self.probeKind, id: source.probe, name: source.probe),
                        condition: .garbled,
                        message:
                            "The \(source.probe) probe could not read everything (\(source.outcome.code ?? "no access"))."
                    ))
            }
    }

    package func encoded() throws -> [UInt8] {
        let encoder: JSONEncoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        return Array(try encoder.encode(self)) + [0x0A]
    }
}

extension ScanReport: ForeignFormat {
    package static let name: String = "forewarn scan"

    package static func recognises(_ document: ForeignDocument) -> Bool {
        document.looksLikeJSON && document.bytes[...].has("\"forewarn.scan")
    }

    package static func readings(_ document: ForeignDocument) throws(ForeignFormatError) -> [Reading] {
        guard let report = try? JSONDecoder().decode(ScanReport.self, from: Data(document.bytes)),
            report.schema == currentSchema
        else {
            throw ForeignFormatError(
                "\(document.name) is a truncated or damaged scan, or one of a newer version. Run forewarn scan --save again."
            )
        }
        return report.readings
    }
}
