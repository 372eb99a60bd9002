internal import HealthModel

/// Follows the BMC's system event log (SEL).
///
/// A fatal entry latches until it is acknowledged, however old: a node that was fenced for bad memory must not come back
/// healthy. Other entries raise a suspicion, and only when they are new.
struct EventLogTracker: Sendable {
    private(set) var acknowledged: SELAcknowledgement
    /// By finding ID.
    private(set) var suspicions: [String: LogSuspicion] = [:]
    /// By finding ID: whether the log still asserts it.
    private(set) var isAsserted: [String: Bool] = [:]
    private var modules: AssertedModules = AssertedModules()
    private var position: Position = Position()
    private var status: SELStatus?
    /// Outlasts the replacement of `acknowledged`, which stores it.
    private var wraps: Bool?
    /// The next entries may have been written while the BMC malfunctioned.
    private var followsMalfunction: Bool = false
    /// By probe: fatal entries that wait for a sweep to show whether the BMC works.
    private var waiting: [String: (entries: [SELEntry], since: MonotonicInstant)] = [:]
    private static let longestWait: Duration = .seconds(60)

    /// What was read since the log was last erased.
    private struct Position: Sendable {
        var newest: (recordID: Int, timestamp: Int64?) = (0, nil)
        /// May be later than `newest`, because IDs wrap and clocks are set back.
        var latestFatal: Int64?
        var readIDs: Set<UInt16> = []
        var plausibility: SELPlausibility = SELPlausibility()
        var shortOfSpace: (since: MonotonicInstant, seen: MonotonicInstant)?

        mutating func read(_ event: LogEvent) {
            let entry = event.entry
            readIDs.insert(UInt16(truncatingIfNeeded: entry.recordID))
            if event.isFatal { latestFatal = [latestFatal, entry.timestamp].compactMap(\.self).max() }
            if entry.recordID >= newest.recordID { newest = (entry.recordID, entry.timestamp) }
        }
    }

    init(_ memory: AssessorMemory) {
        acknowledged = memory.acknowledged
        // On a first installation, or after the state was lost, the existing entries are history.
        if acknowledged == .none, memory.latches.isEmpty { acknowledged.firstLook = SELFirstLook() }
    }

    // MARK: - Reports

    mutating func received(_ pass: ProbePass, isNew: Bool, _ sensors: SensorTracker, latches: inout LatchStore) {
        guard !pass.isFromExtension else { return }
        let statuses = pass.readings.logStatuses
        let waited = waiting[pass.probe]?.entries.map(\.recordID) ?? []
        let entries = dueEntries(in: pass, isSweep: isNew && pass.isSweep, statuses, sensors)
            .sorted { ($0.recordID, $0.timestamp ?? 0, $0.event) < ($1.recordID, $1.timestamp ?? 0, $1.event) }
        // Of two statuses in one report, the later one counts.
        let status = statuses.max { ($0.lastAddition, $0.entries) < ($1.lastAddition, $1.entries) }
        let change = statuses.contains { $0.change == .cleared } ? .cleared : status?.change
        let isPlausible = sensors.malfunctions[pass.probe] == nil
        if let status {
            // Deleting one record also changes the erase time, so it counts only when the log is read from its start.
            let wasErased =
                change == .first && isPlausible && acknowledged.lastErase ?? status.lastErase != status.lastErase
            record(status, isNewLog: change == .cleared || wasErased, at: pass.instant)
            if change == .cleared, isPlausible { acknowledged.firstLook?.lastErase = nil }
            if change == .first { acknowledged.sawBeginning(entries, status) }
        }
        let events = entries.map { LogEvent($0, of: pass.probe, sensors) }
        position.plausibility.append(events.filter { $0.rule != nil && $0.isAssertion }.map(\.entry))
        for event in events {
            defer { position.read(event) }
            let entry = event.entry
            for ended in RuleBook.rules(endedBy: entry).map({ FindingTrack.id(rule: $0, component: event.component) }) {
                (isAsserted[ended], suspicions[ended]) = (false, nil)
            }
            let found = waited.contains(entry.recordID) ? .appended : change
            guard let rule = event.rule, var age = age(of: entry, rule, found, lastErase: status?.lastErase ?? 0) else {
                continue
            }
            let id: String = FindingTrack.id(rule: rule, component: event.component)
            let stands: Bool = modules.stands(id, after: entry)
            isAsserted[id] = stands
            guard event.isAssertion else {
                if stands { continue }
                if !rule.latches { latches.remove(id) }
                suspicions = suspicions.filter { !$1.isEnded(by: entry) }
                continue
            }
            let isTrusted =
                (isPlausible || change == .first) && !acknowledged.disbelieved.contains(entry.recordID)
                && position.plausibility.isBelievable(entry, sensorCount: sensors.count(of: pass.probe))
            if age == .old && !isPlausible || [.old, .new].contains(age) && followsMalfunction { age = .unverified }
            asserted(event, rule, age: age, isTrusted: isTrusted, at: pass.instant, latches: &latches)
        }
        if let change, change != .first || pass.isComplete { acknowledged.endLooks() }
        let isReadToEnd = status != nil && pass.isComplete && waiting[pass.probe] == nil
        followsMalfunction = !isPlausible || followsMalfunction && !isReadToEnd
    }

    /// A sensor that keeps reading normally ends the suspicions about it.
    mutating func sensorsWereRead(_ sensors: [EvaluatedSensor], _ configuration: AssessorConfiguration) {
        for (id, var suspicion) in suspicions {
            guard let verdict = sensors.first(where: { $0.key == suspicion.sensor })?.verdict,
                verdict.quality == .plausible
            else { continue }
            suspicion.sensorWasRead(bad: verdict.bad[suspicion.rule.id] != nil, configuration: configuration)
            suspicions[id] = suspicion.isOver ? nil : suspicion
        }
    }

    /// A malfunctioning BMC logs false events before its sensors give it away. A fatal entry that arrives between sweeps
    /// therefore waits for the next sweep, which the probe starts at once. On a slow BMC, steady reference sensors suffice.
    private mutating func dueEntries(
        in pass: ProbePass, isSweep: Bool, _ statuses: [SELStatus], _ sensors: SensorTracker
    ) -> [SELEntry] {
        let entries = pass.readings.logEntries
        if let held = waiting[pass.probe], isSweep || held.since.age(at: pass.instant) >= Self.longestWait {
            waiting[pass.probe] = nil
            return held.entries + entries
        }
        guard !isSweep, statuses.contains(where: { $0.change == .appended || $0.change == .cleared }),
            !statuses.contains(where: { $0.sensorsSteady == true })
        else { return entries }
        return entries.filter { entry in
            let event = LogEvent(entry, of: pass.probe, sensors)
            guard event.isAssertion, event.isFatal else { return true }
            waiting[pass.probe, default: ([], pass.instant)].entries.append(entry)
            return false
        }
    }

    /// nil for an acknowledged entry.
    private func age(of entry: SELEntry, _ rule: Rule, _ change: SELStatus.Change?, lastErase: Int64) -> LogEvent.Age? {
        if acknowledged.covers(recordID: entry.recordID, timestamp: entry.timestamp) {
            let isDated = entry.timestamp != nil && acknowledged.timestamp != nil
            return change == .first || (isDated && change != .appended) ? nil : .ambiguous
        }
        guard let look = acknowledged.firstLook, look.covers(entry, lastErase: lastErase) else {
            if change != .first { return .new }
            return acknowledged.predatesRule(entry, rule, lastErase: lastErase) ? .history : .old
        }
        if change == .first { return .history }
        let wasSkipped = !position.readIDs.contains(UInt16(truncatingIfNeeded: entry.recordID))
        return wasSkipped && look.progress == .over && look.lastErase == lastErase ? .ambiguous : .new
    }

    private mutating func asserted(
        _ event: LogEvent, _ rule: Rule, age: LogEvent.Age, isTrusted: Bool, at instant: MonotonicInstant,
        latches: inout LatchStore
    ) {
        let (entry, component) = (event.entry, event.component)
        let id = FindingTrack.id(rule: rule, component: component)
        if event.isFatal, !isTrusted || age == .unverified {
            acknowledged.disbelieve(recordID: entry.recordID, timestamp: entry.timestamp)
        }
        if event.isFatal, isTrusted {
            acknowledged.wasLatched(recordID: entry.recordID, timestamp: entry.timestamp)
            suspicions[id] = nil
            if let caveat = age.caveat {
                latches.latchHistory(rule, on: component, evidence: "\(Evidence.log(entry)), \(caveat)", at: instant)
            } else {
                latches.latch(rule, on: component, evidence: Evidence.log(entry), since: instant, at: instant)
            }
        } else if event.isFatal || (isTrusted && [.new, .ambiguous].contains(age)), suspicions[id] == nil {
            suspicions[id] = LogSuspicion(
                rule: rule, component: component, sensor: event.sensor, entry: entry, disbelieved: event.isFatal,
                at: instant)
        }
    }

    private mutating func record(_ new: SELStatus, isNewLog: Bool, at instant: MonotonicInstant) {
        let isWrapping = status.flatMap(new.showsWrapping) ?? wraps ?? acknowledged.wraps ?? false
        if isNewLog {
            acknowledged.logWasErased(lastErase: new.lastErase)
            (suspicions, position) = ([:], Position())
        }
        (status, wraps) = (new, isWrapping)
        acknowledged.lastErase = new.lastErase
        acknowledged.wraps = isWrapping ? true : nil
        let isShort = !isWrapping && (new.isFull || (16..<BMCRules.fewFreeBytes).contains(new.freeBytes))
        position.shortOfSpace = isShort ? (position.shortOfSpace?.since ?? instant, instant) : nil
    }

    // MARK: - Findings

    /// Suspicions that no sensor or latch reports already, and a log that is running out of space.
    func findings(_ sensors: SensorTracker, _ latches: LatchStore) -> [JudgedFinding] {
        var findings = suspicions.values.compactMap { suspicion -> Finding? in
            let record = suspicion.sensor.flatMap { sensors.records[$0] }
            guard record?.tracks[suspicion.rule.id] == nil, !latches.contains(suspicion.id) else { return nil }
            // An event-only or unreadable sensor has no reading that could confirm its fault.
            let type: EventType? = suspicion.entry.eventTypeCode.flatMap(EventType.init)
            let isOnlyEvidence =
                record?.readAt == nil && !suspicion.disbelieved
                && (type == .sensorSpecific && suspicion.rule.severity == .degraded
                    || type?.startsWithGoodState == true)
            var finding: Finding = Finding(
                rule: suspicion.rule, component: suspicion.component,
                confidence: isOnlyEvidence ? .confirmed : .suspected,
                firstSeen: suspicion.firstSeen, lastSeen: suspicion.lastSeen, evidence: [suspicion.evidence])
            if isOnlyEvidence { finding.lower(to: .degraded, because: "its sensor cannot be read to confirm it") }
            return finding
        }
        if let (since, seen) = position.shortOfSpace, let status {
            let space = status.overflow ? "dropped events" : "\(status.freeBytes) bytes left"
            findings.append(
                Finding(
                    rule: status.overflow || status.freeBytes < 16 ? BMCRules.logOverflow : BMCRules.logNearlyFull,
                    component: Component(kind: .bmc, id: "sel", name: "system event log"), firstSeen: since,
                    lastSeen: seen,
                    evidence: ["the SEL holds \(status.entries) entries and has \(space)"]))
        }
        return findings.map { JudgedFinding(finding: $0) }
    }

    /// One suspected finding for each entry that waits for a sweep.
    func waitingFindings(_ sensors: SensorTracker) -> [JudgedFinding] {
        waiting.sorted { $0.key < $1.key }.flatMap { probe, held in
            held.entries.compactMap { entry in
                let event = LogEvent(entry, of: probe, sensors)
                guard let rule = event.rule else { return nil }
                return JudgedFinding(
                    finding: Finding(
                        rule: rule, component: event.component, confidence: .suspected, firstSeen: held.since,
                        lastSeen: held.since, evidence: [Evidence.log(entry)]))
            }
        }
    }

    // MARK: - Operator commands

    /// Entries up to the newest one raise no findings any more.
    /// - Parameter movesOn: false only ends the suspicions.
    mutating func acknowledge(_ scope: ClearScope, movesOn: Bool) {
        suspicions = suspicions.filter { !scope.covers($1.component) }
        if scope.isWholeNode { modules = AssertedModules() }
        guard movesOn else { return }
        let newest =
            position.newest.recordID >= acknowledged.recordID ? position.newest.timestamp : acknowledged.timestamp
        acknowledged = SELAcknowledgement(
            lastErase: acknowledged.lastErase,
            recordID: max(acknowledged.recordID, position.newest.recordID, acknowledged.latched?.recordID ?? 0),
            timestamp: [newest, position.latestFatal, acknowledged.latched?.timestamp].compactMap(\.self).max(),
            firstLook: acknowledged.firstLook, upgradeLook: acknowledged.upgradeLook)
    }

    mutating func dismiss(_ id: String) { suspicions[id] = nil }
    mutating func forget(_ probe: String) { waiting[probe] = nil }
}
