internal import HealthModel

/// Files drive counters by day, and tracks a finding while they predict a failure.
struct DriveForecaster: Sendable {
    var ledger: DriveLedger = DriveLedger()
    var today: NodeDay?

    mutating func received(
        _ measurement: Measurement, _ record: inout MeasurementRecord, _ pass: ProbePass,
        _ configuration: AssessorConfiguration
    ) {
        guard let today, measurement.component.kind == .drive, !pass.isFromExtension,
            let prediction = ledger.outlook(of: measurement, on: today, at: pass.instant)
        else { return }
        let patience = FindingPatience(configuration, confirmation: .readings)
        if prediction.chance >= ForecastRules.said {
            _ = record.tracks.wasBad(
                ForecastRules.drive, component: record.component,
                evidence: prediction.evidence(for: record.component.name), at: pass.instant, patience: patience)
            return
        }
        record.tracks.update { track in
            guard track.rule.id == ForecastRules.drive.id else { return }
            track.wasGood(byMargin: prediction.chance < ForecastRules.over, at: pass.instant, patience: patience)
        }
    }
}
