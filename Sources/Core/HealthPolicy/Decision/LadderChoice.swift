package import HealthModel

/// What an assessment calls for, before latch, dwell and gate.
package struct LadderChoice: Equatable, Sendable {
    package var rung: Rung
    /// The level of an evacuation; meaningless for the milder rungs.
    package var level: HealthLevel
    /// The findings that call for it, worst first.
    package var causes: [Finding]
    /// By the plan for what both nodes share, the node that everything is to run on; nil if it is the node's own.
    package var consolidatesOn: String?

    /// Findings that end with a power-off.
    package var dangerous: [Finding] { causes.filter { $0.consequence == .corruptsData } }

    /// Those, or the causes of a consolidation.
    var powerOffCauses: [Finding] { dangerous + (consolidatesOn == nil ? [] : causes) }

    /// The node is about to stop, can corrupt data or has lost its service link, so staying is the greater risk.
    var isUrgent: Bool {
        rung.isEvacuation && consolidatesOn == nil
            && causes.contains(where: \.isUrgent)
    }

    /// An evacuation for the inlet temperature or the UPS alone.
    var isForEnvironment: Bool { rung == .evacuate && causes.contains { $0.scope == .environment } }

    /// nil when the health is unknown: nothing is called for, and nothing may improve.
    package static func wanted(by assessment: Assessment) -> LadderChoice? {
        let confirmed = assessment.findings.filter { $0.confidence == .confirmed }
        switch assessment.health {
        case .unknown: return nil
        case .green: return LadderChoice(rung: .observe, level: .evacuate, causes: [])
        case .yellow:
            return LadderChoice(rung: .avoid, level: .evacuate, causes: confirmed)
        case .red:
            let causes = confirmed.filter { $0.severity >= .failing && $0.scope == .node }
            let isDangerous = causes.contains { $0.consequence == .corruptsData }
            let ahead = causes.contains { $0.consequence == .imminentStop }
            return LadderChoice(
                rung: isDangerous ? .powerOff : .evacuate,
                level: ahead ? .urgent : .evacuate, causes: causes)
        }
    }
}

extension Assessment {
    /// It calls for the node's power-off.
    var corruptsData: Bool { LadderChoice.wanted(by: self)?.rung == .powerOff }
}

extension Rung {
    /// The workload is to leave or has left.
    package var isEvacuation: Bool {
        switch self {
        case .observe, .avoid: false
        case .evacuate, .standby, .powerOff: true
        }
    }
}
