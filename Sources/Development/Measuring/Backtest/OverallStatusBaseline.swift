internal import Assessing
internal import HealthAssessment
internal import HealthModel
internal import ReportFormats
internal import TerminalText

/// SMART's own overall verdict on the labelled smartctl reports, beside rules and predictor on the same single report.
///
/// The labels are an engineer's reading of these very reports, not what became of the drives; and the reports that say
/// FAILED are labelled failing because they do. It shows what the status misses, and is no backtest.
enum OverallStatusBaseline {
    /// nil if the folder has no labelled report.
    static func run(data: String) throws(MeasureError) -> OverallStatusResult? {
        let folder = data.hasSuffix("/") ? String(data.dropLast()) : data
        guard let labels = try LabelFile.read(folder: folder) else { return nil }
        var result = OverallStatusResult()
        for label in labels where label.kind == "disk" && !label.file.hasSuffix("/") {
            var source = DocumentSource()
            source.forEach(at: "\(folder)/\(label.file)") { found in
                guard case .document(let document) = found,
                    case .read(let format, let readings) = FormatRegistry.read(document), format.hasPrefix("smartctl")
                else { return }
                let judgements = SnapshotJudge.judge(readings)
                // What is in doubt about a drive stands as a second reading of it.
                var counted: [Component] = []
                for case .measurement(let measurement) in readings where measurement.component.kind == .drive {
                    guard !counted.contains(measurement.component) else { continue }
                    counted.append(measurement.component)
                    let judgement = judgements.first { $0.component == measurement.component }
                    result.count(measurement, judged: judgement?.verdict ?? .unknown, expected: label.expected)
                }
            }
        }
        return result.rows.isEmpty ? nil : result
    }
}

/// Counts by medium and label.
struct OverallStatusResult: Codable, Equatable, Sendable {
    struct Row: Codable, Equatable, Sendable {
        var medium: String
        var label: Verdict
        var reports = 0
        var saysFailed = 0
        var saysPassed = 0
        /// Reports that the rules call failing.
        var judgedFailing = 0
        /// Those, and the reports of which the daemon would say `drive.forecast`.
        var judgedOrForecast = 0
        /// Reports whose predicted chance is at least that of each operating point.
        var predicted = Array(repeating: 0, count: OperatingPoint.chances.count)
        /// None of the counters that tell anything.
        var notPredicted = 0
    }

    /// From this chance on the daemon speaks (docs/design/prediction.md, In the daemon).
    private static let forecastChance: Double = DrivePredictor.reportedChance
    /// smartctl says FAILED for each bit of the critical warning; our readings keep the bits instead of that word.
    private static let failedStates: [StateName] = [
        .smartFailed, .nvmeSpareLow, .nvmeTemperature, .nvmeReliability, .nvmeReadOnly, .nvmeBackupFailed,
        .nvmePersistentMemory,
    ]

    private(set) var rows: [Row] = []

    mutating func count(_ measurement: Measurement, judged: Verdict, expected: Verdict) {
        let medium = DriveMedium(of: measurement)
        let name = measurement.identity["transport"]?.lowercased() == "nvme" ? "NVMe" : medium.rawValue
        let found = rows.firstIndex { $0.medium == name && $0.label == expected }
        let index = found ?? rows.endIndex
        if found == nil { rows.append(Row(medium: name, label: expected)) }
        rows[index].reports += 1
        if Self.failedStates.contains(where: { measurement.says($0) }) { rows[index].saysFailed += 1 }
        if measurement.says(.smartPassed) { rows[index].saysPassed += 1 }
        let sample = DriveSample(day: 0, measurement: measurement)
        let prediction = DrivePredictor(medium: medium).predict([sample])
        let isForecast = prediction.map { $0.chance >= Self.forecastChance } ?? false
        if judged == .failing { rows[index].judgedFailing += 1 }
        if judged == .failing || isForecast { rows[index].judgedOrForecast += 1 }
        guard let prediction else {
            rows[index].notPredicted += 1
            return
        }
        for (position, chance) in OperatingPoint.chances.enumerated() where prediction.chance >= chance {
            rows[index].predicted[position] += 1
        }
    }

    var lines: [String] {
        var table = TextTable(
            header: [
                "smartctl reports, labelled", "reports", "SMART failed", "SMART passed", "rules", "rules or forecast",
            ]
                + OperatingPoint.chances.map { ">= \(NumberText.percent($0, 2))" } + ["no counters"],
            alignment: .numeric)
        for row in rows.sorted(by: { ($0.medium, $0.label.rawValue) < ($1.medium, $1.label.rawValue) }) {
            let called = [row.reports, row.saysFailed, row.saysPassed, row.judgedFailing, row.judgedOrForecast]
            let counts: [Int] = called + row.predicted + [row.notPredicted]
            table.row(["\(row.medium) \(row.label.rawValue)"] + counts.map { "\($0)" })
        }
        return [
            "== SMART overall status (labels are readings of the same reports, not what became of the drives; columns with "
                + "a percentage: reports that we give at least this chance of failing within 30 days; "
                + "rules: called failing)"
        ] + table.lines() + [""]
    }
}
