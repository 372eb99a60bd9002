internal import AgentAPI
internal import HealthAssessment
package import HealthModel

/// An operator's command that has just ended findings.
package enum Dismissal: Sendable {
    case cleared
    case partsCleared([Component])
    /// No command: their arrays have been rebuilt on other drives.
    case replaced([Component])
    case acknowledged(Component)

    func outcome(for component: Component) -> ProblemDocument.Outcome? {
        func isAmong(_ parts: [Component]) -> Bool { parts.contains { $0.key == component.key } }
        return switch self {
        case .cleared: .cleared
        case .partsCleared(let parts): isAmong(parts) ? .cleared : nil
        case .replaced(let parts): isAmong(parts) ? .replaced : nil
        case .acknowledged(let part): isAmong([part]) ? .acknowledged : nil
        }
    }
}

/// What the assessor knows at one moment.
struct HardwareLook {
    let now: MonotonicInstant
    let clocks: Clocks
    /// By ID, without those that were only carried over a restart. A failed fencing test has its own alarm.
    let findings: [String: Finding]
    let isComplete: Bool
    let evidence: FaultEvidence
    let catalog: PartCatalog
    let dismissal: Dismissal?
    private let assessor: Assessor

    init(
        _ assessor: Assessor, _ catalog: PartCatalog, after dismissal: Dismissal?, at now: MonotonicInstant,
        _ clocks: Clocks
    ) {
        let assessment: Assessment = assessor.assess(at: now)
        let own: [Finding] = assessment.findings.filter { $0.isCarried != true && $0.component.kind != .fencing }
        findings = Dictionary(own.map { ($0.id, $0) }) { first, _ in first }
        (isComplete, evidence) = (assessment.complete, assessor.evidence(at: now))
        (self.assessor, self.catalog, self.dismissal, self.now) = (assessor, catalog, dismissal, now)
        self.clocks = clocks
    }

    /// Seconds since 1970.
    var wall: Int64 { clocks.wall }

    var overrides: [HealthOverride] { assessor.configuration.overrides ?? [] }

    /// Of an array or a bond; nil for a single part.
    func members(of finding: Finding) -> (working: Int, all: Int)? {
        func count(_ name: QuantityName) -> Int? {
            evidence.value(name, of: finding.component).flatMap { UInt16(exactly: $0) }.map(Int.init)
        }
        if let working: Int = count(.arrayMembersWorking), let all: Int = count(.arrayMembers) { return (working, all) }
        guard [.array, .nic].contains(finding.component.kind), let reserve: Reserve = assessor.reserve(for: finding),
            reserve.group == finding.component.name
        else { return nil }
        return (reserve.redundancy.working, reserve.redundancy.members)
    }
}
