internal import HealthModel

/// A probe that crashes, under the real rule of the supervisor: back-off, and a breaker that outlasts the fault.
struct SupervisedProbe {
    let probe: Hardware.Probe
    var crashes = true
    private var restart = ProbeRestart()
    private var startsAt: SimulatedTime = 0

    init(probe: Hardware.Probe) {
        self.probe = probe
    }

    /// Its timer has come.
    /// - Returns: whether a process is there that lives to report.
    mutating func reads(at now: SimulatedTime) -> Bool {
        guard now >= startsAt else { return false }
        if crashes { startsAt = now + restart.ended(after: .nanoseconds(now - startsAt)).wholeNanoseconds }
        return !crashes
    }
}
