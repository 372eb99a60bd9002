package import HealthModel

/// What a part showed of itself while it was faulty. Showing less than that later is no sign of a repair.
package struct FaultyPart: Codable, Equatable, Sendable {
    fileprivate var serial: String?
    /// Its BMC sensor had the presence bit set; some never set it.
    fileprivate(set) var wasFitted: Bool = false
    fileprivate var gaveHealthData: Bool = false
    /// Of a drive: the redundant arrays that it was in, and how many drives they had with it, spares included.
    package fileprivate(set) var arrays: [String]?
    fileprivate var driveCount: Int?

    package init() {}
}

/// What the probes show about a fault that was confirmed earlier. The absence of its finding alone shows nothing.
package struct FaultEvidence {
    package enum State: Sendable {
        /// A fresh reading or log entry shows that the fault is over.
        case good
        /// A part with another serial number is in its place.
        case replaced
        /// The part is monitored, and has not been shown to be good.
        case standing
        /// Its probe is silent, or no longer reports it.
        case unobserved
        /// A file system or replica that this node no longer has.
        case gone
    }

    let sensors: SensorTracker
    let measurements: MeasurementTracker
    let eventLog: EventLogTracker
    let freshness: ProbeFreshness

    package func remember(_ component: Component, in part: inout FaultyPart) {
        part.serial = identity(of: component)["serial"] ?? part.serial
        if sensors.records[SensorKey(probe: "bmc", component: component)]?.isFitted == true { part.wasFitted = true }
        if measurements.records(of: ComponentKey(component)).contains(where: { $0.readAt != nil }) {
            part.gaveHealthData = true
        }
        let disks: MeasuredSense = measurements[KnownDrive.probe]
        let arrays: [String] = (disks.uses[ComponentKey(component)]?.use.carries ?? []).filter {
            $0.kind == .array && $0.redundancy.map { $0.members > $0.needed } == true
        }.map(\.name)
        guard component.kind == .drive, !arrays.isEmpty else { return }
        part.arrays = Set(arrays + (part.arrays ?? [])).sorted()
        part.driveCount = part.driveCount ?? members(of: arrays).count { $0.component.id != component.id } + 1
    }

    private var presentDrives: [MeasurementRecord] {
        measurements[KnownDrive.probe].records.filter {
            $0.component.kind == .drive && $0.missed == 0 && !$0.states.contains(.removed)
        }
    }

    private func members(of arrays: [String]) -> [MeasurementRecord] {
        presentDrives.filter { drive in
            measurements[KnownDrive.probe].uses[ComponentKey(drive.component)]?.use.carries.contains {
                $0.kind == .array && arrays.contains($0.name)
            } == true
        }
    }

    /// The drive is gone, another has come, and every array that it was in is whole again.
    package func isReplacedInArrays(_ component: Component, _ part: FaultyPart) -> Bool {
        guard let arrays: [String] = part.arrays, freshness.isFresh(KnownDrive.probe) else { return false }
        let drives: [MeasurementRecord] = presentDrives
        guard members(of: arrays).count >= part.driveCount ?? .max,
            !drives.contains(where: { $0.component.id == component.id })
        else { return false }
        let disks: MeasuredSense = measurements[KnownDrive.probe]
        let layers: [Carried] = drives.flatMap { disks.uses[ComponentKey($0.component)]?.use.carries ?? [] }
        return arrays.allSatisfy { name in
            let states: [Redundancy] = layers.filter { $0.kind == .array && $0.name == name }.compactMap(\.redundancy)
            return !states.isEmpty && states.allSatisfy { $0.working >= $0.members }
        }
    }

    /// The error counts that a finding rests on, by name.
    package func counts(behind finding: Finding) -> [String: Double] {
        measurements.byProbe.values.compactMap { $0.record(of: ComponentKey(finding.component)) }.reduce(into: [:]) {
            counts, record in
            let names: [QuantityName] = record.rows.first { $0.rule.id == finding.rule }?.condition.counted ?? []
            for quantity in record.quantities
            where names.contains(quantity.name) && quantity.unit == .count && quantity.value >= 1
                && quantity.value.isFinite
            {
                counts[quantity.name.rawValue] = max(counts[quantity.name.rawValue] ?? 0, quantity.value)
            }
        }
    }

    /// Whether a probe's newest sweep had it, readable or not.
    package func lists(_ component: Component) -> Bool {
        measurements.records(of: ComponentKey(component)).contains { $0.missed == 0 }
    }

    package func says(_ state: StateName, _ component: Component) -> Bool {
        measurements.records(of: ComponentKey(component)).contains { $0.missed == 0 && $0.states.contains(state) }
    }

    /// `forewarn clear` reports that something was repaired. It cannot mean a part that is still there with its errors.
    package func outlastsClear(_ finding: Finding, _ part: FaultyPart) -> Bool {
        guard !finding.latched, [.good, .standing].contains(state(of: finding, part)) else { return false }
        return measurements.records(of: ComponentKey(finding.component)).contains { record in
            let counted: [QuantityName] = record.rows.first { $0.rule.id == finding.rule }?.condition.counted ?? []
            return (record.condition == .asleep && part.serial != nil)
                || record.quantities.contains { counted.contains($0.name) && $0.value > 0 }
        }
    }

    /// A drive can have another kernel name after a reboot.
    package func name(of component: Component) -> String {
        measurements.records(of: ComponentKey(component)).first?.component.name ?? component.name
    }

    package func state(of finding: Finding, _ part: FaultyPart) -> State {
        let component: Component = finding.component
        if finding.rule == TestFault.rule { return .good }
        if finding.isAboutWholeProbe { return state(ofProbeIn: finding) }
        // The kernel's counters tell, also where no drive gives health data, and the probe therefore is never fresh.
        if RequestRules.all.contains(where: { $0.id == finding.rule }),
            case let disks = measurements[KnownDrive.probe], let known = disks.uses[ComponentKey(component)],
            known.at.age(at: freshness.now) <= freshness.measurementLimit(of: KnownDrive.probe),
            disks.record(of: ComponentKey(component))?.missed ?? 0 == 0
        {
            return known.use.requests == nil ? .good : .standing
        }
        let key: SensorKey = SensorKey(probe: "bmc", component: component)
        let isLogged: Bool? = eventLog.isAsserted[finding.id]
        if let record: SensorRecord = sensors.records[key], record.readAt != nil {
            guard sensors.isCurrent(record, of: key.probe, freshness) else { return .unobserved }
            if RuleBook.rule(finding.rule)?.isAboutPresence == true, !record.wasPresent { return .standing }
            if part.wasFitted, !record.isFitted { return .standing }
            return record.tracks[finding.rule] == nil ? .good : .standing
        }
        let isIncident: Bool = IncidentRules.contains(finding.rule)
        let states: [State] = measurements.byProbe.filter { ($0.key == Incidents.probe) == isIncident }.compactMap {
            probe, sense in
            sense.record(of: ComponentKey(component)).map {
                freshness.isFresh(probe) ? state(of: finding, part, in: $0) : .unobserved
            }
        }
        if let state: State = [.replaced, .standing, .unobserved, .good].first(where: states.contains) { return state }
        if let isLogged, freshness.isFresh(key.probe) { return isLogged ? .standing : .good }
        if sensors.records[key]?.suspects ?? 0 > 0, freshness.isFresh(key.probe) { return .standing }
        let owner: String? = [.fileSystem: "system", .replica: "disk"][component.kind]
        return owner.map(freshness.isFresh) == true ? .gone : .unobserved
    }

    private func state(of finding: Finding, _ part: FaultyPart, in record: MeasurementRecord) -> State {
        guard record.missed == 0 else { return .unobserved }
        if let serial: String = part.serial, let present: String = record.identity["serial"], present != serial {
            return .replaced
        }
        if RAIDRules.isResolved(finding, freshProbes: freshness.fresh) { return .good }
        let unlessTracked: State = record.tracks[finding.rule] == nil ? .good : .standing
        guard RuleFacts(finding.rule).family != ReadRules.family else { return unlessTracked }
        switch record.condition {
        case .asleep: return .standing
        case .silent, .garbled, .refused: return .unobserved
        case .unsupported where part.gaveHealthData: return .unobserved
        case .answered, .unsupported: break
        }
        if finding.rule == "drive.smart-failed", !record.states.contains(.smartPassed),
            !record.states.contains(.smartFailed)
        {
            return .unobserved
        }
        // An answer that lacks the counter does not show that it has fallen.
        guard let condition: MeasurementCondition = record.rows.first(where: { $0.rule.id == finding.rule })?.condition,
            !condition.namesState, !condition.counted.isEmpty
        else { return unlessTracked }
        return record.quantities.contains { condition.counted.contains($0.name) } ? unlessTracked : .unobserved
    }

    private func state(ofProbeIn finding: Finding) -> State {
        if finding.rule == ReadRules.tooMany.id { return freshness.isComplete ? .good : .unobserved }
        if finding.rule == ReadRules.noDriveRead.id {
            let isConfirming: Bool = measurements[KnownDrive.probe].records.contains { $0.tracks.isConfirming }
            return freshness.isFresh(KnownDrive.probe) && !isConfirming ? .good : .standing
        }
        guard freshness.isFresh("bmc"), sensors.malfunctions.isEmpty else { return .unobserved }
        let isConfirming: Bool = sensors.records.values.contains {
            $0.component.kind == finding.component.kind && $0.tracks.isConfirming
        }
        return isConfirming ? .standing : .good
    }

    /// As in `ComponentReading.identity`.
    package func identity(of component: Component) -> [String: String] {
        sensors.records[SensorKey(probe: "bmc", component: component)]?.entity.map { ["entity": $0] }
            ?? measurements.records(of: ComponentKey(component)).first?.identity ?? [:]
    }

    /// The newest value of a measured quantity.
    package func value(_ name: QuantityName, of component: Component) -> Double? {
        measurements.records(of: ComponentKey(component)).flatMap(\.quantities).first { $0.name == name }?.value
    }
}

extension SensorRecord {
    /// Offset 0 of both sensor types is presence (IPMI 2.0 table 42-3).
    fileprivate var isFitted: Bool {
        [.powerSupply, .driveSlot].contains(component.kind)
            && latest.contains { $0.eventType == .sensorSpecific && $0.eventBits & 1 == 1 }
    }
}

extension TrackSet {
    fileprivate var isConfirming: Bool { tracks.contains { !$0.confirmed } }
}

extension Finding {
    /// It is derived from many components, and none of them is its own.
    var isAboutWholeProbe: Bool {
        component.kind == .bmc
            || (RedundancyRules.derivedRows + [ReadRules.tooMany, ReadRules.noDriveRead]).contains { $0.id == rule }
    }
}
