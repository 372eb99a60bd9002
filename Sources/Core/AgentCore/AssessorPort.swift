package import HealthModel
package import HealthPolicy

/// What judges the hardware. One implementer in the product, `Assessor`; a test says the assessment outright.
package protocol AssessorPort: Sendable {
    mutating func received(_ report: ProbeReport, at now: MonotonicInstant)
    func assess(at now: MonotonicInstant) -> Assessment
    func readings(at now: MonotonicInstant) -> [ComponentReading]
    mutating func clear(at now: MonotonicInstant) -> ClearResult
    mutating func clear(parts: [Component], at now: MonotonicInstant) -> ClearResult
    mutating func acceptCounters(of name: String, at now: MonotonicInstant) -> AcceptResult
    mutating func revokeCounters(of parts: [Component]) -> Bool
    mutating func setOverrides(_ entries: [HealthOverride])
    /// The cluster was read.
    mutating func workloadUses(_ paths: WorkloadPaths?)
    var paths: WorkloadPaths? { get }
    mutating func peerLinkWorked(at instant: MonotonicInstant)
    mutating func peersReported(_ drives: [PeerDrives])
    mutating func setTestFault(_ fault: TestFault?)
    func neededDrives(at now: MonotonicInstant) -> [[String]]
    /// What must outlive the daemon.
    var memory: AssessorMemory { get }
}

extension AssessorPort {
    package func readings(at now: MonotonicInstant) -> [ComponentReading] { [] }
    package mutating func setOverrides(_ entries: [HealthOverride]) {}
    package mutating func acceptCounters(of name: String, at now: MonotonicInstant) -> AcceptResult {
        .refused("This assessor has no counters.")
    }
    package mutating func revokeCounters(of parts: [Component]) -> Bool { false }
    package mutating func clear(parts: [Component], at now: MonotonicInstant) -> ClearResult {
        .refused("This assessor knows no parts.")
    }
    package mutating func workloadUses(_ paths: WorkloadPaths?) {}
    package mutating func peerLinkWorked(at instant: MonotonicInstant) {}
    package mutating func peersReported(_ drives: [PeerDrives]) {}
    package mutating func setTestFault(_ fault: TestFault?) {}
    package func neededDrives(at now: MonotonicInstant) -> [[String]] { [] }
    package var paths: WorkloadPaths? { nil }
}

extension Assessor: AssessorPort {}
