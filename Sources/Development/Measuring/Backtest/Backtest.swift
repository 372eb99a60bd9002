internal import FoundationEssentials
internal import HealthAssessment

/// `forewarn-measure backtest`: every time series of a data folder.
package enum Backtest {
    package struct Report: Codable, Sendable {
        package var data: String
        var files: [FileResult]
        /// One threshold over all spinning drives of files with living ones beside them; empty if there is no such file.
        var together: [BaselineComparison]
        /// nil if no file follows weighted survivors for more than 30 days.
        var recalibration: Recalibration?
        /// The third baseline; nil if the folder has no labelled smartctl reports.
        var overallStatus: OverallStatusResult?
    }

    /// - Parameter data: A folder with `timeseries/`.
    /// - Throws: `MeasureError` if there is none, or nothing in it.
    package static func run(data: String) throws(MeasureError) -> Report {
        let names = try DataFolder.files(in: "\(data)/timeseries", suffix: ".csv")
        let readMe = DataFolder.readMe(of: data)
        var files: [FileResult] = []
        var together = DetectorTallies()
        var pooled: ScoreOutcomes = ScoreOutcomes()
        for name in names {
            let (result, tallies, outcomes) = try FileBacktest.run(path: "\(data)/timeseries/\(name)", readMe: readMe)
            files.append(result)
            if result.livedDrives > 0, result.medium == DriveMedium.spinning.rawValue {
                together.add(tallies)
                pooled.add(outcomes)
            }
        }
        return Report(
            data: data, files: files, together: together.ours.failures.isEmpty ? [] : together.comparisons,
            recalibration: Recalibration(pooled), overallStatus: try OverallStatusBaseline.run(data: data))
    }
}

extension Backtest.Report {
    package var text: [String] {
        let summaries: [[String]] = [
            BacktestText.together(together), recalibration?.lines ?? [], overallStatus?.lines ?? [],
        ]
        return files.flatMap { BacktestText.lines($0) } + summaries.joined()
    }
}
