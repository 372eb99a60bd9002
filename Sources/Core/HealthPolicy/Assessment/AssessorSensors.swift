internal import HealthModel

extension Assessor {
    /// Judges the sensors of one report.
    /// - Parameters:
    ///   - sweep: everything was asked, and not only what was due between two sweeps.
    ///   - complete: everything that was asked answered.
    ///   - numbered: record and number tell one sensor from another, which in a tool's listing they do not.
    /// - Returns: false if the report as a whole cannot be believed; nothing of it is taken for a reading then.
    mutating func receivedSensors(
        in readings: [Reading], of probe: String, at instant: MonotonicInstant, sweep: Bool, complete: Bool,
        numbered: Bool = true
    ) -> Bool {
        let complete = sweep && complete
        let sensorReadings = readings.compactMap { reading -> SensorReading? in
            guard case .sensor(let sensor) = reading else { return nil }
            return sensor
        }
        let groups = Dictionary(grouping: sensorReadings) { SensorKey(probe: probe, component: $0.component) }
        let ordered = groups.sorted { $0.key < $1.key }
        let judged = ordered.compactMap { judge($0.value, key: $0.key, numbered: numbered) }
        let hasAirflow = judged.contains { $0.record.subject == .fan && $0.reading.value ?? 0 > 0 }
        let heeded =
            configuration.overrides == nil ? judged : judged.filter { !overrides.ignoresEntirely($0.record.component) }
        let news = heeded.filter { sensor in
            // An empty header always reads 0, which is no sign of a faulty BMC.
            let isEmptyHeader =
                sensor.reading.isStoppedFan && sensor.record.subject == .fan && !sensor.record.wasPresent
                && (hasAirflow || sensor.record.readAt != nil)
            return !isEmptyHeader && sensor.record.suspects < configuration.confirmReadings
        }.flatMap { $0.isAlone ? [$0.reading] : groups[$0.key] ?? [] }
        if let sentence = ReportPlausibility.sickness(in: news) ?? jump(in: heeded, of: probe, at: instant) {
            let since = sicknesses[probe]?.firstSeen ?? instant
            sicknesses[probe] = Sickness(sentence: sentence, firstSeen: since, lastSeen: instant)
            forgetSuspicions(of: probe)
            return false
        }
        // A look at a few of them, or at the log alone, cannot show that a BMC has come to its senses.
        let seesEnough = sweep && groups.count * 2 >= sensors.keys.count { $0.probe == probe }
        if sicknesses[probe] != nil, !seesEnough { return false }
        // And where all that it was asked reads an extreme, only a sweep tells whether the BMC is ill or its fans stand
        // still.
        if !sweep, ReportPlausibility.isAllExtreme(news) { return false }
        sicknesses[probe] = nil
        if !judged.isEmpty {
            let pace = readingLimit(of: probe, at: instant)
            for sensor in judged { received(sensor, at: instant, complete: complete, pace: pace) }
        }
        if complete {
            for key in sensors.keys.filter({ $0.probe == probe && groups[$0] == nil }) {
                sensors[key]?.wasMissed(at: instant)
                sensors[key]?.tracks.update { $0.wasUnreadable() }
            }
            countSensors(of: probe, at: instant)
        }
        return true
    }

    /// After a full pass. A sensor that has given nothing since the start has no record that could be missed.
    private mutating func countSensors(of probe: String, at instant: MonotonicInstant) {
        let read = readSensors(of: probe)
        let known = sensorCounts[probe] ?? 0
        if read > known { sensorCounts[probe] = read }
        unreadSensors[probe] = read < known ? (known - read, unreadSensors[probe]?.since ?? instant) : nil
    }

    func readSensors(of probe: String) -> Int { sensors.count { $0.value.readAt != nil && $0.key.probe == probe } }

    /// What the BMC said while it was losing its mind is no first half of a confirmation: a pass that catches a part of
    /// the sensors before, and one that catches a part after, would be two bad readings.
    private mutating func forgetSuspicions(of probe: String) {
        for key in sensors.keys.sorted() where key.probe == probe {
            guard var record = sensors[key] else { continue }
            record.tracks.update { $0.wasUnreadable() }
            record.tracks.remove { !$0.confirmed && !$0.lapsed }
            if record.suspects < configuration.confirmReadings { record.forgetSuspicion() }
            sensors[key] = record
        }
    }

    private func judge(_ group: [SensorReading], key: SensorKey, numbered: Bool) -> JudgedSensor? {
        let raw = group.count == 1 ? group : group.sorted(by: SensorReading.precedes)
        let readings = configuration.overrides == nil ? raw : raw.map { overrides.applied(to: $0) }
        guard let first = readings.first else { return nil }
        var record = sensors[key] ?? SensorRecord(first)
        record.wasSeen(first)
        if record.readAt == nil, fittedFans.contains(key) { record.wasPresent = true }
        var verdict = SensorVerdict(first, subject: record.subject, wasPresent: record.wasPresent)
        for reading in readings.dropFirst() {
            verdict.merge(SensorVerdict(reading, wasPresent: record.wasPresent))
        }
        if numbered, readings.count > 1 { verdict.suspectContradiction(in: readings, wasPresent: record.wasPresent) }
        return JudgedSensor(
            key: key, record: record, reading: first, raw: raw[0], isAlone: readings.count == 1, verdict: verdict)
    }

    /// - Parameter pace: how old the readings of the pass before may be and still count.
    private mutating func received(_ sensor: JudgedSensor, at instant: MonotonicInstant, complete: Bool, pace: Duration)
    {
        let (key, first, verdict) = (sensor.key, sensor.reading, sensor.verdict)
        var record = sensor.record
        let isSudden = sensor.jumpsNow && record.readAt.map { $0.age(at: instant) <= pace } == true
        record.jump = isSudden ? SensorRecord.Jump(from: record.value) : nil
        switch verdict.quality {
        case .plausible:
            var patience = FindingPatience(configuration)
            // Two passes of a slow BMC that follow each other have no silence between them.
            if record.missed == 0, record.suspects == 0 { patience.gap = max(patience.gap, pace) }
            record.wasRead(at: instant)
            record.value = first.value
            if verdict.isPresent { record.wasPresent = true }
            if record.isFan, sensors[key]?.isFan != true { fittedFans.insert(key) }
            record.trends.read(first, at: instant)
            if !verdict.bad.isEmpty {
                record.contradictedUpTo = sensor.isAlone ? SecondSource.ceiling(for: first) : nil
            }
            apply(verdict, to: &record, key: key, at: instant, patience: patience)
            record.latest = sensor.raw
        case .suspect(let sentence):
            record.wasSuspect(sentence, isCritical: first.isCalledCritical, at: instant)
            record.tracks.update { $0.wasUnreadable() }
        case .unreadable:
            if complete { record.wasMissed(at: instant) }
            record.tracks.update { $0.wasUnreadable() }
        }
        sensors[key] = record
    }

    private mutating func apply(
        _ verdict: SensorVerdict, to record: inout SensorRecord, key: SensorKey, at instant: MonotonicInstant,
        patience: FindingPatience
    ) {
        for ruleID in verdict.bad.keys.sorted() {
            guard let rule = RuleBook.rule(ruleID)?.allowed(to: key.probe), let evidence = verdict.bad[ruleID] else {
                continue
            }
            let track = record.tracks.wasBad(
                rule, component: record.component, evidence: evidence, at: instant, patience: patience)
            if rule.latches, track.confirmed {
                latch(rule, component: track.component, evidence: evidence, firstSeen: track.firstSeen, at: instant)
                latched[track.id]?.finding.lastSeen = instant
            }
        }
        record.tracks.update { track in
            guard verdict.bad[track.rule.id] == nil else { return }
            if verdict.holding.contains(track.rule.id) {
                track.wasHolding(at: instant, patience: patience)
            } else {
                track.wasClear(at: instant, patience: patience)
            }
        }
        for id in suspicions.keys.sorted() where suspicions[id]?.sensor == key {
            let isBad = suspicions[id].map { verdict.bad[$0.rule.id] != nil } ?? false
            suspicions[id]?.sensorWasRead(bad: isBad, configuration: configuration)
            if suspicions[id]?.isOver == true { suspicions[id] = nil }
        }
    }

    /// Latches what is certain now. It takes the place of what was only known from the log's history.
    mutating func latch(
        _ rule: Rule, component: Component, evidence: String, firstSeen: MonotonicInstant, at instant: MonotonicInstant
    ) {
        let id = FindingTrack.id(rule: rule, component: component)
        if let latch = latched[id], !latch.isHistory(of: rule) {
            latched[id]?.wasSeenAgain(evidence, at: instant)
            return
        }
        let history = latched[id]?.finding.evidence.prefix(1) ?? []
        latched[id] = LatchedFinding(
            finding: Finding(
                rule: rule, component: component, confidence: .confirmed, firstSeen: firstSeen, lastSeen: instant,
                latched: true, evidence: [evidence] + history))
    }
}

extension SensorReading {
    /// A total order, so that two readings under one name are judged the same way however they arrive.
    static func precedes(_ left: SensorReading, _ right: SensorReading) -> Bool {
        let leftKey = (left.sensorNumber, left.recordID, left.name, left.eventBits)
        let rightKey = (right.sensorNumber, right.recordID, right.name, right.eventBits)
        if leftKey != rightKey { return leftKey < rightKey }
        return (left.value ?? -.infinity) < (right.value ?? -.infinity)
    }
}

extension Finding {
    /// A finding as its row of the rule tables makes it.
    init(
        rule: Rule, component: Component, confidence: Confidence, firstSeen: MonotonicInstant,
        lastSeen: MonotonicInstant, latched: Bool = false, evidence: [String]
    ) {
        self.init(
            id: FindingTrack.id(rule: rule, component: component), rule: rule.id, component: component,
            severity: rule.severity, confidence: confidence, scope: rule.scope, consequence: rule.consequence,
            // A node that cannot fence its peer is no worse a place.
            penalty: confidence == .confirmed && component.kind != .fencing
                ? ScoreTable.penalty(rule.severity, rule.scope, rule.consequence) : 0,
            firstSeen: firstSeen, lastSeen: lastSeen, latched: latched, evidence: evidence, advice: rule.advice)
    }
}
