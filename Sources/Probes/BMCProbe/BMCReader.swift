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
    /// `records` count only if the reference sensors are steady.
    var confirms: Bool = false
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
    nonisolated let callers: Callers = Callers()
    private nonisolated let end = PassEnd()
    private var tracker = SELTracker()
    private var origin: SELOrigin = SELOrigin()
    private var collector: SensorCollector
    private var progress: SweepProgress = SweepProgress()
    private var inventory: FRUInventory = FRUInventory()
    /// A session status of "success" says nothing about a failure and costs the BMC half a session until that times
    /// out: it is not asked again before.
    private var nextDiagnosis = MonotonicInstant(nanoseconds: 0)
    private let link: KeptSession
    /// Requests that `logChanges` may still make, and has made since the last pass.
    private var idle: (allowed: Int, made: Int) = (0, 0)
    private var loggedAt: MonotonicInstant = MonotonicClock.now()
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

    /// - Parameter logInterval: how often `logChanges` will ask; nil closes the session after each pass.
    /// - Throws: `BMCError` with code `configuration`.
    init(_ target: BMCTarget, logInterval: Duration? = nil) throws(BMCError) {
        try target.validate()
        self.target = target
        cost = BMCCost(isLAN: target.isLAN)
        mapping = BMCErrorMapping(target: target)
        workaroundFlags = try WorkaroundFlags.mask(of: target)
        link = KeptSession(target, workaroundFlags: workaroundFlags)
        if let logInterval { link.expectRequests(every: logInterval) }
        collector = SensorCollector(
            target, workaroundFlags: workaroundFlags, link: link, end: end,
            ids: SensorIDs(directory: logInterval == nil ? nil : target.cacheDirectory))
    }

    /// Has the pass that is under way close its session, and lets no other one begin.
    nonisolated func stop() {
        end.set()
        callers.announce()
    }

    /// Closes the session, once no pass is under way.
    func rest() {
        idle.allowed = 0
        link.close()
    }

    /// Asks for the state of the SEL until a pass is needed: for news, or to report an error.
    func logChanges(every interval: Duration) async {
        while !Task.isCancelled {
            let rest: Duration = interval - min(interval, loggedAt.age(at: MonotonicClock.now()))
            if callers.areWaiting || end.isSet {
                try? await Task.sleep(for: interval)
                continue
            }
            guard !callers.arrive(within: rest) else { continue }
            loggedAt = MonotonicClock.now()
            guard idle.allowed >= cost.selLook, !end.isSet else {
                link.close()
                continue
            }
            defer { if !link.lasts { link.close() } }
            if isLogUnchanged() { continue }
            idle.allowed = 0
            return
        }
    }

    private func isLogUnchanged() -> Bool {
        var requests: Int = link.isOpen ? 0 : cost.session + 1
        defer { idle = (idle.allowed - requests, idle.made + requests) }
        do throws(BMCError) {
            let session: BMCSession = try link.open()
            session.allow(BMCCost.log)
            defer { requests += session.requests }
            var trial: SELTracker = tracker
            let deadline: MonotonicInstant = loggedAt.advanced(by: target.sessionTimeout)
            let look: SELLook = try SELReader(source: session, mapping: mapping, deadline: deadline, entryLimit: 1)
                .look(&trial)
            if look.shortfall?.code == .timeout { link.close() }
            guard look.status.change == .unchanged, look.shortfall == nil else { return false }
            tracker = trial
            return true
        } catch {
            link.close()
            return false
        }
    }

    /// Reads the sensors of `scope`, or the next part of a sweep; then the SEL, and the sensors of its new entries.
    ///
    /// - Parameter restartsSEL: report the log from its beginning, as at the first pass.
    func pass(deadline: MonotonicInstant, restartsSEL: Bool, scope: BMCScope = .everything) -> BMCPass {
        defer { callers.served() }
        allowance = scope.allowance - idle.made
        var pass: BMCPass = read(deadline: deadline, restartsSEL: restartsSEL, scope: scope)
        let isAnswering: Bool = if case .success = pass.sel { true } else { false }
        if !link.lasts || !isAnswering { link.close() }
        let made: Int = idle.made
        (idle, loggedAt) = ((isAnswering ? allowance - cost.total(pass.effort) : 0, 0), MonotonicClock.now())
        pass.effort.idle = made
        return pass
    }

    private func read(deadline: MonotonicInstant, restartsSEL: Bool, scope: BMCScope) -> BMCPass {
        guard !end.isSet else { return BMCPass(sensors: .failure(mapping.error(.timeout)), sel: nil) }
        do throws(BMCError) {
            try IPMIMonitoring.start()
            if !link.isOpen { try checkDevice() }
            if !link.isOpen || scope.records == nil { try prepareCache() }
        } catch {
            return BMCPass(sensors: .failure(error), sel: nil)
        }
        var effort = BMCEffort()
        let now: MonotonicInstant = MonotonicClock.now()
        let half: Duration = now.age(at: deadline) / 2
        let limits: SensorCollector.Limits = SensorCollector.Limits(
            pause: now.advanced(by: min(scope.slice ?? half, half)), latestPause: now.advanced(by: half),
            deadline: deadline, allowance: allowance)
        var batch: SensorBatch =
            scope.records.map { SensorBatch(priority: progress.reference.accompanying($0), isSweep: false) }
            ?? progress.batch(watching: scope.watched, at: now)
        let backoff: BridgeBackoff = collector.backoff
        let failure: BMCError? = scope.records == [] ? nil : collect(&batch, within: limits, &effort)
        if end.isSet { return BMCPass(sensors: .failure(mapping.error(.timeout)), sel: nil, effort: effort) }
        if let failure, failure.code.endsPass { return BMCPass(sensors: .failure(failure), sel: nil, effort: effort) }
        if scope.defersLog, failure == nil, !batch.pending.isEmpty {
            effort.isUnfinished = !progress.advance(to: batch, isOutdated: false, at: MonotonicClock.now())
            return BMCPass(effort: effort)
        }
        var named: [Int] = []
        var sel: Result<BMCPass.SEL, BMCError> = selResult(
            deadline: deadline, restarts: restartsSEL, limit: scope.entryLimit, named: &named, effort: &effort)
        if case .failure(let error) = sel {
            // The BMC itself failed, so neither the controllers behind it nor single sensors are to blame.
            if error.code.endsPass { collector.backoff = backoff }
            // The library's session may have been with another BMC.
            if (target.isBound && effort.log == 0) || (error.code.endsPass && progress.isUnderWay) {
                return BMCPass(sensors: .failure(error), sel: nil, effort: effort)
            }
        }
        if let failure { return BMCPass(sensors: .failure(failure), sel: sel, effort: effort) }
        if case .success(var log) = sel {
            let hasNews: Bool = log.status.change != .first && !log.entries.isEmpty
            if hasNews || scope.confirms {
                effort.isSteady = readAgain(named, into: &batch, within: limits, &effort)
                if hasNews { log.status.sensorsSteady = effort.isSteady }
                sel = .success(log)
            }
            askThresholds(of: batch.samples.compactMap(tableWithOwnThresholds().disputed), &effort)
        }
        let isSteady: Bool? = effort.isSteady
        if scope.confirms, isSteady != true, !batch.isSweep {
            effort.isSteady = false
            return BMCPass(sel: sel, effort: effort)
        }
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
        let sensors = batch.pending.reduce(0) { $0 + Int($1.shareCount) }
        var price = cost.selLook + cost.sensors(sensors)
        let worst = max(price, cost.fetching(collector.recordCount.map { $0 * 2 } ?? BMCCost.mostRecords))
        guard allowance < worst else { return .success(()) }
        price += cost.inquiry
        if price <= allowance {
            effort.other += cost.inquiry
            do throws(BMCError) {
                let missing = try link.open().missingRecords(cache: target.cachePath)
                if missing > 0 { price = cost.inquiry + cost.fetching(missing) }
            } catch {
                link.close()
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

    /// Reads the sensors that new SEL entries name, and the reference sensors.
    ///
    /// - Returns: whether those are steady; nil if time or budget allowed no reading.
    private func readAgain(
        _ named: [Int], into batch: inout SensorBatch, within limits: SensorCollector.Limits, _ effort: inout BMCEffort
    ) -> Bool? {
        let reference: ReferenceSensors = progress.reference
        let records: [Int] = named + reference.records.filter { !named.contains($0) }
        guard named.count <= SensorWatch.limit else { return false }
        guard !reference.records.isEmpty, end.now() < limits.latestPause,
            cost.total(effort) + cost.sensors(records.count + 1) <= allowance
        else { return nil }
        var again: SensorBatch = SensorBatch(priority: records, isSweep: false)
        // Sensors that cannot be read are not steady.
        try? collector.collect(&again, within: limits, &effort)
        batch.add(newer: again, of: reference.accompanying(named))
        return again.pending.isEmpty && reference.areSteady(in: again.samples)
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
    private func askThresholds(of sensors: [SDRSensor], _ effort: inout BMCEffort) {
        let now = MonotonicClock.now()
        let due = sensors.filter { sensor in
            ownThresholds[sensor.recordID].map { $0.askedAt.age(at: now) >= Self.thresholdPatience } ?? true
        }
        let left: Int = allowance - cost.total(effort) - cost.inquiry
        guard !due.isEmpty, left > 0, let session: BMCSession = try? link.open() else { return }
        session.allow(left)
        defer { effort.other += cost.inquiry + session.requests }
        for sensor in due.prefix(min(Self.thresholdQuestions, left)) {
            do throws(BMCError) {
                let answer = try session.thresholds(ofSensor: sensor.sensorNumber)
                ownThresholds[sensor.recordID] = Thresholds(answer: answer, askedAt: now)
            } catch {
                if error.code.endsPass { return link.close() }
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
            read: session.fruData, version: { try? session.firmwareVersion() })
    }

    // MARK: - SEL

    /// - Parameter named: gets the sensors of new entries, by SDR record id.
    private func selResult(
        deadline: MonotonicInstant, restarts: Bool, limit: Int, named: inout [Int], effort: inout BMCEffort
    ) -> Result<BMCPass.SEL, BMCError> {
        do throws(BMCError) {
            let session: BMCSession = try link.open()
            session.allow(BMCCost.log - 1 + max(0, allowance - cost.total(effort)))
            // One is for the GUID.
            defer { effort.log = session.requests + 1 }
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
            if session.hasFailed { link.close() }
            var sel: BMCPass.SEL = BMCPass.SEL(
                newsChange: news?.status.change, status: status, entries: [], shortfall: look.shortfall)
            guard !look.records.isEmpty || news?.records.isEmpty == false else { return .success(sel) }
            let cache = SDRCacheFile(path: target.cachePath)
            let table: SDRTable = tableWithOwnThresholds()
            func decode(_ record: SELRecord) -> SELEntry {
                SELEntry(record, table: table, words: cache?.words(for: record) ?? SELWords(record))
            }
            (sel.news, sel.entries) = (news?.entries(decode) ?? [], look.entries(decode))
            if status.change != .first { named = Set(look.records.compactMap(table.readableRecord)).sorted() }
            return .success(sel)
        } catch {
            link.close()
            return .failure(effort.log == 0 ? diagnose(error) : error)
        }
    }
}
