internal import HealthAssessment
internal import HealthModel
internal import ReportFormats

/// Explains the findings of a scan that come from the BMC's event log: how to dismiss each entry.
struct ScanLog {
    private let report: ScanReport
    private let cleared: ClearedLog
    private let entries: [SELEntry]

    init(_ report: ScanReport, cleared: ClearedLog) {
        self.report = report
        self.cleared = cleared
        entries = report.sources.flatMap(\.readings).compactMap {
            if case .selEntry(let entry) = $0 { entry } else { nil }
        }
    }

    /// Without advice that needs a daemon if there is none.
    func explained(_ judgements: [ComponentJudgement]) -> [ComponentJudgement] {
        judgements.map { judgement in
            var result: ComponentJudgement = judgement
            result.findings = judgement.findings.map(explained)
            return result
        }
    }

    /// The entries that would be findings if they had not been acknowledged.
    var dismissed: [String] {
        let acknowledged: Set<Int> = Set(report.sources.flatMap { $0.acknowledgedRecords ?? [] })
        let readings: [Reading] = report.sources.flatMap(\.readings).filter {
            if case .selEntry(let entry) = $0, entry.direction != .deassertion {
                acknowledged.contains(entry.recordID)
            } else {
                true
            }
        }
        return cited(by: SnapshotJudge.judge(readings)).sorted { $0.recordID < $1.recordID }.map(Self.describe)
    }

    /// How to dismiss the entries behind these judgements; nil if none counts.
    func remedy(for judgements: [ComponentJudgement]) -> String? {
        guard !cited(by: judgements.filter { $0.verdict != .healthy }).isEmpty else { return nil }
        return switch cleared {
        case .known:
            "A SEL record counts until you run forewarn clear after the repair. That needs a running forewarnd."
        case .noDaemon:
            "A SEL record counts as long as it is in the log. After the repair, forewarn bmc clear-sel archives and "
                + "empties the log."
        case .otherServer:
            "This is not the BMC of the installed configuration, so SEL records count even after forewarn clear. "
                + "Run forewarn scan without --config on that server."
        case .unreadable(let cause): "SEL records count even if forewarn clear has acknowledged them. \(cause)"
        }
    }

    private func explained(_ finding: Finding) -> Finding {
        guard cleared == .noDaemon, finding.selRecords != nil else { return finding }
        var result: Finding = finding
        result.advice = Advice(finding.advice.text(clearCommand: "forewarn bmc clear-sel"))
        return result
    }

    private func cited(by judgements: [ComponentJudgement]) -> [SELEntry] {
        judgements.flatMap(\.findings).flatMap { $0.selRecords ?? [] }.compactMap { id in
            entries.first { $0.recordID == id }
        }
    }

    /// The time has no zone, because a BMC's clock may be set to UTC or to local time.
    private static func describe(_ entry: SELEntry) -> String {
        let time: String? = entry.timestamp.map { "\(CivilDate.text($0)) BMC time" }
        return "SEL record \(entry.recordID) (\(time ?? "undated")) of \(entry.component.name): \(entry.event)"
    }
}
