internal import HealthModel

/// The findings that follow from measurements, before their impact on the workload is weighed.
enum MeasurementFindings {
    static func all(
        in measurements: MeasurementTracker, _ reporter: TrackReporter, _ freshness: ProbeFreshness,
        _ configuration: AssessorConfiguration
    ) -> [JudgedFinding] {
        let notable = measurements.byProbe.filter { _, sense in
            sense.refused > 0 || !sense.records.allSatisfy { $0.isQuiet(at: freshness.now, configuration) }
        }
        let late: [JudgedFinding] = lateRequests(measurements[KnownDrive.probe], freshness, configuration)
        guard !notable.isEmpty || !late.isEmpty else { return [] }
        var all = notable.sorted { $0.key < $1.key }.flatMap {
            findings(of: $0, $1, reporter, freshness, configuration)
        }
        .filter { !RAIDRules.isResolved($0.finding, freshProbes: freshness.fresh) }
        all.removeAll { isLeftToDiskProbe($0.finding, measurements, freshness) }
        all = all.map { closedByDriver($0, measurements) }
        for index in all.indices where IncidentRules.contains(all[index].finding.rule) {
            let drive: MeasurementRecord? = measurements.records(of: ComponentKey(all[index].finding.component)).first
            all[index].device = drive?.serial ?? all[index].device
        }
        return configuration.overrideSet.applied(to: merged(all + late))
    }

    /// - Parameter supposed: replaces the times of every drive.
    static func lateRequests(
        _ disks: MeasuredSense, _ freshness: ProbeFreshness, _ configuration: AssessorConfiguration,
        supposed: RequestTimes? = nil
    )
        -> [JudgedFinding]
    {
        disks.uses.flatMap { key, known -> [JudgedFinding] in
            guard let times: RequestTimes = supposed ?? known.use.requests,
                known.at.age(at: freshness.now) <= configuration.longestTimeToLive
            else { return [] }
            return RequestRules.findings(of: known.use.component, times, at: known.at).map {
                var judged: JudgedFinding = JudgedFinding(
                    finding: $0, lastRead: known.at, limit: freshness.measurementLimit(of: KnownDrive.probe))
                judged.device = disks.record(of: key)?.serial ?? known.use.component.key
                return judged
            }
        }.sorted { $0.finding.id < $1.finding.id }
    }

    /// A needed link that is administratively down is a person's will, unless its driver logged an error
    /// just before or since.
    private static func closedByDriver(_ entry: JudgedFinding, _ measurements: MeasurementTracker) -> JudgedFinding {
        let link: Component = entry.finding.component
        guard link.kind == .nic, entry.finding.rule == "reported.warning",
            let since: MonotonicInstant = measurements["nic"].record(of: ComponentKey(link))?.shutSince
        else { return entry }
        var result: JudgedFinding = entry
        guard let error: MonotonicInstant = measurements[Incidents.probe].record(of: ComponentKey(link))?.lastIncident,
            error.advanced(by: .seconds(60)) >= since
        else {
            result.finding.evidence = ["\(link.name) is in use, but administratively down"]
            result.finding.advice = Advice(
                "Set it up again with ip link set. A link that somebody has set down moves nothing.")
            return result
        }
        result.finding = Finding(
            rule: LinkRules.closedByDriver, component: link, confidence: entry.finding.confidence, firstSeen: since,
            lastSeen: entry.finding.lastSeen, evidence: ["\(link.name) is down, and its driver has logged errors"])
        return result
    }

    /// The system probe sees only the state of a ZFS pool. The disk probe also knows its members and whether they are shared.
    private static func isLeftToDiskProbe(
        _ finding: Finding, _ measurements: MeasurementTracker, _ freshness: ProbeFreshness
    ) -> Bool {
        let (id, disk): (String, String) = (finding.component.id, KnownDrive.probe)
        guard finding.component.kind == .fileSystem, id.hasPrefix("pool ") else { return false }
        guard freshness.isFresh(disk) else { return finding.severity < .failing && freshness.silent.contains(disk) }
        let pool: MeasurementRecord? = measurements[disk].record(
            of: ComponentKey(Component(kind: .array, id: id, name: id)))
        return pool != nil && pool?.condition != .refused
    }

    private static func findings(
        of probe: String, _ sense: MeasuredSense, _ reporter: TrackReporter, _ freshness: ProbeFreshness,
        _ configuration: AssessorConfiguration
    ) -> [JudgedFinding] {
        let limit = freshness.measurementLimit(of: probe)
        let newest = freshness.lastReport(of: probe)
        var all: [JudgedFinding] = []
        for record in sense.records where !record.isQuiet(at: freshness.now, configuration) {
            let first = all.count
            all += reporter.findings(of: record.tracks, limit: limit)
            all += record.trends.findings(on: record.component, subject: nil, at: freshness.now)
            if let finding = absence(of: record, probe: probe, freshness, configuration) {
                all.append(
                    JudgedFinding(
                        finding: finding, lastRead: record.seenAt, limit: max(limit, configuration.longestTimeToLive)))
            }
            let device = record.serial ?? "\(record.component.kind.rawValue)/\(record.component.id)"
            for index in first..<all.count { all[index].device = device }
        }
        if probe == KnownDrive.probe, let finding = sense.noDriveRead {
            all.append(JudgedFinding(finding: finding, lastRead: newest, limit: limit))
        }
        if sense.refused > 0, let newest {
            let finding = Finding(
                rule: ReadRules.tooMany, component: Component(kind: .other, id: probe, name: "\(probe) probe"),
                firstSeen: newest, lastSeen: newest,
                evidence: ["the \(probe) probe reports more than \(MeasuredSense.limit) components"])
            all.append(JudgedFinding(finding: finding, lastRead: newest, limit: limit))
        }
        return probe == UPSState.probe ? UPSReadings(sense, freshness, configuration).weigh(all) : all
    }

    /// The component is missing from sweeps, unread since a fault, or left out of reports for too long.
    private static func absence(
        of record: MeasurementRecord, probe: String, _ freshness: ProbeFreshness, _ configuration: AssessorConfiguration
    ) -> Finding? {
        let component = record.component
        if let since = record.missedSince {
            let isSure = record.missed >= configuration.confirmReadings || record.former?.fault != nil
            return Finding(
                rule: (record.isVolume ? ReadRules.vanished : ReadRules.vanishedRule(for: component.kind)).allowed(
                    to: probe), component: component,
                confidence: isSure ? .confirmed : .suspected, firstSeen: since, lastSeen: record.seenAt,
                evidence: ["\(component.name) was missing from the last \(record.missed) sweeps"])
        }
        if let finding = record.unreadFault { return finding }
        let (age, limit) = (record.seenAt.age(at: freshness.now), configuration.longestTimeToLive)
        guard freshness.isFresh(probe), age > limit else { return nil }
        return Finding(
            rule: ReadRules.overdue, component: component, firstSeen: record.seenAt.advanced(by: limit),
            lastSeen: record.seenAt,
            evidence: ["\(component.name) was last reported \(age.wholeMilliseconds / 1000) seconds ago"])
    }

    /// The same finding from two probes becomes one, with the evidence of both.
    private static func merged(_ all: [JudgedFinding]) -> [JudgedFinding] {
        var places: [String: Int] = [:]
        var merged: [JudgedFinding] = []
        for other in all {
            guard let place = places[other.finding.id] else {
                places[other.finding.id] = merged.count
                merged.append(other)
                continue
            }
            let known = merged[place]
            var both = !known.isConfirmed && other.isConfirmed ? other : known
            both.finding.firstSeen = min(known.finding.firstSeen, other.finding.firstSeen)
            both.finding.lastSeen = max(known.finding.lastSeen, other.finding.lastSeen)
            if other.finding.isReceding != known.finding.isReceding { both.finding.isReceding = nil }
            var seen: Set<String> = []
            both.finding.evidence = (known.finding.evidence + other.finding.evidence).filter {
                seen.insert($0).inserted
            }
            merged[place] = both
        }
        return merged
    }
}
