import HealthModel

typealias Stamp = DecisionState.Stamp

/// Records how long each boot lasted, so that stamps keep their age across a reboot without trusting the wall clock.
struct UptimeLog: Equatable, Sendable {
    struct Reboot {
        fileprivate let previous: DecisionState.Uptime
        fileprivate let boot: String

        func carry(_ stamp: Stamp) -> Stamp {
            var stamp = stamp
            if stamp.boot != boot { stamp.carried = stamp.age(at: previous.at, boot: previous.boot) }
            return stamp
        }
    }

    /// Each update writes the state file. A crash loses at most this much age.
    private static let interval: Duration = .seconds(3600)

    private var last: DecisionState.Uptime?

    init(_ state: DecisionState) { last = state.seen }

    func save(to state: inout DecisionState) { state.seen = last }

    /// - Returns: the reboot since the last call, if there was one.
    mutating func advance(_ input: DecisionInput, hasStamps: Bool) -> Reboot? {
        if hasStamps, let last, last.boot == input.boot, last.at.age(at: input.now) < Self.interval { return nil }
        defer { last = hasStamps ? DecisionState.Uptime(boot: input.boot, at: input.now) : nil }
        return last.flatMap { $0.boot == input.boot ? nil : Reboot(previous: $0, boot: input.boot) }
    }
}
