internal import HealthModel

/// Adjusts the severity and points of measured faults to what the workload would lose.
struct ImpactAnalysis {
    private let grace: LinkGrace
    private let shared: SharedStorage
    private let measurements: MeasurementTracker
    private let configuration: AssessorConfiguration
    private let mounts: MountNeed?
    private let now: MonotonicInstant
    private let knowsStorage: Bool
    /// What depends on each component, by fresh reports. A drive stays in use when it no longer answers.
    private var uses: [ComponentKey: DeviceUse] = [:]

    init(
        _ measurements: MeasurementTracker, _ paths: WorkloadPaths?, _ freshness: ProbeFreshness,
        _ configuration: AssessorConfiguration, grace: LinkGrace, shared: SharedStorage
    ) {
        (self.grace, self.shared) = (grace, shared)
        knowsStorage = freshness.isFresh(KnownDrive.probe)
        (self.measurements, self.configuration, now) = (measurements, configuration, freshness.now)
        mounts = paths.map { MountNeed($0, configuration) }
        for (probe, sense) in measurements.sortedByProbe where freshness.isFresh(probe) || probe == KnownDrive.probe {
            for (key, known) in sense.uses where known.at.age(at: now) <= configuration.longestTimeToLive {
                uses[key, default: DeviceUse(component: known.use.component, carries: [])].carries += known.use.carries
                if let attachment = known.use.attachment { uses[key]?.attachment = attachment }
                if let networks = known.use.networks { uses[key]?.networks = networks }
            }
        }
        uses = ServiceLinks.adding(paths, to: uses)
    }

    func weigh(_ findings: [JudgedFinding]) -> [JudgedFinding] {
        let gpus: GPUNeed? = GPUNeed(measurements, configuration)
        let findings: [JudgedFinding] = findings.map {
            raisedIfLostAlone(raisedIfSilent(raisedOnLastCopy(gpus?.weigh($0) ?? $0)))
        }
        // True if the component is down already, false if it is failing but still works.
        var failing: [ComponentKey: Bool] = [:]
        for entry in findings where entry.isConfirmed && entry.finding.severity >= .degraded {
            guard let key = entry.key else { continue }
            let isDown = measurements.records(of: key).contains(where: \.isDown)
            if isDown || entry.finding.severity >= .failing { failing[key] = isDown }
        }
        let gone = measurements.byProbe.values.flatMap { $0.records.filter { $0.missed > 0 } }
        let need = DeviceNeed(
            uses: withoutStalledBonds(withoutSharing(of: findings), findings), failing: failing, mounts: mounts,
            gone: Set(gone.map { ComponentKey($0.component) }))
        var result = findings
        for index in result.indices where result[index].finding.consequence != .corruptsData {
            guard let key = result[index].key else { continue }
            let own: Severity = result[index].finding.severity
            let reserve = Reserve(configuredFor: key, measurements, configuration) {
                failing[ComponentKey($0.component)] != nil
            }
            if RequestRules.holdsUpArray(result[index].finding.rule), case .spare = need.need(of: key),
                isWorkingMember(key)
            {
                result[index].finding.evidence.append("its array waits for it")
            } else if let reserve, !RequestRules.holdsUpArray(result[index].finding.rule) {
                if reserve.suffices { result[index].finding.lower(to: .degraded, because: reserve.summary) }
            } else {
                weigh(&result[index].finding, by: need.need(of: key))
            }
            if result[index].finding.severity < own, Self.isDefect(result[index].finding) {
                result[index].finding.partSeverity = own
            }
        }
        return chargedOnce(result)
    }

    /// A local drive to which its array sends the workload's requests.
    private func isWorkingMember(_ key: ComponentKey) -> Bool {
        guard let use: DeviceUse = uses[key], use.attachment != .shared else { return false }
        return use.carries.contains { $0.redundancy != nil && $0.isSpare != true && $0.isOptional != true }
    }

    /// Lifetime counters of past errors are not among them: those may be years old.
    private static let unreadableData: [String] = [
        IncidentRules.repeatedIOErrors, "drive.pending-sectors", "drive.pending-sectors-many",
        "drive.offline-uncorrectable",
    ]

    /// Whatever its fault, nobody must be advised to replace a drive that an array cannot lose.
    private func raisedOnLastCopy(_ entry: JudgedFinding) -> JudgedFinding {
        let isUnreadable: Bool = Self.unreadableData.contains(entry.finding.rule)
        guard isUnreadable || entry.finding.severity > .advisory, entry.finding.component.kind == .drive,
            let key = entry.key,
            let array: Carried = uses[key]?.lastCopy,
            !measurements.records(of: key).contains(where: { $0.isDown || $0.missed > 0 })
        else { return entry }
        var result: JudgedFinding = entry
        if isUnreadable { result.finding.raise(to: .failing) }
        result.finding.evidence.append("it holds the last copy of the data in \(array.name)")
        result.finding.advice = .move(
            "Back up the data now, and replace the array's failed drive. Do not pull this drive before the array is rebuilt."
        )
        return result
    }

    /// A drive that answers nothing any more logs no further medium errors, but it has got worse.
    private func raisedIfSilent(_ entry: JudgedFinding) -> JudgedFinding {
        guard IncidentRules.precedeSilence.contains(entry.finding.rule), let key: ComponentKey = entry.key,
            let drive: MeasurementRecord = measurements[KnownDrive.probe].record(of: key), drive.condition == .silent,
            drive.tracks.confirms([ReadRules.silentDrive])
        else { return entry }
        var result: JudgedFinding = entry
        result.finding.raise(to: .failing)
        result.finding.evidence.append("\(entry.finding.component.name) no longer responds")
        return result
    }

    private func raisedIfLostAlone(_ entry: JudgedFinding) -> JudgedFinding {
        guard let peer: String = shared.witness(of: entry.finding) else { return entry }
        var result: JudgedFinding = entry
        result.finding.raise(to: .failing)
        result.finding.evidence.append("\(peer) still reaches it")
        result.finding.advice = .move("Check this node's sessions, network and adapters for this shared drive.")
        return result
    }

    /// A shared drive that this node alone has lost counts as its own.
    private func withoutSharing(of findings: [JudgedFinding]) -> [ComponentKey: DeviceUse] {
        var result: [ComponentKey: DeviceUse] = uses
        for entry in findings where shared.witness(of: entry.finding) != nil {
            result[ComponentKey(entry.finding.component)]?.attachment = nil
        }
        return result
    }

    /// A bond keeps sending over an active member that hangs with its carrier up, so the other members do not help.
    private func withoutStalledBonds(_ uses: [ComponentKey: DeviceUse], _ findings: [JudgedFinding]) -> [ComponentKey:
        DeviceUse]
    {
        var result: [ComponentKey: DeviceUse] = uses
        for key in findings.filter({ $0.finding.rule == IncidentRules.keepsHanging }).compactMap(\.key) {
            let isActive: Bool = measurements.records(of: key).contains {
                !$0.isDown && $0.identity["bond-role"] == "active"
            }
            guard isActive, uses[key]?.carries.contains(where: { [.service, .bridge].contains($0.kind) }) == true else {
                continue
            }
            result[key]?.carries.removeAll { $0.kind == .bond }
        }
        return result
    }

    /// An unused port without a cable, or an unplugged USB drive, needs no repair.
    private static func isDefect(_ finding: Finding) -> Bool {
        finding.severity > .advisory
            || (finding.component.kind != .nic && !RuleFacts.missing.contains(finding.rule))
    }

    private func weigh(_ finding: inout Finding, by need: DeviceNeed.Need) {
        switch need {
        // Most servers have unused ports, but nobody configures an unused bond.
        case .unknown where finding.component.kind == .nic && finding.rule != LinkRules.bondDown:
            finding.lower(
                to: .degraded, because: "its role is unknown; set nic.service or nic.replication")
        case .unknown where finding.component.kind == .drive && !knowsStorage && IncidentRules.contains(finding.rule):
            finding.lower(to: .degraded, because: "the disk probe has not reported whether it is redundant")
        case .unknown: break
        case .unused: finding.lower(to: .advisory, because: "no known workload depends on it")
        case .idle(let reason): finding.lower(to: .advisory, because: reason)
        case .spare(let reason): finding.lower(to: .degraded, because: reason)
        case .needed(let reason):
            if LinkRules.outages.contains(finding.rule), isOnlyLinkOfAService(ComponentKey(finding.component)) {
                if [LinkRules.carrierLost, LinkRules.closedByDriver.id].contains(finding.rule) {
                    finding.raise(to: .failing)
                }
                finding.cutsService = true
            }
            if finding.severity >= .failing { finding.evidence.append(reason) }
        }
        // The peer sees the suspicion, so neither of two nodes on one dead switch moves to the other.
        if grace.covers(finding, debounce: configuration.linkDebounce, at: now) {
            (finding.confidence, finding.penalty) = (.suspected, 0)
        }
    }

    /// Whether the link carries a service that no working link carries.
    private func isOnlyLinkOfAService(_ key: ComponentKey) -> Bool {
        let carried = uses[key]?.carries ?? []
        // A bond reports for its members.
        if carried.contains(where: { $0.kind == .bond && $0.name != key.id }) { return false }
        // A bridge keeps its carrier while one guest is attached, and so does a VLAN on it.
        let above = Set(carried.filter { $0.kind == .bridge || $0.kind == .vlan }.map(\.name))
        let others = uses.filter { other, _ in
            other != key && !above.contains(other.id) && measurements.records(of: other).contains(where: \.isWorking)
        }
        let kept = Set(others.values.flatMap(\.carries).filter { $0.kind == .service }.map(\.name))
        return carried.contains { $0.kind == .service && !kept.contains($0.name) }
    }

    /// A fault that several rules or probes see, or that also shows in its array, costs points once.
    private func chargedOnce(_ findings: [JudgedFinding]) -> [JudgedFinding] {
        let charged = findings.filter { $0.finding.penalty > 0 && $0.device != nil }
        let worst = Dictionary(charged.map { ($0.device, $0.finding) }) {
            ($0.penalty, $1.id) >= ($1.penalty, $0.id) ? $0 : $1
        }
        let carriers = charged.map { entry in
            let key = ComponentKey(entry.finding.component)
            let carried = measurements.byProbe.values.flatMap { $0.uses[key]?.use.carries ?? [] }
            return (key: key, device: entry.device, groups: carried.filter { $0.redundancy != nil }.map(\.name))
        }
        var credit = worst.mapValues(\.penalty)
        var result = findings
        for (index, entry) in findings.enumerated().sorted(by: { $0.element.finding.id < $1.element.finding.id })
        where entry.finding.penalty > 0 && entry.device != nil {
            guard worst[entry.device]?.id == entry.finding.id else {
                result[index].finding.penalty = 0
                continue
            }
            // An array or bond is credited the points of its failing members. Each point is credited once, or another
            // finding could raise the score.
            let names = [entry.finding.component.name, entry.finding.component.id]
            let members = carriers.filter { $0.key != entry.key && $0.groups.contains(where: names.contains) }
            for member in members.compactMap(\.device).sorted() where member != entry.device {
                let points = min(result[index].finding.penalty, credit[member, default: 0])
                result[index].finding.penalty -= points
                credit[member, default: 0] -= points
            }
        }
        return result
    }
}

extension DeviceUse {
    /// The array that has lost its redundancy and depends on this drive.
    var lastCopy: Carried? {
        carries.first { layer in
            layer.kind == .array && layer.isSpare != true
                && layer.redundancy.map { $0.working <= $0.needed && $0.working < $0.members } == true
        }
    }
}
