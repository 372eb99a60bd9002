internal import HealthModel

extension Assessor {
    /// Takes in the SEL part of one report. Latching kinds count from whenever they are, unless acknowledged: a node that
    /// was powered off for bad memory must not come back healthy. Those from before the agent's first look are history: no
    /// more than degraded. The others count only while they are news.
    /// - Parameters:
    ///   - complete: the log was read to its end.
    ///   - waited: ids of the entries that an earlier look found appended.
    mutating func receivedLog(
        in readings: [Reading], of probe: String, at instant: MonotonicInstant, believable: Bool, complete: Bool,
        waited: [Int]
    ) {
        let entries = readings.compactMap { reading -> SELEntry? in
            guard case .selEntry(let entry) = reading else { return nil }
            return entry
        }
        .sorted { ($0.recordID, $0.timestamp ?? 0, $0.event) < ($1.recordID, $1.timestamp ?? 0, $1.event) }
        let statuses = readings.compactMap { reading -> SELStatus? in
            guard case .selStatus(let status) = reading else { return nil }
            return status
        }
        // One log, one status; should a probe send two, the one that says more changed counts.
        let status = statuses.max { ($0.lastAddition, $0.entries) < ($1.lastAddition, $1.entries) }
        let change = statuses.contains { $0.change == .cleared } ? .cleared : status?.change
        let followsIllness = log.followsIllness
        let isReadThrough = status != nil && complete && log.waiting[probe] == nil
        defer { log.followsIllness = !believable || followsIllness && !isReadThrough }
        if let status, let change {
            let isErased = acknowledged.lastErase.map { $0 != status.lastErase } ?? false
            // Records that go on from where the reader stood are the same log, whatever its erase time: one record can be
            // deleted alone. At a first look only that time tells, as far as the BMC can be believed.
            let isNew = change == .cleared || (change == .first && isErased && believable)
            logHasStatus(status, isNew: isNew, at: instant)
            // Only a look at the log's beginning tells what stood there: without one it is still to come.
            if change == .cleared, believable { acknowledged.firstLook?.lastErase = nil }
            if change == .first { acknowledged.sawBeginning(entries, status) }
        }
        defer {
            if let change, change != .first || complete { acknowledged.endLooks() }
        }
        guard !entries.isEmpty else { return }

        let judged = entries.map { (entry: $0, place: place(of: $0, probe: probe)) }
        log.plausibility.append(
            judged.filter { $0.place.rule != nil && $0.entry.direction != .deassertion }.map(\.entry))
        for (entry, place) in judged {
            defer { note(entry, latches: place.rule?.logSuffices == true) }
            let found = waited.contains(entry.recordID) ? .appended : change
            guard let rule = place.rule, var age = age(of: entry, found, lastErase: status?.lastErase ?? 0) else {
                continue
            }
            if age == .old, acknowledged.predatesRule(entry, rule, lastErase: status?.lastErase ?? 0) { age = .history }
            if entry.direction == .deassertion {
                if !rule.latches { latched[FindingTrack.id(rule: rule, component: place.component)] = nil }
                for id in suspicions.keys.sorted() where suspicions[id]?.isEnded(by: entry) == true {
                    suspicions[id] = nil
                }
                continue
            }
            let trusted =
                (believable || change == .first) && !acknowledged.disbelieved.contains(entry.recordID)
                && log.plausibility.isBelievable(entry, sensorCount: sensors.keys.count { $0.probe == probe })
            if age == .old && !believable || [.old, .news].contains(age) && followsIllness { age = .unwitnessed }
            wasAsserted(
                entry, rule: rule, component: place.component, sensor: place.sensor, trusted: trusted, age: age,
                at: instant)
        }
    }

    /// An ill BMC writes nonsense into its log before a sweep shows that it is ill. So what a look between two sweeps finds
    /// new there, and would latch by itself, waits for the next sweep, which the probe makes at once; until then the node's
    /// health is unknown. On a slow BMC, steady reference sensors take the place of that sweep.
    mutating func inTurn(
        _ readings: [Reading], of probe: String, at instant: MonotonicInstant, sweep: Bool
    ) -> [Reading] {
        if let waiting = log.waiting[probe], sweep || waiting.since.age(at: instant) >= LogRecord.Waiting.patience {
            log.waiting[probe] = nil
            return waiting.entries.map(Reading.selEntry) + readings
        }
        guard !sweep else { return readings }
        let isNews = readings.contains { reading in
            if case .selStatus(let status) = reading { [.appended, .cleared].contains(status.change) } else { false }
        }
        let isSteady: Bool = readings.contains { reading in
            if case .selStatus(let status) = reading { status.sensorsSteady == true } else { false }
        }
        guard isNews, !isSteady else { return readings }
        return readings.filter { reading in
            guard case .selEntry(let entry) = reading, entry.direction != .deassertion,
                place(of: entry, probe: probe).rule?.logSuffices == true
            else { return true }
            log.waiting[probe, default: LogRecord.Waiting(since: instant)].entries.append(entry)
            return false
        }
    }

    private enum EntryAge {
        case news
        /// Found at a look at the log's beginning, but not there at the agent's first.
        case old
        /// Older than the agent's first look.
        case history
        /// New to the probe, with the id of an old one and no later time: a record that could not be read before, or a new one
        /// in a log that uses its ids again. Worth a person's look, and no power-off.
        case doubtful
        /// Old, and told by a BMC that talks nonsense, or the first thing in its log afterwards: it may be true, or nonsense too.
        case unwitnessed

        /// Why it makes no more than a degraded finding; nil if it counts in full.
        var reservation: String? {
            switch self {
            case .news, .old: nil
            case .history: "older than Forewarn's first look"
            case .doubtful: "which cannot be told from an old entry"
            case .unwitnessed: "from a time in which the BMC could not be believed"
            }
        }
    }

    /// nil for what a person has answered for.
    private func age(of entry: SELEntry, _ change: SELStatus.Change?, lastErase: Int64) -> EntryAge? {
        if acknowledged.covers(recordID: entry.recordID, timestamp: entry.timestamp) {
            let isDated = entry.timestamp != nil && acknowledged.timestamp != nil
            return change == .first || (isDated && change != .appended) ? nil : .doubtful
        }
        guard let look = acknowledged.firstLook, look.covers(entry, lastErase: lastErase) else {
            return change == .first ? .old : .news
        }
        if change == .first { return .history }
        let wasPassedOver = !log.readIDs.contains(UInt16(truncatingIfNeeded: entry.recordID))
        return wasPassedOver && look.progress == .over && look.lastErase == lastErase ? .doubtful : .news
    }

    private mutating func wasAsserted(
        _ entry: SELEntry, rule: Rule, component: Component, sensor: SensorKey?, trusted: Bool, age: EntryAge,
        at instant: MonotonicInstant
    ) {
        let id = FindingTrack.id(rule: rule, component: component)
        guard rule.logSuffices, trusted else {
            guard rule.logSuffices || ([.news, .doubtful].contains(age) && trusted) else { return }
            if rule.logSuffices { acknowledged.disbelieve(recordID: entry.recordID, timestamp: entry.timestamp) }
            guard suspicions[id] == nil else { return }
            suspicions[id] = LogSuspicion(
                rule: rule, component: component, sensor: sensor, entry: entry, disbelieved: rule.logSuffices,
                at: instant)
            return
        }
        acknowledged.wasLatched(recordID: entry.recordID, timestamp: entry.timestamp)
        if age == .unwitnessed { acknowledged.disbelieve(recordID: entry.recordID, timestamp: entry.timestamp) }
        if let reservation = age.reservation {
            let evidence = "\(Evidence.log(entry)), \(reservation)"
            if latched[id] == nil {
                latched[id] = LatchedFinding(history: rule, component: component, evidence: evidence, at: instant)
            } else {
                latched[id]?.wasSeenAgain(evidence, at: instant)
            }
        } else {
            latch(rule, component: component, evidence: Evidence.log(entry), firstSeen: instant, at: instant)
        }
        suspicions[id] = nil
    }

    private mutating func logHasStatus(_ status: SELStatus, isNew: Bool, at instant: MonotonicInstant) {
        let wraps: Bool = log.status.flatMap(status.showsWrapping) ?? log.wraps ?? acknowledged.wraps ?? false
        if isNew {
            acknowledged.logWasErased(lastErase: status.lastErase)
            suspicions = [:]
            let waiting = log.waiting
            log = LogRecord()
            log.waiting = waiting
        }
        acknowledged.lastErase = status.lastErase
        log.status = status
        log.wraps = wraps
        acknowledged.wraps = wraps ? true : nil
        if !wraps, status.isFull || (16..<BMCRules.fewFreeBytes).contains(status.freeBytes) {
            log.shortSince = log.shortSince ?? instant
            log.shortSeen = instant
        } else {
            log.shortSince = nil
        }
    }

    private mutating func note(_ entry: SELEntry, latches: Bool) {
        log.readIDs.insert(UInt16(truncatingIfNeeded: entry.recordID))
        if latches { log.latestLatching = [log.latestLatching, entry.timestamp].compactMap(\.self).max() }
        guard entry.recordID >= log.newestRecordID else { return }
        log.newestRecordID = entry.recordID
        log.newestTimestamp = entry.timestamp
    }

    /// The rule that an entry asserts and the component that it is about: the sensor's own, if the BMC has one of that
    /// name or number, so that log and sensor speak of one finding.
    func place(of entry: SELEntry, probe: String) -> (rule: Rule?, component: Component, sensor: SensorKey?) {
        let named = SensorKey(probe: probe, component: entry.component)
        let numbered = sensors.keys.filter { key in
            key.probe == probe && key.kind == named.kind && sensors[key]?.sensorNumber == entry.sensorNumber
                && sensors[key]?.component.sensorOwner == entry.component.sensorOwner
        }
        let key = sensors[named] != nil ? named : numbered.min()
        let component = key.flatMap { sensors[$0]?.component } ?? entry.component
        let subject = key.flatMap { sensors[$0]?.subject } ?? SensorSubject(component: entry.component, entity: nil)
        return (RuleBook.rule(for: entry, subject: subject), component, key)
    }
}
