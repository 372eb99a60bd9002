internal import HealthModel

extension Assessor {
    /// Takes in what one report measured, and what it says depends on what.
    /// - Parameter sweep: the report is complete and went over everything: what is not in it is gone.
    /// - Returns: how many components answered (or sleep and had answered before); and whether the report is blind: some
    ///   device could not be read, and nothing answered but what the kernel builds on drives.
    mutating func receivedMeasurements(
        in readings: [Reading], of probe: String, at instant: MonotonicInstant, sweep: Bool
    ) -> (read: Int, isBlind: Bool) {
        // Out of the dictionary while it changes, so that nothing is copied.
        var sense = measured.removeValue(forKey: probe) ?? MeasuredSense()
        defer { measured[probe] = sense }
        sense.makeRoom(for: readings)
        var pending = collect(readings, &sense, at: instant)
        var read = 0
        var layers = 0
        var hasUnreadable = false
        for slot in pending.indices {
            guard let measurement = pending[slot] else { continue }
            pending[slot] = nil
            let verdict = sense.update(slot) { $0.received(measurement, at: instant) }
            if measurement.component.kind == .replica { sawReplica(sense.records[slot], of: probe) }
            let answered = measurement.condition == .answered
            // That a part was taken out, or that a link carries, is the kernel's own answer.
            let told = answered || measurement.says(.removed) || measurement.says(.carrierUp)
            let isController = measurement.component.kind == .storageController
            let isLayer = measurement.component.kind == .array || measurement.component.kind == .replica
            // A controller that is only there says nothing of what hangs on it: no drive is read by that.
            let isBare =
                answered && isController && measurement.quantities.isEmpty
                && measurement.states.allSatisfy { $0 == .volumesUnmonitored }
            if !isBare, told || (measurement.condition == .asleep && sense.records[slot].readAt != nil) {
                read += 1
                if isLayer { layers += 1 }
            } else if !isLayer, !isController, [.refused, .silent, .garbled].contains(measurement.condition) {
                // A controller that hides its drives makes the node yellow by a rule of its own.
                hasUnreadable = true
            }
            if !verdict.bad.isEmpty || !sense.records[slot].tracks.tracks.isEmpty {
                sense.update(slot) { apply(verdict, to: &$0, of: probe, at: instant, answered: answered) }
            }
            if today != nil { sense.update(slot) { foretell(measurement, &$0, of: probe, at: instant) } }
        }
        if sweep {
            swept(&sense, at: instant)
            if probe == KnownDrive.probe { recallDrives(in: &sense, at: instant) }
            forgetReplicas(goneFrom: sense, of: probe)
        }
        if !ExtensionLimit.isExtension(probe) { receivedUses(in: readings, &sense, at: instant, sweep: sweep) }
        return (read, hasUnreadable && read == layers)
    }

    /// By slot, so that the order of readings makes no difference. Two readings of one component that differ are nonsense:
    /// which of them is true nobody can tell.
    private func collect(
        _ readings: [Reading], _ sense: inout MeasuredSense, at instant: MonotonicInstant
    ) -> [Measurement?] {
        var pending = [Measurement?](repeating: nil, count: sense.records.count)
        for reading in readings {
            guard case .measurement(let said) = reading, !said.says(.unconnected) else { continue }
            let measurement = configuration.overrides == nil ? said.believable : overrides.applied(to: said.believable)
            guard let slot = sense.slot(of: measurement.component, book: book, at: instant) else { continue }
            if slot == pending.count { pending.append(nil) }
            if let other = pending[slot], other != measurement {
                pending[slot] = Measurement(
                    component: measurement.component, condition: .garbled,
                    message: "One report says two different things of it.")
            } else {
                pending[slot] = measurement
            }
        }
        return pending
    }

    private mutating func apply(
        _ verdict: MeasurementVerdict, to record: inout MeasurementRecord, of probe: String,
        at instant: MonotonicInstant, answered: Bool
    ) {
        for (row, evidence) in verdict.bad {
            let rule = row.rule.allowed(to: probe)
            let track = record.tracks.wasBad(
                rule, component: record.component, evidence: evidence, at: instant,
                patience: FindingPatience(configuration, confirmation: row.confirmation))
            if rule.latches, track.confirmed {
                latch(rule, component: record.component, evidence: evidence, firstSeen: track.firstSeen, at: instant)
                latched[track.id]?.finding.lastSeen = instant
            }
        }
        let patience = FindingPatience(configuration, confirmation: .readings)
        record.tracks.update { track in
            switch verdict.truth(of: track.rule.id) {
            case .yes: break
            case .holding: track.wasHolding(at: instant, patience: patience)
            case .no: track.wasClear(at: instant, patience: patience)
            // No row of the tables; `foretell` has its say next.
            case .unmeasured where answered && track.rule.id == ForecastRules.drive.id: break
            case .unmeasured: if answered { track.wasUnreadable() } else { track.stands(at: instant) }
            }
        }
    }

    private func swept(_ sense: inout MeasuredSense, at instant: MonotonicInstant) {
        sense.updateAll { record in
            if record.seenAt < instant { record.wasMissed(at: instant) }
        }
        if sense.records.contains(where: \.wasUnmountedWithoutFault) { sense.forget(where: \.wasUnmountedWithoutFault) }
    }

    private func receivedUses(
        in readings: [Reading], _ sense: inout MeasuredSense, at instant: MonotonicInstant, sweep: Bool
    ) {
        if sweep {
            // What depended on a part that is gone is still the measure of its loss.
            sense.uses = sense.uses.filter { key, _ in sense.record(of: key).map { $0.missed > 0 } ?? false }
                .mapValues { ($0.use, instant) }
        }
        for reading in readings {
            guard case .use(let use) = reading, sense.uses.count < MeasuredSense.limit else { continue }
            let key = ComponentKey(use.component)
            if var known = sense.uses[key], known.at == instant, known.use != use,
                sense.record(of: key)?.missed ?? 0 == 0
            {
                known.use.carries += use.carries.filter { !known.use.carries.contains($0) }
                sense.uses[key] = known
            } else {
                sense.uses[key] = (use, instant)
            }
        }
    }
}

extension Reading {
    /// A sensor that was read. One that cannot be read, and the log, do not say that the node's hardware is well now.
    var tellsOfASensor: Bool {
        guard case .sensor(let sensor) = self else { return false }
        return sensor.state != .unknown || sensor.value != nil || sensor.eventBits != 0
    }

    var isOfTheLog: Bool {
        switch self {
        case .selStatus, .selEntry: true
        case .sensor, .measurement, .use, .unrecognised: false
        }
    }
}
