internal import HealthModel

/// A finding, and how old what we know of it is; nil for what does not age (a latch, a count).
struct JudgedFinding {
    var finding: Finding
    var lastRead: MonotonicInstant?
    /// Older than this it is no evidence any more.
    var limit: Duration = .zero
    /// What was read wrong is this thing; findings of one thing take points once. nil for the BMC's, which has a part of
    /// its own for each sensor.
    var thing: String?
    /// The component that the need was asked of.
    var key: ComponentKey?
    /// Confirmed before a long silence, and neither confirmed again nor over (`FindingTrack.lapsed`).
    var hasLapsed = false
}

extension Assessor {
    private typealias Sensors = [[SensorKey: SensorRecord].Index]

    /// All findings, worst first, then by id.
    func judgedFindings(at now: MonotonicInstant, fresh: Set<String>) -> [JudgedFinding] {
        // Hardly any has something to say, and each is large.
        let notable = sensors.indices.filter { !sensors.values[$0].isQuiet }
        var all = trackFindings(notable, at: now)
        if !latched.isEmpty { all += latchFindings() }
        if !suspicions.isEmpty { all += suspicionFindings() }
        if !notable.isEmpty { all += groupFindings(at: now) }
        all += bmcFindings(notable)
        all += turnedAwayFindings(at: now)
        if !log.waiting.isEmpty {
            let known = Set(all.map(\.finding.id))
            all += waitingFindings().filter { !known.contains($0.finding.id) }
        }
        all += trendFindings(notable, at: now)
        all += measuredFindings(at: now, fresh: fresh)
        for index in all.indices { all[index].finding.advise(if: demoted) }
        all = overrides.applied(to: all)
        // A board with many empty headers is no worse than a board with one.
        let headers = all.indices.filter { all[$0].finding.rule == SensorRules.neverTurned.id }
            .sorted { (all[$1].finding.penalty, all[$0].finding.id) < (all[$0].finding.penalty, all[$1].finding.id) }
        for index in headers.dropFirst() { all[index].finding.penalty = 0 }
        return all.sorted { left, right in
            let (left, right) = (left.finding, right.finding)
            if left.confidence != right.confidence { return left.confidence == .confirmed }
            if left.severity != right.severity { return left.severity > right.severity }
            return left.id < right.id
        }
    }

    private func trackFindings(_ notable: Sensors, at now: MonotonicInstant) -> [JudgedFinding] {
        notable.flatMap { index -> [JudgedFinding] in
            let (key, record) = sensors[index]
            guard !record.tracks.tracks.isEmpty else { return [] }
            return findings(of: record.tracks, limit: readingLimit(of: key.probe, at: now))
                .map { weighedAgainstSecondSource($0, of: record, at: now) }
        }
    }

    /// How old a sensor's reading may be.
    func readingLimit(of probe: String, at now: MonotonicInstant) -> Duration {
        senses[probe]?.readingLimit(
            at: now, sweepLimit: sweepLimit(of: probe), timeToLive: configuration.readingTimeToLive)
            ?? configuration.readingTimeToLive
    }

    /// Of the rules of one family on one component only the worst confirmed one is worth saying.
    func findings(of set: TrackSet, limit: Duration) -> [JudgedFinding] {
        set.tracks.compactMap { track in
            let worse = set.tracks.contains {
                ($0.confirmed || ($0.lapsed && !track.confirmed)) && $0.rule.family == track.rule.family
                    && $0.rule.rank > track.rule.rank && outweighs($0.rule, track.rule, on: track.component)
            }
            let id = track.id
            guard !worse, latched[id] == nil else { return nil }
            let corroboration = suspicions[id].map { [$0.evidence] } ?? []
            var finding = Finding(
                rule: track.rule, component: track.component, confidence: track.confirmed ? .confirmed : .suspected,
                firstSeen: track.firstSeen, lastSeen: track.lastSeen, evidence: [track.evidence] + corroboration)
            if track.isReceding { finding.isReceding = true }
            return JudgedFinding(finding: finding, lastRead: track.lastRead, limit: limit, hasLapsed: track.lapsed)
        }
    }

    /// A rule that only advises hides none that evacuates: a part that gets worse would make its node better.
    private func outweighs(_ higher: Rule, _ lower: Rule, on component: Component) -> Bool {
        guard let ceiling = overrides.ceiling(higher.id, component),
            ceiling >= min(lower.severity, overrides.ceiling(lower.id, component) ?? .advisory)
        else { return false }
        func evacuates(_ rule: Rule) -> Bool {
            rule.severity > .degraded && !onlyAdvises(rule.id, rule.consequence, demoted: demoted)
        }
        return !demoted.contains(higher.id) || evacuates(higher) || !evacuates(lower)
    }

    /// What drifts into a threshold.
    private func trendFindings(_ notable: Sensors, at now: MonotonicInstant) -> [JudgedFinding] {
        notable.flatMap { index in
            let record = sensors.values[index]
            return findings(of: record.trends, component: record.component, subject: record.subject, at: now)
        }
    }

    func findings(
        of trends: TrendSet, component: Component, subject: SensorSubject?, at now: MonotonicInstant
    ) -> [JudgedFinding] {
        guard !trends.isQuiet else { return [] }
        var seen: Set<String> = []
        return trends.forecasts.sorted { $0.seconds < $1.seconds }.compactMap { forecast in
            let rule = TrendRules.rule(for: forecast.unit, subject: subject)
            guard forecast.at.age(at: now) <= forecast.goodFor, seen.insert(rule.id).inserted else { return nil }
            return JudgedFinding(
                finding: Finding(
                    rule: rule, component: component, confidence: .confirmed, firstSeen: forecast.since,
                    lastSeen: forecast.at, evidence: [forecast.sentence]),
                lastRead: forecast.at, limit: forecast.goodFor)
        }
    }

    private func latchFindings() -> [JudgedFinding] {
        latched.values.map { JudgedFinding(finding: $0.finding, lastRead: nil) }
    }

    private func suspicionFindings() -> [JudgedFinding] {
        suspicions.values
            .filter { suspicion in
                let tracks = suspicion.sensor.flatMap { sensors[$0]?.tracks }
                return tracks?[suspicion.rule.id] == nil && latched[suspicion.id] == nil
            }
            .map { suspicion in
                // An event-only or unreadable sensor has no reading that could confirm its fault.
                let isOnlyEvidence =
                    suspicion.sensor.flatMap { sensors[$0]?.readAt } == nil && !suspicion.disbelieved
                    && suspicion.rule.severity == .degraded
                    && suspicion.entry.eventTypeCode == EventType.sensorSpecific.rawValue
                return JudgedFinding(
                    finding: Finding(
                        rule: suspicion.rule, component: suspicion.component,
                        confidence: isOnlyEvidence ? .confirmed : .suspected,
                        firstSeen: suspicion.firstSeen, lastSeen: suspicion.lastSeen, evidence: [suspicion.evidence]),
                    lastRead: nil)
            }
    }

    /// What waits for a sweep.
    func waitingFindings() -> [JudgedFinding] {
        var seen: Set<String> = []
        return log.waiting.sorted { $0.key < $1.key }.flatMap { probe, waiting in
            waiting.entries.compactMap { entry in
                let place = place(of: entry, probe: probe)
                guard let rule = place.rule,
                    seen.insert(FindingTrack.id(rule: rule, component: place.component)).inserted
                else { return nil }
                return JudgedFinding(
                    finding: Finding(
                        rule: rule, component: place.component, confidence: .suspected, firstSeen: waiting.since,
                        lastSeen: waiting.since, evidence: [Evidence.log(entry)]),
                    lastRead: nil)
            }
        }
    }

    /// What is wrong with the BMC's answers rather than with the hardware.
    private func bmcFindings(_ notable: Sensors) -> [JudgedFinding] {
        var findings: [Finding] = []
        for (probe, sickness) in sicknesses {
            findings.append(
                Finding(
                    rule: BMCRules.implausibleReport, component: Component(kind: .bmc, id: probe, name: probe),
                    confidence: .confirmed, firstSeen: sickness.firstSeen, lastSeen: sickness.lastSeen,
                    evidence: [sickness.sentence]))
        }
        for index in notable {
            let record = sensors.values[index]
            if let sentence = record.suspicion, let since = record.suspectSince, let seen = record.suspectSeen {
                let confirmed = record.suspects >= configuration.confirmReadings
                let isCritical = record.criticalSuspects >= configuration.confirmReadings
                findings.append(
                    Finding(
                        rule: isCritical ? SensorRules.implausibleCritical : BMCRules.implausibleSensor,
                        component: record.component,
                        confidence: confirmed ? .confirmed : .suspected, firstSeen: since, lastSeen: seen,
                        evidence: [sentence] + (isCritical ? ["its BMC calls it critical"] : [])))
            }
            if record.missed >= configuration.confirmReadings, let since = record.missedSince,
                let readAt = record.readAt
            {
                findings.append(
                    Finding(
                        rule: BMCRules.vanishedSensor, component: record.component, confidence: .confirmed,
                        firstSeen: since, lastSeen: readAt,
                        evidence: ["\(record.component.name) gave nothing in the last \(record.missed) passes"]))
            }
        }
        if notable.count > 1 || !unreadSensors.isEmpty, let lost = sensorsLostFinding() { findings.append(lost) }
        if let log = logFinding() { findings.append(log) }
        return findings.map { JudgedFinding(finding: $0, lastRead: nil) }
    }

    /// Half of all sensors gone is no inventory change that may pass for health. Nor is it if they, or half of the analog
    /// ones, went over to nonsense: a few at a time, no single report shows that.
    private func sensorsLostFinding() -> Finding? {
        let enough = configuration.confirmReadings
        let gone = sensors.values.filter {
            $0.readAt != nil && max($0.missed, $0.suspects) >= enough && !overrides.ignoresEntirely($0.component)
        }
        let unread = unreadSensors.values.reduce(0) { $0 + $1.count }
        guard gone.count + unread >= 2 else { return nil }
        let unreadSince = unreadSensors.values.map(\.since).max()
        func isTooMany(_ count: Int, of all: Int) -> Bool { count >= 3 ? count * 2 >= all : count == 2 && all == 2 }
        let known = sensors.values.filter { $0.readAt != nil }
        let nonsense = gone.filter { $0.missed < enough }
        guard
            isTooMany(gone.count + unread, of: known.count + unread)
                || isTooMany(nonsense.count(where: \.isAnalog), of: known.count(where: \.isAnalog)),
            let since = gone.compactMap({ $0.missedSince ?? $0.suspectSince }).max() ?? unreadSince,
            let seen = gone.compactMap(\.readAt).max() ?? unreadSince
        else { return nil }
        let words = nonsense.isEmpty ? "any more" : "that can be believed; nonsense ends by good readings alone"
        return Finding(
            rule: BMCRules.sensorsLost, component: Component(kind: .bmc, id: "sensors", name: "sensors"),
            confidence: .confirmed, firstSeen: since, lastSeen: seen,
            evidence: ["\(gone.count + unread) of \(known.count + unread) sensors give nothing \(words)"])
    }

    private func logFinding() -> Finding? {
        guard let status = log.status, let since = log.shortSince, let seen = log.shortSeen else { return nil }
        let rule = status.overflow || status.freeBytes < 16 ? BMCRules.logOverflow : BMCRules.logNearlyFull
        let evidence =
            status.overflow
            ? "the SEL holds \(status.entries) entries and has dropped events"
            : "the SEL holds \(status.entries) entries and has \(status.freeBytes) bytes left"
        return Finding(
            rule: rule, component: Component(kind: .bmc, id: "sel", name: "system event log"), confidence: .confirmed,
            firstSeen: since, lastSeen: seen, evidence: [evidence])
    }
}

extension Finding {
    /// What its rule's record does not bear out keeps new resources away, and no more. What can corrupt data is left out:
    /// a few wrong words must not take away the only protection of the data.
    fileprivate mutating func advise(if demoted: Set<String>) {
        guard onlyAdvises(rule, consequence, demoted: demoted) else { return }
        isDemoted = true
        guard severity > .degraded else { return }
        severity = .degraded
        consequence = .none
        if penalty > 0 { penalty = ScoreTable.penalty(severity, scope) }
        evidence.append("its rule has been wrong more often than right, so that it only advises")
    }
}

/// What can corrupt data is never demoted.
private func onlyAdvises(_ rule: String, _ consequence: Finding.Consequence, demoted: Set<String>) -> Bool {
    consequence != .corruptsData && demoted.contains(rule)
}
