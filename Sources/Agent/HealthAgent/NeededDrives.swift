internal import AgentCore
internal import HealthModel

/// When the actuator is told which drives `forewarn-stall` has to watch. It forgets them at its restart, so they are repeated.
struct NeededDrives {
    private static let repetition: Duration = .seconds(30)

    /// nil while there are none.
    private var toldAt: MonotonicInstant?

    mutating func due(_ machine: AgentStateMachine, at now: MonotonicInstant) -> [[String]]? {
        guard machine.confirmedStatement != nil, toldAt.map({ $0.age(at: now) >= Self.repetition }) ?? true else {
            return nil
        }
        let drives: [[String]] = machine.assessor.neededDrives(at: now)
        defer { toldAt = drives.isEmpty ? nil : now }
        return drives.isEmpty && toldAt == nil ? nil : drives
    }
}
