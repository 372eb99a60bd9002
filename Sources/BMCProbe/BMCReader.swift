internal import CFreeIPMIRead
internal import Dispatch
internal import HealthModel
internal import LinuxAccess

/// What one pass over a BMC brought. Sensors and SEL succeed or fail each for itself.
struct BMCPass: Sendable {
    struct SEL: Sendable {
        /// Entries that came since the pass before, found while the log was to be reported from the beginning.
        var news: [SELEntry] = []
        var newsChange: SELStatus.Change?
        var status: SELStatus
        var entries: [SELEntry]
        var shortfall: BMCError?
    }

    /// nil where only the SEL was looked at.
    var sensors: Result<[SensorReading], BMCError>?
    /// nil where the SEL was not looked at, because the BMC cannot be reached at all.
    var sel: Result<SEL, BMCError>?
    /// What the BMC was asked for.
    var effort = BMCEffort()
}

/// What a pass is to read.
struct BMCScope: Equatable, Sendable {
    /// SDR record ids; nil: every sensor; empty: none.
    var records: [Int]?
    /// Most SEL entries to read.
    var entryLimit = Int.max
    /// Most requests in all.
    var allowance = Int.max

    static let everything = BMCScope()
}

/// The only one that calls the C libraries: one call at a time, on a queue of its own, because each may block for
/// seconds.
actor BMCReader {
    private let executor = QueueExecutor(label: "forewarn.bmc")
    nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

    private let target: BMCTarget
    private let mapping: BMCErrorMapping
    private let workaroundFlags: UInt32
    private let cost: BMCCost
    /// Most requests of the pass that is under way.
    private var allowance = 0
    private nonisolated let end = PassEnd()
    private var hasRested = false
    private var tracker = SELTracker()
    private var decoded: (file: FileFacts, table: SDRTable)?
    /// A session status of "success" says nothing about a failure and costs the BMC half a session until that times
    /// out: it is not asked again before.
    private var nextDiagnosis = MonotonicInstant(nanoseconds: 0)
    /// In this pass the BMC of `target.guid` has answered, or any may.
    private var isProved = false
    private static let diagnosisInterval = Duration.seconds(60)
    /// By SDR record id, what the BMC answered when it was asked for the thresholds of a sensor (`SensorSample.contradicts`).
    private var ownThresholds: [UInt16: Thresholds] = [:]
    /// Of so many sensors in one pass, and of each again after so long.
    private static let thresholdQuestions = 8
    private static let thresholdPatience = Duration.seconds(60)

    private struct Thresholds {
        /// nil: it did not tell.
        var answer: [UInt8]?
        var askedAt: MonotonicInstant
    }

    /// - Throws: `BMCError` with code `configuration`.
    init(_ target: BMCTarget) throws(BMCError) {
        try target.validate()
        self.target = target
        cost = BMCCost(isLAN: target.isLAN)
        mapping = BMCErrorMapping(target: target)
        workaroundFlags = try WorkaroundFlags.mask(of: target)
    }

    /// Has the pass that is under way close its session, and lets no other one begin.
    nonisolated func stop() { end.set() }

    /// Returns when no pass is under way. The compiler leaves out the wait for an actor whose function touches nothing.
    func rest() { hasRested = true }

    /// Reads everything once.
    ///
    /// - Parameter restartsSEL: report the log from its beginning, as at the first pass.
    func pass(deadline: MonotonicInstant, restartsSEL: Bool, scope: BMCScope = .everything) -> BMCPass {
        guard !end.isSet else { return BMCPass(sensors: .failure(mapping.error(.timeout)), sel: nil) }
        do throws(BMCError) {
            try IPMIMonitoring.start()
            try checkDevice()
            try prepareCache()
        } catch {
            return BMCPass(sensors: .failure(error), sel: nil)
        }
        let cacheBefore = try? FileFacts.read(target.cachePath)
        var effort = BMCEffort()
        allowance = scope.allowance
        let samples =
            scope.records == []
            ? nil
            : afford(scope, &effort).flatMap { sweep(deadline: deadline, records: scope.records, effort: &effort) }
        if end.isSet { return BMCPass(sensors: .failure(mapping.error(.timeout)), sel: nil, effort: effort) }
        let cache = SDRCacheFile(path: target.cachePath)
        let records = cache?.recordCount()
        // Another cache than before: it was filled in this pass.
        if case .success = samples, let records, cacheBefore != (try? FileFacts.read(target.cachePath)) {
            effort.records = records
            ownThresholds = [:]
        }
        if case .failure(let error) = samples, error.code.endsPass {
            return BMCPass(sensors: .failure(error), sel: nil, effort: effort)
        }
        var table = currentTable()
        for (record, thresholds) in ownThresholds {
            if let answer = thresholds.answer, let sensor = cache?.sensor(record: record, with: answer) {
                table.replace(sensor)
            }
        }
        let disputed = ((try? samples?.get()) ?? []).compactMap { table.disputed($0) }
        let sel = selResult(
            deadline: deadline, restarts: restartsSEL, limit: scope.entryLimit, disputed, effort: &effort
        ) { record in
            SELEntry(record, table: table, words: cache?.words(for: record) ?? SELWords(record))
        }
        for sensor in disputed {
            guard let answer = ownThresholds[sensor.recordID]?.answer else { continue }
            if let sensor = cache?.sensor(record: sensor.recordID, with: answer) { table.replace(sensor) }
        }
        // Two sessions, and the second says who it is: what changes hands between them spoils that pass.
        if !isProved, case .failure(let error) = sel {
            return BMCPass(sensors: .failure(error), sel: nil, effort: effort)
        }
        return BMCPass(
            sensors: samples?.flatMap { Self.readings($0, table: table, mapping: mapping) }, sel: sel, effort: effort)
    }

    /// Empty without a valid cache. Decoded once for each file: libfreeipmi builds an object for every field that it is asked.
    private func currentTable() -> SDRTable {
        let file = try? FileFacts.read(target.cachePath)
        if let decoded, decoded.file == file { return decoded.table }
        decoded = nil
        guard let file, let table = SDRCacheFile(path: target.cachePath)?.table() else { return SDRTable([]) }
        decoded = (file, table)
        return table
    }

    // MARK: - Before the first request

    private func checkDevice() throws(BMCError) {
        guard case .openIPMI(let device) = target.transport else { return }
        let number = fwbr_try_device(device)
        guard number != 0 else { return }
        let error = SystemCallError(operation: "open", subject: device, errno: number)
        throw mapping.error(error.isPermissionDenied ? .permission : .noDevice, detail: error.name)
    }

    private func prepareCache() throws(BMCError) {
        let number = fwbr_make_private_directory(target.cacheDirectory)
        guard number != 0 else { return }
        let error = SystemCallError(operation: "make", subject: target.cacheDirectory, errno: number)
        throw mapping.error(.sdrCache, detail: error.name)
    }

    /// The library cannot be stopped while it fetches the SDR, so the price of the sensors is found out before they are asked for.
    private func afford(_ scope: BMCScope, _ effort: inout BMCEffort) -> Result<Void, BMCError> {
        let cache = SDRCacheFile(path: target.cachePath)
        let table = currentTable()
        let sensors = (scope.records ?? table.readable).reduce(0) {
            $0 + Int(table.sensor(record: UInt16(truncatingIfNeeded: $1))?.shareCount ?? 1)
        }
        var price = cost.selLook + cost.sensors(sensors)
        let worst = max(price, cost.fetching((cache?.recordCount()).map { $0 * 2 } ?? BMCCost.mostRecords))
        guard scope.allowance < worst else { return .success(()) }
        price += cost.inquiry
        if price <= scope.allowance {
            effort.other += cost.inquiry
            do throws(BMCError) {
                let session = try BMCSession(target, workaroundFlags: workaroundFlags, mapping: mapping)
                let missing = try session.missingRecords(cache: target.cachePath)
                if missing > 0 { price = cost.inquiry + cost.fetching(missing) }
            } catch {
                return .failure(diagnose(error))
            }
        }
        guard price > scope.allowance else { return .success(()) }
        effort.wanted = price
        return .failure(tooDear(price))
    }

    private func tooDear(_ price: Int) -> BMCError {
        mapping.error(.budget, detail: "a pass over its sensors takes \(price) now")
    }

    /// Requests that the pass may still make beyond a plain look at the log.
    private func spare(after effort: BMCEffort) -> Int {
        allowance - cost.selLook - (effort.sensors > 0 ? cost.sensors(effort.sensors) : 0)
            - cost.beyond(effort, entries: 0)
    }

    // MARK: - Sensors

    private func sweep(
        deadline: MonotonicInstant, records: [Int]?, effort: inout BMCEffort
    ) -> Result<[SensorSample], BMCError> {
        let sweep = SensorSweep(
            target: target, workaroundFlags: workaroundFlags, mapping: mapping, deadline: deadline, end: end,
            records: records)
        let kept = KeptCache(target.cachePath)
        let outcome = withoutSilencers(sweep.outcome(), sweep, &effort)
        effort.sensors += outcome.asked
        guard case .failure(let error) = outcome.samples else { return outcome.samples }
        if kept.restore(), !end.isSet, !error.code.precludesFetch {
            effort.isFetchBroken = !kept.wasValid || isCacheOutdated(&effort)
        }
        return .failure(end.isSet ? error : diagnoseCache(diagnose(error)))
    }

    /// False if the BMC does not answer: it is then read again as soon as it is back.
    private func isCacheOutdated(_ effort: inout BMCEffort) -> Bool {
        effort.other += cost.inquiry
        let session: BMCSession? = try? BMCSession(target, workaroundFlags: workaroundFlags, mapping: mapping)
        return ((try? session?.missingRecords(cache: target.cachePath)) ?? 0) > 0
    }

    /// Goes on after a sensor that answers with an error, and leaves it out: one that is busy or broken must not hide the others.
    private func withoutSilencers(
        _ first: SensorSweep.Outcome, _ sweep: SensorSweep, _ effort: inout BMCEffort
    ) -> SensorSweep.Outcome {
        var (outcome, sweep, samples) = (first, sweep, first.early)
        var isAnswering = !first.early.isEmpty
        for turn in 0..<Self.sparedSensors {
            // Without its cache the library got the error before it came to the sensors. Where none was read yet it may be
            // the first of them: tried once, because a BMC that refuses everybody says the same.
            guard case .failure(let error) = outcome.samples, [.bmcError, .busy].contains(error.code),
                isAnswering || turn == 0, !outcome.early.isEmpty || error.code == .bmcError, !end.isSet,
                end.now() < sweep.deadline,
                let table = SDRCacheFile(path: target.cachePath)?.table()
            else { return outcome }
            let records = sweep.records ?? table.readable
            let last = outcome.early.last { records.contains($0.recordID) }?.recordID
            let count = outcome.early.count { $0.recordID == last }
            let share = last.flatMap { table.sensor(record: UInt16(truncatingIfNeeded: $0))?.shareCount } ?? 1
            guard let rest = SensorSweep.rest(of: records, after: last, isWhole: count >= Int(share)),
                isAnswering || !rest.isEmpty
            else { return outcome }
            let lack = cost.sensors(outcome.asked) + cost.sensors(rest.count + 1) - spare(after: effort)
            guard lack <= 0 else {
                effort.wanted = allowance + lack
                outcome.samples = .failure(tooDear(allowance + lack))
                return outcome
            }
            effort.sensors += outcome.asked
            let silent = records[records.count - rest.count - 1]
            if silent != last, let sensor = table.sensor(record: UInt16(truncatingIfNeeded: silent)) {
                samples.append(SensorSample(unreadable: sensor))
            }
            guard !rest.isEmpty else { return SensorSweep.Outcome(samples: .success(samples)) }
            sweep.records = rest
            effort.other += cost.sensors(1)
            outcome = sweep.outcome()
            samples += outcome.early
            isAnswering = isAnswering || !outcome.early.isEmpty
            if case .success(let found) = outcome.samples { outcome.samples = .success(samples + found) }
        }
        return outcome
    }

    /// More of them are no trouble of sensors.
    private static let sparedSensors = 8

    /// Both libraries say "internal IPMI error" to a BMC without a free session and to an unknown cipher suite.
    private func diagnose(_ error: BMCError) -> BMCError {
        guard case .lan(let session) = target.transport, error.code == .bmcError,
            MonotonicClock.now() >= nextDiagnosis
        else {
            return error
        }
        let status = fwbr_open_session_status(
            session.host, session.privilege.ipmiNumber, UInt8(truncatingIfNeeded: session.cipherSuite),
            Int32(clamping: target.retransmissionTimeout.cMilliseconds))
        if status == 0 { nextDiagnosis = MonotonicClock.now().advanced(by: Self.diagnosisInterval) }
        return mapping.sessionStatus(status) ?? error
    }

    /// The library reports a cache that can be neither read nor replaced as "internal error".
    private func diagnoseCache(_ error: BMCError) -> BMCError {
        guard error.code == .bmcError || error.code == .unreachable,
            SDRCacheFile(path: target.cachePath) == nil
        else { return error }
        let number = fwbr_remove_cache(target.cachePath)
        guard number != 0 else { return error }
        let cause = SystemCallError(operation: "remove", subject: target.cachePath, errno: number)
        return mapping.error(.sdrCache, detail: cause.name)
    }

    /// A BMC without a single sensor is not one whose sensors are all well.
    static func readings(
        _ samples: [SensorSample], table: SDRTable, mapping: BMCErrorMapping
    ) -> Result<[SensorReading], BMCError> {
        guard table.count > 0 || samples.isEmpty else { return .failure(mapping.error(.sdrCache, detail: "not valid")) }
        let readings = samples.compactMap { SensorReading($0, table: table) }
        guard !readings.isEmpty else { return .failure(mapping.error(.bmcError, detail: "it has no sensors")) }
        return .success(readings)
    }

    /// Who does not answer is judged by the SDR.
    private func askThresholds(of sensors: [SDRSensor], _ session: BMCSession) {
        let now = MonotonicClock.now()
        let due = sensors.filter { sensor in
            ownThresholds[sensor.recordID].map { $0.askedAt.age(at: now) >= Self.thresholdPatience } ?? true
        }
        for sensor in due.prefix(min(Self.thresholdQuestions, session.allowance - BMCCost.log)) {
            do throws(BMCError) {
                let answer = try session.thresholds(ofSensor: sensor.sensorNumber)
                ownThresholds[sensor.recordID] = Thresholds(answer: answer, askedAt: now)
            } catch {
                if error.code.endsPass { return }
                ownThresholds[sensor.recordID, default: Thresholds(askedAt: now)].askedAt = now
            }
        }
    }

    // MARK: - SEL

    private func proveIdentity(_ session: BMCSession) throws(BMCError) {
        guard let wanted = target.guid else { return }
        let found = try session.systemGUID()
        // So answers one that has just restarted.
        guard found.contains(where: { $0 != "0" }) else {
            throw mapping.error(.busy, detail: "it does not know its GUID yet")
        }
        guard found == wanted else { throw mapping.error(.anotherBMC, detail: "GUID \(found), not \(wanted)") }
        isProved = true
    }

    private func selResult(
        deadline: MonotonicInstant, restarts: Bool, limit: Int, _ disputed: [SDRSensor], effort: inout BMCEffort,
        decode: (SELRecord) -> SELEntry
    ) -> Result<BMCPass.SEL, BMCError> {
        isProved = target.guid == nil
        do throws(BMCError) {
            let session = try BMCSession(target, workaroundFlags: workaroundFlags, mapping: mapping)
            session.allowance = BMCCost.log + max(0, spare(after: effort))
            defer { effort.log = session.requests }
            try proveIdentity(session)
            askThresholds(of: disputed, session)
            // A tenth of what is left is for the end of the session: a piece of the log that lands too late is read
            // again from the beginning, and a slow BMC would never come to the end.
            let now = MonotonicClock.now()
            let reader = SELReader(
                source: session, mapping: mapping, deadline: now.advanced(by: now.age(at: deadline) * 9 / 10),
                entryLimit: min(limit, max(1, session.allowance - session.requests - BMCCost.log)), clock: end.now)
            let (look, news) = try reader.look(&tracker, restarts: restarts)
            return .success(
                BMCPass.SEL(
                    news: news?.records.map(decode) ?? [], newsChange: news?.status.change, status: look.status,
                    entries: look.records.map(decode), shortfall: look.shortfall))
        } catch {
            return .failure(error)
        }
    }
}
