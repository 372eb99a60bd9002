package import AgentAPI
internal import Glibc
internal import HealthModel
internal import LinuxAccess

/// Collects readings, and writes the minutes every five minutes and the longer steps every fifteen: a transaction costs ten
/// times the bytes of one minute's samples. A failure of the file is logged and costs history only.
package actor HistoryRecorder {
    /// A stuck disk blocks this queue, not the threads that send notifications.
    private let executor: QueueExecutor = QueueExecutor(label: "forewarn.history")
    package nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

    private let path: String
    private let log: @Sendable (String) -> Void
    private var pending: [String: Summary] = [:]
    /// For every ring but the finest.
    private var coarse: [String: Summary] = [:]
    private var batches: [HistoryFile.Batch] = []
    private var pendingTime: Int = 0
    private var lastScore: Int?
    private var problem: String? {
        didSet { if problem != oldValue { log(problem ?? "Sensor history is being recorded again.") } }
    }

    package init(path: String, log: @escaping @Sendable (String) -> Void) {
        self.path = path
        self.log = log
    }

    /// - Parameter time: seconds since 1970.
    package func record(_ sensors: SensorsDocument, score: Int?, at time: Int) {
        if time / 60 != pendingTime / 60 { close(&pending, to: Resolution.all.prefix(1)) }
        if time / 900 != pendingTime / 900 { flush() }
        if time / 300 != pendingTime / 300 { write() }
        pendingTime = time
        for entry in sensors.components where entry.fresh {
            for value in entry.values {
                let series: Series = Series(
                    probe: entry.probe, kind: entry.kind.rawValue, id: entry.id, quantity: value.name,
                    component: entry.name, unit: value.unit.rawValue, thresholds: value.thresholds, title: entry.title,
                    serial: entry.part?.serial)
                add(value.value, to: series)
            }
        }
        if let score { add(Double(score), to: .score) }
        // The node may lose power before the minute is over, and these readings would explain why.
        if score != lastScore { flush() }
        lastScore = score
    }

    private func add(_ value: Double, to series: Series) {
        pending[series.key, default: Summary(series: series)].add(value)
        coarse[series.key, default: Summary(series: series)].add(value)
        coarse[series.key]?.series = series
    }

    package func flush() {
        close(&pending, to: Resolution.all.prefix(1))
        close(&coarse, to: Resolution.all.dropFirst())
        write()
    }

    private func close(_ collected: inout [String: Summary], to rings: ArraySlice<Resolution>) {
        guard !collected.isEmpty else { return }
        let summaries: [Summary] = collected.sorted { $0.key < $1.key }.map(\.value)
        batches.append(HistoryFile.Batch(summaries: summaries, rings: Array(rings), time: pendingTime))
        collected = [:]
    }

    private func write() {
        guard !batches.isEmpty else { return }
        defer { batches = [] }
        do {
            // Opened each time, so that deleting or restoring the file needs no restart.
            let skipped: Int = try HistoryFile(path: path, writable: true).add(batches)
            chmod(path, 0o644)
            problem =
                skipped == 0
                ? nil : "Sensor history is limited to \(HistoryFile.seriesLimit) series; \(skipped) are not recorded."
        } catch {
            if error.isCorruption, rename(path, path + ".corrupt") == 0 {
                problem = "Sensor history is damaged (\(error)) and starts again. The old file is \(path).corrupt."
            } else {
                problem = "Sensor history cannot be written to \(path): \(error). Check free space and permissions."
            }
        }
    }

    /// - Returns: nil if the series was never recorded.
    package func history(key: String, _ period: Period, until now: Int) throws(HistoryError) -> HistoryDocument? {
        write()
        guard !Task.isCancelled, access(path, F_OK) == 0 else { return nil }
        let file: HistoryFile = try HistoryFile(path: path, writable: false)
        guard let series: Series = try file.series(key: key) else { return nil }
        return try file.histories(of: [series], period, until: now).first
    }
}
