/// How often each question is asked. All of it follows from `bmc.poll_interval` and the budget.
struct BMCPace: Equatable, Sendable {
    /// Between the readings of a sensor whose change the BMC has logged, until one is a new sample. The daemon counts no
    /// readings that are closer, and a shorter spike is over by then.
    static let loggedConfirmation: Duration = .milliseconds(500)

    /// Every sensor.
    let sweep: Duration
    /// Processor and inlet temperatures, whose report is also the sign of life; and every sensor after a change.
    let heat: Duration
    /// Sensors that are near a limit, bad or changing. A BMC may need this long for a new sample.
    let watch: Duration
    /// The state of the SEL.
    let log: Duration
    /// After a failure. Over LAN every attempt is a session that the BMC may keep.
    let retry: Duration
    /// For one part of a sweep.
    var slice: Duration { min(sweep, log) / 2 }

    init(interval: Duration, requestsPerMinute: Int, isLAN: Bool) {
        sweep = interval
        heat = max(min(interval, .seconds(10)), interval / 6)
        watch = min(heat, max(.seconds(1), heat / 5))
        retry = isLAN ? min(heat, max(.seconds(1), heat / 2)) : watch
        // At most a quarter of the budget.
        log = max(.seconds(1), interval / 60, .seconds(240) / max(1, requestsPerMinute))
    }
}
