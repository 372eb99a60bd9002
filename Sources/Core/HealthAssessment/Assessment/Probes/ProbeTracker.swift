internal import HealthModel

/// Which probes the node has, and when each reported.
struct ProbeTracker: Sendable {
    private(set) var ledgers: [String: SenseLedger] = [:]
    /// Probes that once delivered readings. If one falls silent, health is unknown until it returns or is cleared.
    private(set) var relied: Set<String>
    /// Those of `relied` that are installed but have never reported.
    private var awaited: Set<String>
    private var extensionRejectedAt: MonotonicInstant?

    struct Pace {
        /// How long a reading counts as evidence.
        let readingLimit: Duration
        /// The last sweep is within that limit.
        var hasRecentSweep: Bool = false
    }

    init(_ memory: AssessorMemory, _ configuration: AssessorConfiguration) {
        let surplus = memory.relied.filter(ExtensionLimit.isExtension).sorted().dropFirst(ExtensionLimit.senses)
        relied = memory.relied.subtracting(configuration.optionalProbes).subtracting(surplus)
        awaited = memory.awaited ?? []
        for probe in relied.union(configuration.requiredProbes) { ledgers[probe] = SenseLedger(probe: probe) }
    }

    func save(to memory: inout AssessorMemory) {
        memory.relied = relied
        if !awaited.isEmpty { memory.awaited = awaited }
    }

    func isNew(_ report: ProbeReport, at instant: MonotonicInstant) -> Bool {
        ledgers[report.probe]?.isNews(report, at: instant) ?? true
    }

    mutating func received(
        _ report: ProbeReport, as pass: ProbePass, isPlausible: Bool, _ coverage: ProbePass.Coverage,
        _ configuration: AssessorConfiguration
    ) {
        let probe = pass.probe
        // A node may have no drives, but every BMC has sensors.
        let asked = pass.readings.isEmpty && pass.isSweep && probe == "bmc" ? 1 : pass.readings.count
        // Only on a new node: later the replica state must stay fresh, so that the workload can leave silent drives.
        let isBlind = coverage.isBlind && awaited.contains(probe)
        let read = (isBlind ? 0 : coverage.measured) + (coverage.hasSensors ? 1 : 0)
        ledgers[probe, default: SenseLedger(probe: probe)].received(
            report, at: pass.instant, goodFor: configuration.timeToLive(of: report), believable: isPlausible,
            read: (read, asked), isMute: pass.isAllUnsupported)
        // An awaited probe may find that the node has no devices for it.
        if pass.isInventory, !isBlind, awaited.remove(probe) != nil { relied.remove(probe) }
        // An unreadable UPS says nothing about the health of the node.
        if ledgers[probe]?.readCount != 0, probe != UPSState.probe, !configuration.optionalProbes.contains(probe) {
            relied.insert(probe)
        }
    }

    func pace(
        of probe: String, at now: MonotonicInstant, _ measurements: MeasurementTracker,
        _ configuration: AssessorConfiguration
    ) -> Pace {
        guard let ledger = ledgers[probe] else { return Pace(readingLimit: configuration.readingTimeToLive) }
        let limit = ledger.readingLimit(
            at: now, sweepLimit: measurements.sweepLimit(of: probe, configuration),
            timeToLive: configuration.readingTimeToLive)
        return Pace(readingLimit: limit, hasRecentSweep: ledger.lastSweep.map { $0.age(at: now) <= limit } == true)
    }

    mutating func forget(_ probe: String) {
        ledgers[probe] = nil
        relied.remove(probe)
        awaited.remove(probe)
    }

    mutating func supposeReport(of probe: String, at now: MonotonicInstant, _ configuration: AssessorConfiguration) {
        let report = ProbeReport(
            probe: probe, source: "supposed", sequence: 0, observedAt: now, wallTime: 0, durationMilliseconds: 0,
            outcome: .complete, readings: [], sweep: true)
        for _ in 0..<configuration.confirmReadings {
            ledgers[probe, default: SenseLedger(probe: probe)].received(
                report, at: now, goodFor: configuration.readingTimeToLive, believable: true, read: (1, 1))
        }
    }

    // MARK: - The limit of extensions

    func hasRoom(for probe: String) -> Bool {
        !ExtensionLimit.isExtension(probe) || ledgers[probe] != nil
            || ledgers.keys.count(where: ExtensionLimit.isExtension) < ExtensionLimit.senses
    }

    mutating func rejectedExtension(at instant: MonotonicInstant) { extensionRejectedAt = instant }
    mutating func forgetRejection() { extensionRejectedAt = nil }

    func findings(at now: MonotonicInstant, _ configuration: AssessorConfiguration) -> [JudgedFinding] {
        guard let seen = extensionRejectedAt, seen.age(at: now) <= configuration.longestTimeToLive else { return [] }
        let finding = Finding(
            rule: ReadRules.tooMany, component: Component(kind: .other, id: "extensions", name: "extensions"),
            firstSeen: seen, lastSeen: seen,
            evidence: ["more than \(ExtensionLimit.senses) extensions report; the others are ignored"])
        return [JudgedFinding(finding: finding)]
    }
}
