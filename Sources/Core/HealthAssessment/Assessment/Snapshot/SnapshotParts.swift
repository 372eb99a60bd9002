internal import HealthModel

/// What the sensors of a snapshot are together: all fans, all power supplies, or a BMC that talks nonsense. By the
/// daemon's own eyes, which need one look here.
struct SnapshotParts {
    /// Why the BMC cannot be believed; nil if it can.
    let sickness: String?
    /// One judgement each for the fans and the supplies of the node, where they are worse together than alone.
    let groups: [ComponentJudgement]

    init(_ readings: [Reading]) {
        let configuration = AssessorConfiguration(requiredProbes: [], confirmReadings: 1, confirmWindow: 1)
        let pass = ProbePass(
            probe: "snapshot", readings: readings, instant: MonotonicInstant(nanoseconds: 0), isSweep: true,
            isComplete: true, hasSensorNumbers: false)
        var (sensors, latches) = (SensorTracker(), LatchStore())
        sensors.received(pass, pace: ProbeTracker.Pace(readingLimit: .zero), configuration, latches: &latches)
        sickness = sensors.malfunctions[pass.probe]?.evidence
        groups = SensorGroups(sensors.records, configuration).findings { _ in .zero }.map(\.finding).map {
            // Lost mains power is not a fault of this node.
            ComponentJudgement(
                component: $0.component, verdict: $0.scope == .node ? .failing : .warning, findings: [$0])
        }
    }
}
