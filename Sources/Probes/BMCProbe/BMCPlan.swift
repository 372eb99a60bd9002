internal import HealthModel

/// When a BMC is asked for which sensors. Pure. `BMCReader` watches the SEL in between, and a new entry causes a pass.
///
/// A sensor whose state has changed is sampled a second time before anything else. Sweeps then come as often as the
/// heat sensors, until nothing changes, and so they do while the SEL records nothing. What the budget does not allow
/// waits. Where fetching the SDR breaks off, which costs hundreds of requests each time, the SEL alone is read for a
/// while, ever longer.
struct BMCPlan: Sendable {
    enum Pass: Equatable, Sendable {
        case sweep
        /// These sensors, by SDR record id, and the SEL; none: the SEL alone.
        case look([Int])
    }

    let pace: BMCPace
    /// So many sweeps come early after a change: the daemon needs several to call a sensor missing, or a BMC well.
    var settlingSweeps: Int = 3 { didSet { earlySweeps = settlingSweeps } }
    private let cost: BMCCost
    private var budget: RequestBudget
    private var lastSweep: MonotonicInstant?
    private var heatDue: MonotonicInstant = MonotonicInstant(nanoseconds: 0)
    private var watchDue: MonotonicInstant = MonotonicInstant(nanoseconds: 0)
    /// When the second reading of a change is due.
    private var confirmation: MonotonicInstant?
    /// Since when changes have kept a sweep from going on.
    private var heldSince: MonotonicInstant?
    private var earlySweeps: Int = 3
    private var sensorCount = 0
    /// What the last sweep would have cost, if it was left out for that.
    private var wanted: Int?
    /// `BMCEffort.other` of the last sweep.
    private var other = 0
    private var watched = SensorWatch()
    /// The BMC may be malfunctioning, so no reading is reported before a whole sweep.
    private var isDoubtful: Bool = false
    private var isSweepUnfinished: Bool = false
    private var log: SELStatus?
    private var doesLogWrap: Bool = false
    /// The last pass could not read the SEL.
    private var hasFailed: Bool = false
    /// Fetches of the SDR in a row that broke off, and until when none is begun again.
    private var brokenFetches = 0
    private var restsUntil: MonotonicInstant?
    /// The first retry comes soon, because one failure is usually a BMC that restarted.
    private static let rests: [Duration] = [5, 60, 120, 240, 480, 600].map { .seconds($0) }

    /// - Parameter isLAN: a session costs requests.
    init(interval: Duration, requestsPerMinute: Int, isLAN: Bool) {
        pace = BMCPace(interval: interval, requestsPerMinute: requestsPerMinute, isLAN: isLAN)
        budget = RequestBudget(perMinute: requestsPerMinute)
        cost = BMCCost(isLAN: isLAN)
    }

    /// The sensors that are due before the others, also during a sweep.
    func urgentRecords(at now: MonotonicInstant) -> [Int] {
        // Without an SDR a look at sensors would begin to fetch it.
        guard brokenFetches == 0, !isDoubtful, !isResting(at: now) else { return [] }
        if let confirmation { return now >= confirmation ? watched.records : [] }
        let close: [Int] = isSweepUnfinished || isDue(watchDue, at: now) ? watched.records : []
        return close + (isDue(heatDue, at: now) ? watched.heatRecords.filter { !close.contains($0) } : [])
    }

    /// Whether the pass takes the second reading of a change.
    func confirms(at now: MonotonicInstant) -> Bool { confirmation.map { now >= $0 } ?? false }

    /// Until when the reading may be the very sample that showed the sensor's change, which must not count twice.
    /// A value within its thresholds may.
    func sampleEnd(of sensor: SensorReading, at now: MonotonicInstant) -> MonotonicInstant? {
        guard sensor.eventBits != 0 || sensor.value == nil else { return nil }
        return watched.unchanged(sensor).map { $0.advanced(by: pace.watch) }.flatMap { now < $0 ? $0 : nil }
    }

    mutating func saw(_ status: SELStatus) {
        (doesLogWrap, log) = (log.flatMap(status.showsWrapping) ?? doesLogWrap, status)
    }

    /// What is due by schedule.
    func due(at now: MonotonicInstant) -> Pass {
        !isResting(at: now) && confirmation == nil && isDue(sweepDue, at: now) ? .sweep : .look(urgentRecords(at: now))
    }

    /// The reports go to a new reader, who needs several sweeps before it judges.
    mutating func beganAnew() { earlySweeps = settlingSweeps }

    private var sweepDue: MonotonicInstant {
        guard let lastSweep, !isDoubtful || hasFailed, !isSweepUnfinished else {
            return MonotonicInstant(nanoseconds: 0)
        }
        let logsNothing: Bool = log?.isFull == true && !doesLogWrap
        return lastSweep.advanced(by: earlySweeps > 0 || logsNothing ? pace.heat : pace.sweep)
    }

    /// What is nearly due goes with this pass.
    private func isDue(_ instant: MonotonicInstant, at now: MonotonicInstant) -> Bool {
        now.advanced(by: pace.watch / 10) >= instant
    }

    /// Whether no sensor is asked for now, because that would begin to fetch the SDR again.
    func isResting(at now: MonotonicInstant) -> Bool { restsUntil.map { now < $0 } ?? false }

    /// How long the budget makes a pass wait.
    func wait(for pass: Pass, at now: MonotonicInstant) -> Duration { budget.wait(for: price(pass), at: now) }

    /// What may be asked now.
    func left(at now: MonotonicInstant) -> Int { budget.left(at: now) }

    /// How many SEL entries the pass may read besides.
    func entryLimit(for pass: Pass, at now: MonotonicInstant) -> Int {
        max(1, (budget.left(at: now) - price(pass)) / BMCCost.perEntry)
    }

    /// - Parameters:
    ///   - requests: that were sent again.
    ///   - effort: what was asked, also by a pass that failed.
    ///   - change: of the SEL; nil if it could not be looked at.
    mutating func ended(
        _ pass: Pass, began: MonotonicInstant, at now: MonotonicInstant, sensors: [SensorReading],
        entries: Int, change: SELStatus.Change?, beyond requests: Int, effort: BMCEffort = BMCEffort()
    ) {
        let (wasDue, hasNews): (Bool, Bool) = (
            confirms(at: began) || confirmation == nil, change == .appended || change == .cleared
        )
        let repeated: MonotonicInstant? =
            confirms(at: began) ? sensors.compactMap { sampleEnd(of: $0, at: began) }.min() : nil
        if wasDue, isDue(heatDue, at: began), confirmation == nil { heatDue = began.advanced(by: pace.heat) }
        if wasDue, pass == .sweep || confirmation != nil || isDue(watchDue, at: began) {
            watchDue = began.advanced(by: pace.watch)
        }
        if wasDue || pass == .sweep { confirmation = nil }
        hasFailed = change == nil
        if pass == .sweep {
            if !effort.isResumed { lastSweep = began }
            (isSweepUnfinished, wanted, other) = (effort.isUnfinished, effort.wanted, effort.other)
            sensorCount = max(sensorCount, sensors.count, effort.sensors)
            if !effort.isUnfinished { (isDoubtful, heldSince, earlySweeps) = (false, nil, max(0, earlySweeps - 1)) }
        }
        // The pass has read the sensors of new entries, unless it was short of time or budget.
        if effort.isSteady == false || hasNews && effort.isSteady == nil { (isDoubtful, confirmation) = (true, nil) }
        if hasNews || !effort.isComplete { earlySweeps = max(earlySweeps, 1) }
        let soonest: MonotonicInstant = now.advanced(by: min(pace.watch, BMCPace.loggedConfirmation))
        if watched.saw(sensors.filter { sampleEnd(of: $0, at: began) == nil }, at: began) {
            earlySweeps = settlingSweeps
            confirm(by: hasNews ? soonest : max(soonest, began.advanced(by: pace.watch)), at: now)
        } else if let repeated {
            confirm(by: min(soonest, repeated), at: now)
        }
        if hasFailed { earlySweeps = max(earlySweeps, settlingSweeps) }
        fetched(effort, isRead: !sensors.isEmpty, at: now)
        let isPart: Bool = effort.isResumed || effort.isUnfinished
        let made = !isPart && (effort.wanted == nil || effort.sensors > 0) ? pass : .look([])
        budget.charge(plain(made, asked: effort.sensors) + cost.beyond(effort, entries: entries) + requests, at: now)
    }

    private mutating func confirm(by due: MonotonicInstant, at now: MonotonicInstant) {
        // A sensor that flaps must not stop the sweeps.
        guard !isDoubtful, heldSince.map({ $0.age(at: now) < pace.watch * 2 }) ?? true else { return }
        confirmation = due
        if isDue(sweepDue, at: now) { heldSince = heldSince ?? now }
    }

    /// A pass has ended that was charged while it was still under way, as if it had gone well.
    mutating func endedLate(_ effort: BMCEffort, at now: MonotonicInstant) {
        fetched(effort, isRead: false, at: now)
        budget.charge(effort.sensors + cost.beyond(effort, entries: 0), at: now)
    }

    private mutating func fetched(_ effort: BMCEffort, isRead: Bool, at now: MonotonicInstant) {
        if effort.isFetchBroken {
            restsUntil = now.advanced(by: Self.rests[min(brokenFetches, Self.rests.count - 1)])
            brokenFetches += 1
        } else if isRead || effort.records > 0 {
            restsUntil = nil
            brokenFetches = 0
        }
    }

    /// When the next pass is wanted, from now: by schedule, and as the budget allows.
    func next(after began: MonotonicInstant, at now: MonotonicInstant) -> Duration {
        var due: MonotonicInstant = confirmation ?? min(sweepDue, heatDue)
        if confirmation == nil, watched.isRestless { due = min(due, watchDue) }
        if isResting(at: now) || hasFailed { due = began.advanced(by: pace.retry) }
        let schedule: Duration = due > now ? now.age(at: due) : .zero
        return max(schedule, wait(for: self.due(at: now.advanced(by: schedule)), at: now))
    }

    /// What a pass may cost. After a fetch of the SDR that broke off the next sweep begins with another.
    private func price(_ pass: Pass) -> Int {
        guard pass != .look([]) else { return cost.selLook }
        // The log is not left unread for sensors that no minute has room for.
        if pass == .sweep, let wanted { return wanted <= budget.perMinute ? wanted : cost.selLook }
        return plain(pass, asked: 0) + cost.inquiry + other
            + (pass == .sweep && brokenFetches > 1 ? BMCCost.longestFetch : 0)
    }

    /// What a pass costs that has its SDR and finds nothing new in the log.
    private func plain(_ pass: Pass, asked: Int) -> Int {
        switch pass {
        case .sweep: cost.selLook + cost.sensors(max(sensorCount, asked))
        case .look(let records):
            cost.selLook + (records.isEmpty && asked == 0 ? 0 : cost.sensors(max(records.count, asked)))
        }
    }
}
