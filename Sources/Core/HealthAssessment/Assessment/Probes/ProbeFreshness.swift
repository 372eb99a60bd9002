internal import HealthModel

/// Which probes deliver current data at one instant, and whether that is enough to assess the node.
struct ProbeFreshness {
    let now: MonotonicInstant
    /// Probes that report on time, swept recently, and cover at least half of their components.
    private(set) var fresh: Set<String>
    private let probes: ProbeTracker
    private let measurements: MeasurementTracker
    private let configuration: AssessorConfiguration

    init(
        _ probes: ProbeTracker, _ measurements: MeasurementTracker, _ configuration: AssessorConfiguration,
        at now: MonotonicInstant
    ) {
        (self.probes, self.measurements, self.configuration, self.now) = (probes, measurements, configuration, now)
        fresh = Set(minimumCapacity: probes.ledgers.count)
        for ledger in probes.ledgers.values
        where ledger.isFresh(at: now, sweepLimit: measurements.sweepLimit(of: ledger.probe, configuration)) {
            let sense = measurements[ledger.probe]
            if sense.overdue(at: now, limit: configuration.longestTimeToLive) * 2 <= sense.records.count {
                fresh.insert(ledger.probe)
            }
        }
    }

    /// The other known probes, sorted.
    var silent: [String] { probes.ledgers.keys.filter { !fresh.contains($0) }.sorted() }
    var isComplete: Bool { hasFullPass && probes.relied.isSubset(of: fresh) }
    /// Some probe has not yet swept often enough to confirm a finding.
    var isStarting: Bool {
        probes.ledgers.values.contains {
            $0.sweepCount < configuration.confirmReadings && $0.probe != UPSState.probe && $0.probe != Incidents.probe
        }
    }

    /// The BMC probe has tried, and every probe that does not read the BMC is fresh.
    var isCompleteWithoutBMC: Bool {
        let others: Set<String> = probes.relied.subtracting(["bmc", "redfish"])
        return lastReport(of: "bmc") != nil && others.isSubset(of: fresh)
            && !others.allSatisfy(ExtensionLimit.isExtension)
    }

    func isFresh(_ probe: String) -> Bool { fresh.contains(probe) }
    func hasSwept(_ probe: String) -> Bool { probes.ledgers[probe]?.lastSweep != nil }
    func lastReport(of probe: String) -> MonotonicInstant? { probes.ledgers[probe]?.newest }

    /// How long a sensor reading counts as evidence.
    func readingLimit(of probe: String) -> Duration {
        probes.pace(of: probe, at: now, measurements, configuration).readingLimit
    }

    /// The same for measurements, which each device delivers at its own pace.
    func measurementLimit(of probe: String) -> Duration {
        isFresh(probe) || probes.ledgers[probe] == nil ? configuration.longestTimeToLive : readingLimit(of: probe)
    }

    /// Why the required probes have no fresh, complete pass; nil if they have.
    var missingPass: String? {
        let missing = statuses { _ in false }.first {
            configuration.requiredProbes.contains($0.probe) && $0.freshness != .fresh
        }
        if let missing { return "the \(missing.probe) probe has no fresh full pass: \(missing.message ?? "")" }
        return hasFullPass ? nil : "no probe has a fresh full pass."
    }

    func statuses(isMissed: (String) -> Bool) -> [SenseStatus] {
        guard !probes.ledgers.isEmpty else {
            let message = "No probe has reported yet."
            return [SenseStatus(probe: "any", freshness: .never, observedAt: nil, readingCount: 0, message: message)]
        }
        var statuses = probes.ledgers.values.map { ledger in
            var status = ledger.status(
                at: now, fresh: isFresh(ledger.probe), timeToLive: configuration.readingTimeToLive)
            if ledger.lacksDevice, configuration.optionalProbes.contains(ledger.probe) {
                (status.freshness, status.message) = (.nothingToSay, "There is no such device, and none is required.")
            }
            let isSilent = status.freshness == .never || status.freshness == .stale
            if isSilent, isMissed(ledger.probe), !configuration.requiredProbes.contains(ledger.probe) {
                status.message?.append(
                    " If that lasts because it was removed on purpose, run forewarn clear on this node.")
            }
            return status
        }
        statuses.sort { $0.probe < $1.probe }
        return statuses
    }

    /// Probes without devices, and extensions alone, say nothing about the node.
    private var hasFullPass: Bool {
        let isAnyEnough = configuration.requiredProbes.isEmpty
        return probes.ledgers.values.contains { $0.readCount > 0 && !ExtensionLimit.isExtension($0.probe) }
            && requiredProbes { isFresh($0.probe) && !(isAnyEnough && ExtensionLimit.isExtension($0.probe)) }
    }

    /// Whether all required probes meet the condition, or any probe if none is required.
    private func requiredProbes(meet condition: (SenseLedger) -> Bool) -> Bool {
        guard !configuration.requiredProbes.isEmpty else { return probes.ledgers.values.contains(where: condition) }
        return configuration.requiredProbes.allSatisfy { probes.ledgers[$0].map(condition) == true }
    }
}
