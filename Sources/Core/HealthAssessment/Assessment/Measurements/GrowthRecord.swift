internal import HealthModel

/// The recent counts of a drive that is failing because they grow. Stored in `decision.state`: a daemon that begins
/// with the present counts sees no growth, and would take the drive for merely degraded.
struct GrowthRecord: Codable, Equatable, Sendable {
    struct Sample: Codable, Equatable, Sendable {
        /// Seconds since 1970.
        let wall: Int64
        let value: Double
    }

    /// Bounds their share of the decision state.
    static let limit: Int = 4

    let probe: String
    let id: String
    let serial: String?
    /// By quantity, oldest first.
    let samples: [String: [Sample]]

    /// nil unless the drive is failing by growth.
    init?(_ record: MeasurementRecord, probe: String) {
        guard record.component.kind == .drive, !record.tracks.tracks.isEmpty else { return nil }
        let failing: [MeasurementRule] = record.rows.filter {
            $0.rule.severity >= .failing && record.tracks[$0.rule.id] != nil
        }
        samples = record.counters.samples(of: WatchedCounter.all(in: failing))
        guard !samples.isEmpty else { return nil }
        (self.probe, id, serial) = (probe, record.component.id, record.identity["serial"])
    }

    func isOf(_ measurement: Measurement, probe: String) -> Bool {
        probe == self.probe && measurement.component.kind == .drive && measurement.component.id == id
    }
}
