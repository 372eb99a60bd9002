package import HealthModel

/// Turns probe reports into findings, a score and the node's health.
///
/// Each tracker owns the state of one kind of evidence; this type routes reports to them and combines their findings.
/// It reads no clock and does no I/O, and the order of readings within a report matters only among log entries.
package struct Assessor: Sendable {
    package private(set) var configuration: AssessorConfiguration
    /// From the newest cluster read; nil before the first.
    package private(set) var paths: WorkloadPaths?

    private(set) var sensors: SensorTracker
    private(set) var measurements: MeasurementTracker
    private(set) var latchStore: LatchStore
    private var probes: ProbeTracker
    private(set) var eventLog: EventLogTracker
    private var replicas: ReplicaTracker
    private var carried: [CarriedFinding]
    private var linkGrace: LinkGrace = LinkGrace()
    private var peerDrives: PeerReach = PeerReach()
    private var aliases: OverrideAliases = OverrideAliases()
    private var testFault: TestFault?

    package init(
        configuration: AssessorConfiguration = AssessorConfiguration(), latches: [LatchedFinding] = [],
        acknowledged: SELAcknowledgement = .none, relied: Set<String> = []
    ) {
        self.init(
            configuration: configuration,
            memory: AssessorMemory(latches: latches, acknowledged: acknowledged, relied: relied))
    }

    package init(configuration: AssessorConfiguration, memory: AssessorMemory) {
        self.init(configuration: configuration, memory: memory, book: .standard)
    }

    init(configuration: AssessorConfiguration, memory: AssessorMemory = AssessorMemory(), book: MeasurementBook) {
        self.configuration = configuration
        probes = ProbeTracker(memory, configuration)
        sensors = SensorTracker(memory, probes: probes.relied)
        measurements = MeasurementTracker(memory, book: book)
        latchStore = LatchStore(memory.latches)
        eventLog = EventLogTracker(memory)
        replicas = ReplicaTracker(memory)
        carried = memory.carried ?? []
    }

    // MARK: - Stored state

    package var latches: [LatchedFinding] { latchStore.all }
    package var acknowledged: SELAcknowledgement { eventLog.acknowledged }
    package var acceptedCounters: [AcceptedCounters] { measurements.accepted }
    package var relied: Set<String> { probes.relied }

    package var memory: AssessorMemory {
        var memory = AssessorMemory(latches: latches, acknowledged: acknowledged)
        probes.save(to: &memory)
        sensors.save(to: &memory)
        replicas.save(to: &memory)
        measurements.save(to: &memory, paths: paths, configuration)
        if !carried.isEmpty { memory.carried = carried }
        return memory
    }

    // MARK: - Input

    package mutating func workloadUses(_ paths: WorkloadPaths?) { self.paths = paths }
    package mutating func peerLinkWorked(at instant: MonotonicInstant) { linkGrace.peerLinkWorked(at: instant) }
    package mutating func setTestFault(_ fault: TestFault?) { testFault = fault }
    package mutating func peersReported(_ drives: [PeerDrives]) { peerDrives.received(drives) }

    package mutating func setOverrides(_ entries: [HealthOverride]) {
        let resolved: [HealthOverride] = aliases.resolve(entries, sensors, measurements)
        guard resolved != configuration.overrides ?? [] else { return }
        sensors.overridesChanged(from: configuration.overrideSet, to: OverrideSet(all: resolved))
        configuration.overrides = resolved.isEmpty ? nil : resolved
    }

    /// A repeated or late report is no second reading. Its log entries still count, because they are sent only once.
    package mutating func received(_ report: ProbeReport, at now: MonotonicInstant) {
        // A reading dated in the future would never age.
        let pass = ProbePass(report, at: min(report.observedAt, now))
        guard pass.probe != FencingTest.probe else {
            measurements.receivedFencingTests(report, at: pass.instant, configuration, latches: &latchStore)
            return
        }
        guard makeRoom(for: pass.probe, at: now) else {
            probes.rejectedExtension(at: pass.instant)
            return
        }
        let isNew = probes.isNew(report, at: pass.instant)
        if isNew {
            let isPlausible = report.outcome.status == .failed || receivedSensors(pass)
            var coverage = measurements.received(pass, configuration, latches: &latchStore)
            coverage.hasSensors = sensors.hasUsableReading(in: pass)
            replicas.received(pass, measurements, configuration)
            probes.received(report, as: pass, isPlausible: isPlausible, coverage, configuration)
        }
        eventLog.received(pass, isNew: isNew, sensors, latches: &latchStore)
        aliases.received(report)
        if let entries: [HealthOverride] = configuration.overrides { setOverrides(entries) }
        guard !carried.isEmpty else { return }
        let evidence: FaultEvidence = evidence(at: now)
        carried.removeAll { $0.isOver(by: evidence, at: now) }
    }

    /// - Returns: false if the pass as a whole is implausible.
    @discardableResult
    private mutating func receivedSensors(_ pass: ProbePass) -> Bool {
        let pace = probes.pace(of: pass.probe, at: pass.instant, measurements, configuration)
        guard let accepted = sensors.received(pass, pace: pace, configuration, latches: &latchStore, carried: carried)
        else { return false }
        eventLog.sensorsWereRead(accepted, configuration)
        return true
    }

    /// At the limit of extensions, a silent one that would not be missed gives up its place.
    private mutating func makeRoom(for probe: String, at now: MonotonicInstant) -> Bool {
        guard !probes.hasRoom(for: probe) else { return true }
        let idle = freshness(at: now).silent.first { ExtensionLimit.isExtension($0) && !isMissed($0) }
        if let idle { forget(probe: idle) }
        return idle != nil
    }

    /// Whether the probe's silence makes the node's health unknown.
    private func isMissed(_ probe: String) -> Bool {
        relied.contains(probe) || sensors.hasFault(from: probe) || measurements.hasFault(from: probe)
    }

    private mutating func forget(probe: String) {
        probes.forget(probe)
        sensors.forget(probe)
        measurements.forget(probe)
        eventLog.forget(probe)
    }

    // MARK: - Assessment

    package func assess(at now: MonotonicInstant) -> Assessment { assess(at: now, without: []) }

    /// - Parameter ended: IDs of findings to leave out.
    package func assess(at now: MonotonicInstant, without ended: Set<String>) -> Assessment {
        let freshness = freshness(at: now)
        let awaitingSweep = eventLog.waitingFindings(sensors)
        let list = FindingList(
            collectFindings(freshness, awaitingSweep), without: ended, configuration.overrideSet,
            at: now)
        let isComplete = freshness.isComplete
        let mayBeFailing = awaitingSweep.contains {
            configuration.overrideSet.mayFail($0.finding.rule, $0.finding.component)
        }
        let health = list.health(freshness, isObserved: isComplete && sensors.malfunctions.isEmpty && !mayBeFailing)
        let findings = list.findings
        var assessment = Assessment(
            assessedAt: now, health: health, score: health == .unknown ? nil : ScoreTable.score(of: findings),
            findings: findings, senses: freshness.statuses(isMissed: { isMissed($0) }), complete: isComplete,
            replicas: replicas.states(measurements, freshness, configuration),
            replicationLinks: ReplicationLinks.states(measurements, findings, freshness, configuration))
        let monitored = SharedCause.allCases.filter { cause in
            switch cause {
            case .heat: sensors.monitorsInlet(freshness, configuration)
            case .mains: measurements.monitorsMains(freshness, configuration)
            }
        }
        if !monitored.isEmpty { assessment.monitoredEnvironment = monitored.map(\.rawValue) }
        assessment.hasServiceLink = ServiceLinks.work(measurements, paths, findings, freshness)
        assessment.sharedDrives = SharedStorage(measurements, freshness, peers: peerDrives).status(findings)
        assessment.ups = configuration.resumeCharge.map {
            UPSReadings(measurements[UPSState.probe], freshness, configuration).state(findings, resumeCharge: $0)
        }
        if health == .unknown, !mayBeFailing, lacksOnlyBMC(findings, freshness) {
            assessment.scoreWithoutBMC = ScoreTable.score(of: findings).points
        }
        if let testFault, now < testFault.until, !ended.contains(TestFault.findingID), health != .unknown,
            findings.allSatisfy({ $0.severity < .failing })
        {
            assessment.findings.insert(testFault.finding(penalty: ScoreTable.penalty(.failing, .node), at: now), at: 0)
            (assessment.health, assessment.score) = (.red, ScoreTable.score(of: assessment.findings))
        }
        return assessment
    }

    /// A failure counts even if it is stale, only suspected, or from before the daemon started.
    private func lacksOnlyBMC(_ findings: [Finding], _ freshness: ProbeFreshness) -> Bool {
        let isUnreadable: Bool =
            !freshness.isFresh("bmc") || !sensors.malfunctions.isEmpty
            || findings.contains { $0.rule == BMCRules.sensorsLost.id }
        return isUnreadable && freshness.isCompleteWithoutBMC
            && !findings.contains {
                $0.scope == .node && ($0.isCarried == true ? $0.partSeverity : nil) ?? $0.severity >= .failing
            }
    }

    private func freshness(at now: MonotonicInstant) -> ProbeFreshness {
        ProbeFreshness(probes, measurements, configuration, at: now)
    }

    private func collectFindings(_ freshness: ProbeFreshness, _ awaitingSweep: [JudgedFinding]) -> [JudgedFinding] {
        let reporter = TrackReporter(
            overrides: configuration.overrideSet, latches: latchStore, suspicions: eventLog.suspicions
        )
        var all = SensorFindings.all(in: sensors, checkedAgainst: measurements, reporter, freshness, configuration)
        all += latchStore.findings
        all += eventLog.findings(sensors, latchStore)
        all += probes.findings(at: freshness.now, configuration)
        for entry in awaitingSweep where !all.contains(where: { $0.finding.id == entry.finding.id }) {
            all.append(entry)
        }
        let measured = MeasurementFindings.all(in: measurements, reporter, freshness, configuration)
        if !configuration.hasHistory {
            all += measured
        } else if !measured.isEmpty {
            let shared: SharedStorage = SharedStorage(measurements, freshness, peers: peerDrives)
            all += ImpactAnalysis(measurements, paths, freshness, configuration, grace: linkGrace, shared: shared)
                .weigh(measured)
        }
        for entry in carried { entry.add(to: &all) }
        return all
    }

    /// The block devices of each drive whose hang may cost this node its power: the hang would make it red, and the drive is
    /// known to be needed.
    package func neededDrives(at now: MonotonicInstant) -> [[String]] {
        let (freshness, disks): (ProbeFreshness, MeasuredSense) = (freshness(at: now), measurements[KnownDrive.probe])
        let hang: RequestTimes = RequestTimes(
            stalledSeconds: RequestTimes.hangLimit, typicalMilliseconds: 0, bestMilliseconds: 0)
        let supposed: [JudgedFinding] = MeasurementFindings.lateRequests(
            disks, freshness, configuration, supposed: hang)
        let shared: SharedStorage = SharedStorage(measurements, freshness, peers: peerDrives)
        let mounts: MountNeed = MountNeed(paths ?? WorkloadPaths(), configuration)
        return ImpactAnalysis(measurements, paths, freshness, configuration, grace: linkGrace, shared: shared)
            .weigh(configuration.overrideSet.applied(to: supposed)).filter { $0.finding.severity >= .failing }
            .compactMap { disks.uses[ComponentKey($0.finding.component)]?.use }.filter(mounts.isProved)
            .map { $0.carries.filter { $0.kind == .blockDevice }.map(\.name) }
            .filter { !$0.isEmpty }
    }

    // MARK: - Details for operators

    /// Every component's newest reading, sorted by kind, ID and probe. Sensors that never gave a reading are left out.
    package func readings(at now: MonotonicInstant) -> [ComponentReading] {
        let freshness = freshness(at: now)
        let findings = Dictionary(grouping: assess(at: now).findings) { ComponentKey($0.component) }
        var all = sensors.readings(freshness, configuration) + measurements.readings(freshness, configuration)
        for index in all.indices {
            all[index].findings = findings[ComponentKey(all[index].component)] ?? []
            let component: Component = all[index].component
            if let entity: String = all[index].identity["entity"], sensors.isNameShared(component) {
                all[index].title = "\(entity) \(component.name)"
            }
            if component.kind == .drive {
                all[index].carries = measurements[all[index].probe].uses[ComponentKey(component)]?.use.carries ?? []
            }
            all[index].isIgnored = configuration.overrideSet.ignoresEntirely(all[index].component)
        }
        return all.sorted { (ComponentKey($0.component), $0.probe) < (ComponentKey($1.component), $1.probe) }
    }

    package func evidence(at now: MonotonicInstant) -> FaultEvidence {
        FaultEvidence(sensors: sensors, measurements: measurements, eventLog: eventLog, freshness: freshness(at: now))
    }

    /// How the finding's component drifts, in words; nil if no slope fits.
    package func trend(of finding: Finding, at now: MonotonicInstant) -> String? {
        let sets =
            sensors.records.values.filter { $0.component == finding.component }.map(\.trends)
            + measurements.records(of: ComponentKey(finding.component)).map(\.trends)
        return sets.compactMap { $0.drift(at: now) }.min()
    }

    /// What is left of the group of the finding's component; nil if no group is known.
    package func reserve(for finding: Finding) -> Reserve? {
        let configured = Reserve(configuredFor: ComponentKey(finding.component), measurements, configuration) { part in
            part.tracks.tracks.contains { $0.confirmed && $0.rule.severity >= .failing }
        }
        return configured ?? SensorGroups(sensors.records, configuration).reserve(for: finding)
            ?? Reserve(reportedFor: finding.component, measurements)
    }

    func findingsWithoutOverrides(at now: MonotonicInstant) -> [Finding] {
        var plain = self
        plain.configuration.overrides = nil
        return plain.assess(at: now).findings
    }

    // MARK: - Clearing

    /// The operator reports a repair. Resets latches, acknowledges the event log, and accepts that missing components and
    /// silent probes were removed. Faults that are still measured stay. Needs a fresh, complete pass.
    package mutating func clear(at now: MonotonicInstant) -> ClearResult { clear(nil, at: now) }

    /// The same for these components only.
    package mutating func clear(parts: [Component], at now: MonotonicInstant) -> ClearResult { clear(parts, at: now) }

    private mutating func clear(_ parts: [Component]?, at now: MonotonicInstant) -> ClearResult {
        if let reason = reasonNotToClear(at: now) { return .refused("Nothing was cleared, because \(reason)") }
        let scope: ClearScope = ClearScope(parts)
        let active = (sensors.trackSets + measurements.records.filter { $0.missed == 0 }.map(\.tracks))
            .flatMap(\.tracks).filter { $0.confirmed && $0.lastWasBad }.map(\.id)
        let latched: [String] = latches.filter { scope.covers($0.finding.component) }.map(\.id)
        var remaining = latched.filter(active.contains)
        var lifted = latched.filter { !active.contains($0) }
        for id in lifted { forget(finding: id) }
        // Other parts' latches are stored, so they do not depend on the log.
        eventLog.acknowledge(scope, movesOn: parts == nil || !lifted.isEmpty)
        lifted += measurements.clearIncidents(scope)
        let evidence: FaultEvidence = evidence(at: now)
        carried.removeAll { scope.covers($0.finding.component) && !evidence.outlastsClear($0.finding, $0.part) }

        sensors.acceptRemovals(scope, configuration)
        measurements.acceptRemovals(scope, configuration)
        if parts == nil { lifted += forgetSilentProbes(at: now) }
        for finding in assess(at: now).findings
        where finding.confidence == .confirmed && finding.severity > .advisory && scope.covers(finding.component)
            && !remaining.contains(finding.id)
        {
            remaining.append(finding.id)
        }
        return .cleared(lifted: lifted, remaining: remaining)
    }

    /// Known replicas stay: a hardware repair says nothing about them.
    private mutating func forgetSilentProbes(at now: MonotonicInstant) -> [String] {
        probes.forgetRejection()
        let silent: [String] = freshness(at: now).silent.filter {
            !configuration.requiredProbes.contains($0) && isMissed($0)
        }
        for probe in silent { forget(probe: probe) }
        return silent.map { "the silent probe \($0)" }
    }

    /// - Returns: false if none of the components has acknowledged counts.
    package mutating func revokeCounters(of parts: [Component]) -> Bool { measurements.revoke(parts) }

    /// The operator accepts the present error counts of the component with this name, ID or serial number.
    package mutating func acceptCounters(of name: String, at now: MonotonicInstant) -> AcceptResult {
        switch CounterAcceptance(of: name, measurements, findings: assess(at: now).findings) {
        case .refused(let reason): return .refused(reason)
        case .possible(let component, let counts):
            accept(counts)
            return .accepted(component, values: counts.values)
        }
    }

    package mutating func accept(_ counts: AcceptedCounters) {
        measurements.accept(counts)
        carried.removeAll { counts.covers($0.finding.component) }
    }

    private func reasonNotToClear(at now: MonotonicInstant) -> String? {
        freshness(at: now).missingPass
            ?? sensors.malfunctions.min { $0.key < $1.key }.map {
                "the \($0) probe reports implausible data: \($1.evidence)."
            }
    }

    private mutating func forget(finding id: String) {
        latchStore.remove(id)
        carried.removeAll { $0.finding.id == id }
        updateTracks { $0.remove { $0.id == id } }
    }

    private mutating func updateTracks(_ body: (inout TrackSet) -> Void) {
        sensors.updateTracks(body)
        measurements.updateTracks(body)
    }

    // MARK: - Hypotheses, which `explain` applies to a copy

    package mutating func suppose(_ part: SupposedPart, failsAt now: MonotonicInstant) {
        let failure = SupposedFailure(part)
        let sensor = sensors.records[failure.sensorKey]
        let readings = sensor.map(failure.readings(of:)) ?? failure.readings(in: measurements[part.probe])
        // Invented readings must not feed trends.
        let before = sensors
        if sensor != nil { sensors.endMalfunction(of: part.probe) }
        for instant in SupposedFailure.instants(after: now, configuration) {
            let pass = ProbePass(
                probe: part.probe, readings: readings, instant: instant, isSweep: true, isComplete: false)
            if sensor == nil {
                measurements.received(pass, configuration, latches: &latchStore)
            } else {
                receivedSensors(pass)
            }
        }
        sensors.restoreTrends(of: failure.sensorKey, from: before)
    }

    package mutating func supposeConfirmed(_ id: String, at now: MonotonicInstant) {
        let patience = FindingPatience(configuration, confirmation: .readings)
        for instant in SupposedFailure.instants(after: now, configuration) {
            updateTracks { $0.update { if $0.id == id { $0.wasBad($0.evidence, at: instant, patience: patience) } } }
        }
    }

    /// The component reads normally again, which also ends the milder findings of the same family, and is cleared.
    package mutating func supposeEnded(_ id: String) {
        let family = (sensors.trackSets + measurements.records.map(\.tracks)).flatMap { $0.family(of: id) }
        for id in family + [id] {
            forget(finding: id)
            eventLog.dismiss(id)
        }
        for (probe, malfunction) in sensors.malfunctions where malfunction.finding(of: probe).id == id {
            sensors.endMalfunction(of: probe)
        }
    }

    /// The probe makes a complete pass and finds everything unchanged.
    package mutating func supposeReport(of probe: String, at now: MonotonicInstant) {
        probes.supposeReport(of: probe, at: now, configuration)
        sensors.supposeUnchanged(probe, at: now)
        measurements.supposeUnchanged(probe, at: now)
    }
}

/// The result of `forewarn clear`.
package enum ClearResult: Codable, Equatable, Sendable {
    /// `lifted` lists finding IDs and describes dropped probes. `remaining` lists the findings that are still measured.
    case cleared(lifted: [String], remaining: [String])
    /// Nothing changed, for this reason.
    case refused(String)
}
