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
    /// From FRU data, with each whole sweep.
    var parts: [Part]?
}

/// What a pass is to read.
struct BMCScope: Equatable, Sendable {
    /// SDR record ids; nil: every sensor; empty: none.
    var records: [Int]?
    /// Most SEL entries to read.
    var entryLimit = Int.max
    /// Most requests in all.
    var allowance = Int.max
    /// Records that a sweep reads in each of its passes.
    var watched: [Int] = []
    /// After this time a sweep pauses for the SEL; at half the deadline at the latest.
    var slice: Duration?
    /// The SEL is read only in the pass that finishes the sweep.
    var defersLog: Bool = false
    var readsInventory: Bool = false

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
    private var origin: SELOrigin = SELOrigin()
    private var collector: SensorCollector
    private var progress: SweepProgress = SweepProgress()
    private var inventory: FRUInventory = FRUInventory()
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
        collector = SensorCollector(target, workaroundFlags: workaroundFlags, end: end)
    }

    /// Has the pass that is under way close its session, and lets no other one begin.
    nonisolated func stop() { end.set() }

    /// Returns when no pass is under way. The compiler leaves out the wait for an actor whose function touches nothing.
    func rest() { hasRested = true }

    /// Reads the sensors of `scope`, or the next part of a slow sweep, and then the SEL.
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
        var effort = BMCEffort()
        allowance = scope.allowance
        let now: MonotonicInstant = MonotonicClock.now()
        let half: Duration = now.age(at: deadline) / 2
        let limits: SensorCollector.Limits = SensorCollector.Limits(
            pause: now.advanced(by: min(scope.slice ?? half, half)), latestPause: now.advanced(by: half),
            deadline: deadline, allowance: allowance)
        var batch: SensorBatch =
            scope.records.map { SensorBatch(priority: $0, isSweep: false) }
            ?? progress.batch(watching: scope.watched, at: now)
        let backoff: BridgeBackoff = collector.backoff
        let failure: BMCError? = scope.records == [] ? nil : collect(&batch, within: limits, &effort)
        if end.isSet { return BMCPass(sensors: .failure(mapping.error(.timeout)), sel: nil, effort: effort) }
        if let failure, failure.code.endsPass { return BMCPass(sensors: .failure(failure), sel: nil, effort: effort) }
        if scope.defersLog, failure == nil, !batch.pending.isEmpty {
            effort.isUnfinished = !progress.advance(to: batch, isOutdated: false, at: MonotonicClock.now())
            return BMCPass(effort: effort)
        }
        let cache = SDRCacheFile(path: target.cachePath)
        let table: SDRTable = tableWithOwnThresholds()
        var sel = selResult(
            deadline: deadline, restarts: restartsSEL, limit: scope.entryLimit,
            batch.samples.compactMap(table.disputed),
            effort: &effort
        ) { record in
            SELEntry(record, table: table, words: cache?.words(for: record) ?? SELWords(record))
        }
        if case .failure(let error) = sel {
            // The BMC itself failed, so neither the controllers behind it nor single sensors are to blame.
            if error.code.endsPass { collector.backoff = backoff }
            // Two sessions, and the second says who it is: what changes hands between them spoils that pass.
            if !isProved || (error.code.endsPass && progress.isUnderWay) {
                return BMCPass(sensors: .failure(error), sel: nil, effort: effort)
            }
        }
        if let failure { return BMCPass(sensors: .failure(failure), sel: sel, effort: effort) }
        let isSteady: Bool? = checkReference(after: &sel, within: limits, &effort)
        if batch.isSweep {
            effort.isResumed = progress.isUnderWay
            effort.isUnfinished = !progress.advance(to: batch, isOutdated: isSteady == false, at: MonotonicClock.now())
        }
        let isWhole: Bool = batch.isSweep && !effort.isUnfinished
        let samples: [SensorSample] = isWhole ? batch.samples : batch.prioritySamples
        guard isWhole || !samples.isEmpty else { return BMCPass(sel: sel, effort: effort) }
        let readings: Result<[SensorReading], BMCError> = Self.readings(
            samples, table: tableWithOwnThresholds(), mapping: mapping)
        if isWhole, scope.readsInventory, case .success(let sensors) = readings { inventory.swept(sensors, at: now) }
        return BMCPass(sensors: readings, sel: sel, effort: effort, parts: isWhole ? inventory.parts : nil)
    }

    private func tableWithOwnThresholds() -> SDRTable {
        var table: SDRTable = collector.currentTable()
        guard !ownThresholds.isEmpty, let cache = SDRCacheFile(path: target.cachePath) else { return table }
        for (record, thresholds) in ownThresholds {
            if let answer = thresholds.answer, let sensor = cache.sensor(record: record, with: answer) {
                table.replace(sensor)
            }
        }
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
    private func afford(_ batch: SensorBatch, _ effort: inout BMCEffort) -> Result<Void, BMCError> {
        let cache = SDRCacheFile(path: target.cachePath)
        let sensors = batch.pending.reduce(0) { $0 + Int($1.shareCount) }
        var price = cost.selLook + cost.sensors(sensors)
        let worst = max(price, cost.fetching((cache?.recordCount()).map { $0 * 2 } ?? BMCCost.mostRecords))
        guard allowance < worst else { return .success(()) }
        price += cost.inquiry
        if price <= allowance {
            effort.other += cost.inquiry
            do throws(BMCError) {
                let session = try BMCSession(target, workaroundFlags: workaroundFlags, mapping: mapping)
                let missing = try session.missingRecords(cache: target.cachePath)
                if missing > 0 { price = cost.inquiry + cost.fetching(missing) }
            } catch {
                return .failure(error)
            }
        }
        guard price > allowance else { return .success(()) }
        effort.wanted = price
        return .failure(mapping.overBudget(price))
    }

    // MARK: - Sensors

    private func collect(
        _ batch: inout SensorBatch, within limits: SensorCollector.Limits, _ effort: inout BMCEffort
    ) -> BMCError? {
        defer { if effort.records > 0 { ownThresholds = [:] } }
        batch.use(collector.currentTable())
        do throws(BMCError) {
            try afford(batch, &effort).get()
            try collector.collect(&batch, within: limits, &effort)
            return nil
        } catch {
            return end.isSet ? error : diagnoseCache(diagnose(error))
        }
    }

    /// After new SEL entries on a slow BMC, reads the reference sensors and records the result in the SEL's status.
    ///
    /// - Returns: whether they are steady; nil if they were not read.
    private func checkReference(
        after result: inout Result<BMCPass.SEL, BMCError>, within limits: SensorCollector.Limits,
        _ effort: inout BMCEffort
    ) -> Bool? {
        let reference: ReferenceSensors = progress.reference
        guard case .success(var sel) = result, sel.status.change != .first, !sel.entries.isEmpty,
            !reference.records.isEmpty, end.now() < limits.latestPause,
            cost.total(effort) + cost.sensors(reference.records.count + 1) <= allowance
        else { return nil }
        var batch: SensorBatch = SensorBatch(priority: reference.records, isSweep: false)
        // Sensors that cannot be read are not steady.
        try? collector.collect(&batch, within: limits, &effort)
        sel.status.sensorsSteady = reference.areSteady(in: batch.samples)
        result = .success(sel)
        return sel.status.sensorsSteady
    }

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

    /// Takes a quarter of a second, and none of the requests that the next sweep may need.
    private func readInventory(_ session: BMCSession) {
        let now: MonotonicInstant = MonotonicClock.now()
        let (path, end, reserve): (String, PassEnd, Int) = (
            target.cachePath, end, cost.selLook + cost.sensors(collector.currentTable().count)
        )
        inventory.advance(
            at: now, devices: { SDRCacheFile(path: path)?.fruDevices() ?? [] },
            while: {
                now.age(at: end.now()) < .milliseconds(250) && session.allowance - session.requests > 2 * reserve
            },
            read: session.fruData)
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
            session.allowance = BMCCost.log + max(0, allowance - cost.total(effort))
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
            var status: SELStatus = look.status
            session.allowance = max(session.allowance, session.requests + SELOrigin.requests)
            origin.stamp(&status, from: session, at: now, wall: WallClock.now)
            if look.status.change == .unchanged { readInventory(session) }
            return .success(
                BMCPass.SEL(
                    news: news?.entries(decode) ?? [], newsChange: news?.status.change, status: status,
                    entries: look.entries(decode), shortfall: look.shortfall))
        } catch {
            return .failure(effort.log == 0 ? diagnose(error) : error)
        }
    }
}
