internal import HealthModel

/// Interprets the UPS probe. Stale data counts for nothing, and a fault of the UPS is none of the node.
struct UPSReadings {
    private let isReporting: Bool
    private let current: [MeasurementRecord]

    init(_ sense: MeasuredSense, _ freshness: ProbeFreshness, _ configuration: AssessorConfiguration) {
        let age: Duration? = freshness.lastReport(of: UPSState.probe)?.age(at: freshness.now)
        isReporting = age.map { $0 <= freshness.readingLimit(of: UPSState.probe) } == true
        current =
            freshness.isFresh(UPSState.probe)
            ? sense.records.filter { $0.isCurrent(at: freshness.now, configuration) } : []
    }

    /// Only a current loss of mains power affects the node's health. The rest are warnings about the UPS.
    func weigh(_ findings: [JudgedFinding]) -> [JudgedFinding] {
        findings.compactMap { entry in
            guard !SharedCause.isOne(entry.finding.rule) else {
                return current.contains { $0.component == entry.finding.component } ? entry : nil
            }
            var warning: JudgedFinding = entry
            if let advice = Self.advice[entry.finding.rule] { warning.finding.advice = advice }
            (warning.finding.severity, warning.finding.partSeverity, warning.finding.penalty) = (
                .advisory, .degraded, 0
            )
            return warning
        }
    }

    private static let advice: [String: Advice] = [
        "read.silent": "Check NUT's server, its driver and the cable; until then a mains failure goes unnoticed.",
        "battery.failed": "Replace the battery of this UPS.",
    ]

    func state(_ findings: [Finding], resumeCharge: Int) -> UPSState {
        guard isReporting else { return .notReporting }
        let onMains: [MeasurementRecord] = current.filter { $0.states.contains(.working) }
        guard onMains.isEmpty else {
            let isCharged: Bool = onMains.contains { ups in
                !ups.states.contains(.lowBattery)
                    && ups.quantities.allSatisfy { $0.name != .batteryCharge || $0.value >= Double(resumeCharge) }
            }
            return isCharged ? .charged : .charging
        }
        let isLow: Bool = findings.contains { finding in
            finding.isSharedStop && finding.severity >= .failing && finding.confidence == .confirmed
                && current.contains { $0.component == finding.component && $0.states.contains(.lowBattery) }
        }
        return isLow ? .low : current.contains { $0.states.contains(.onBattery) } ? .onBattery : .unknown
    }
}
