internal import HealthModel

extension Assessor {
    /// What fans and power supplies are together. Made anew from the confirmed findings of the parts at each look.
    func groupFindings(at now: MonotonicInstant) -> [JudgedFinding] {
        guard sensors.values.contains(where: { !$0.tracks.tracks.isEmpty }) else { return [] }
        let limit = Set(sensors.keys.map(\.probe)).map { readingLimit(of: $0, at: now) }.min() ?? .zero
        let groups = [fansLost(), mainsLost(), suppliesLost()].compactMap(\.self)
        guard !groups.isEmpty else { return [] }
        let standing = rulesAfterRecovery()
        return groups.map { judgement in
            var judgement = judgement
            judgement.limit = limit
            if !standing.contains(judgement.finding.rule) { judgement.finding.isReceding = true }
            return judgement
        }
    }

    /// The rules of groups that would still hold if every finding whose newest reading was good were over.
    private func rulesAfterRecovery() -> [String] {
        var recovered = self
        for (key, record) in sensors where record.tracks.tracks.contains(where: \.isReceding) {
            // A supply without a presence bit is known by its fault alone, and still is one.
            if worst(of: record, rules: PowerSupplyRules.lost) != nil { recovered.sensors[key]?.wasPresent = true }
            recovered.sensors[key]?.tracks.remove(where: \.isReceding)
        }
        return [recovered.fansLost(), recovered.mainsLost(), recovered.suppliesLost()].compactMap { $0?.finding.rule }
    }

    /// All fans, or at least two that are at least half: one of two is redundancy lost, and its own finding says so.
    private func fansLost() -> JudgedFinding? {
        let stopped: Set<String> = ["fan.lower-critical", "fan.lower-non-recoverable", SensorRules.neverTurned.id]
        var fans = records(where: \.isFan)
        // Headers that never turned are presumed empty, unless the operator's count or the temperatures contradict that.
        if configuration.needed(.fans) != nil || (fans.isEmpty && !isKnownToBeCool) {
            fans += records { !$0.isFan && worst(of: $0, rules: stopped) != nil }
        }
        let lost = fans.compactMap { worst(of: $0, rules: stopped) }
        let tooFew =
            configuration.needed(.fans).map { fans.count - lost.count < $0 }
            ?? (lost.count == fans.count || (lost.count >= 2 && lost.count * 2 >= fans.count))
        guard !lost.isEmpty, tooFew else { return nil }
        return group(
            RedundancyRules.fansLost, kind: .fan, name: "fans of the node", parts: lost,
            sentence: "\(lost.count) of \(fans.count) fans are below their critical threshold")
    }

    private var isKnownToBeCool: Bool {
        let hot = Set(TemperatureRules.rows.filter { $0.family == "temperature.high" }.map(\.id))
        let temperatures = records { $0.component.kind == .temperature && $0.readAt != nil }
        return !temperatures.isEmpty && temperatures.allSatisfy { worst(of: $0, rules: hot) == nil }
    }

    private var supplies: [SensorRecord] {
        records { record in
            record.isSupply
                && (record.wasPresent || PowerSupplyRules.lost.contains { record.tracks[$0]?.confirmed == true })
        }
    }

    /// No supply has its input, or fewer than a person says are needed. It stands beside what the supplies themselves lack, and
    /// never in its place: one more fault must not raise the score.
    private func mainsLost() -> JudgedFinding? {
        let supplies = supplies
        let unfed = supplies.compactMap { worst(of: $0, rules: PowerSupplyRules.mainsLost) }
        guard !unfed.isEmpty, supplies.count - unfed.count < configuration.needed(.powerSupplies) ?? 1 else {
            return nil
        }
        let which = unfed.count == supplies.count ? "all" : "\(unfed.count) of"
        return group(
            RedundancyRules.mainsLost, kind: .powerSupply, name: "mains", parts: unfed,
            sentence: "\(which) \(supplies.count) power supplies have lost their input")
    }

    private func suppliesLost() -> JudgedFinding? {
        let supplies = supplies
        let lost = supplies.compactMap { worst(of: $0, rules: PowerSupplyRules.lost) }
        let ailing = records {
            $0.subject == .insideSupply && [.temperature, .current].contains($0.component.kind)
                && worst(of: $0, rules: PowerSupplyRules.ailing) != nil
        }
        guard !lost.isEmpty || !ailing.isEmpty else { return nil }
        let failed = lost.filter { !PowerSupplyRules.mainsLost.contains($0.rule.id) }
        let left = supplies.filter { worst(of: $0, rules: PowerSupplyRules.lost) == nil }
        // That one is needed need not be said.
        let tooFew = configuration.needed(.powerSupplies).map { $0 > 1 && left.count < $0 } ?? false
        let isOwnFault = !failed.isEmpty || tooFew || !ailing.isEmpty
        let predicted = supplies.compactMap { worst(of: $0, rules: [PowerSupplyRules.predictive]) }
        guard isOwnFault || !predicted.isEmpty else { return nil }
        let hot = Set(ailing.map(\.supply))
        // Where no supply has a sensor of its own, what is measured inside them tells how many there are.
        let others = supplies.isEmpty ? records { $0.subject == .insideSupply } : left
        let sound = others.filter {
            worst(of: $0, rules: [PowerSupplyRules.predictive]) == nil && !hot.contains($0.supply)
                && $0.readAt != nil
        }
        let redundancyGone = sensors.values.contains { record in
            record.tracks.tracks.contains { countsInGroups($0) && RedundancyRules.gone.contains($0.rule.id) }
        }
        guard sound.isEmpty || tooFew || (isOwnFault && lost.count >= 2 && redundancyGone) else { return nil }
        let hottest = ailing.compactMap { worst(of: $0, rules: PowerSupplyRules.ailing) }
        guard !lost.isEmpty else {
            // Of the kind that warm air explains, where both nodes breathe it.
            return group(
                RedundancyRules.suppliesLost, kind: .temperature, name: "power supplies of the node", parts: hottest,
                sentence: "no power supply is left that is not about to switch itself off")
        }
        return group(
            RedundancyRules.suppliesLost, kind: .powerSupply, name: "power supplies of the node", parts: lost + hottest,
            sentence:
                "\(lost.count) of \(supplies.count) power supplies are lost and \(sound.count) of the others sound")
    }

    /// Whether the rest of a group that a person has named makes up for a part; nil if it is in none.
    func isSpared(_ key: ComponentKey, failing: Set<ComponentKey>) -> (Bool, String)? {
        namedReserve(of: key, isLost: { failing.contains(ComponentKey($0.component)) }).map {
            let left = $0.redundancy
            return (
                left.working >= left.needed,
                "\($0.group) works with \(left.working) of \(left.members) members and needs \(left.needed)"
            )
        }
    }

    /// What is left of the group that a person has named for a part. A part of which nothing is known carries nothing.
    /// - Parameter isLost: whether a part counts as lost although it works.
    func namedReserve(of key: ComponentKey, isLost: (MeasurementRecord) -> Bool) -> Reserve? {
        func part(_ name: String) -> MeasurementRecord? {
            measured.values.flatMap(\.records)
                .first { ($0.component.name == name || $0.component.id == name) && $0.missed == 0 }
        }
        for group in configuration.groups ?? [] where !group.parts.isEmpty {
            let parts = group.parts.map(part)
            guard parts.contains(where: { $0.map { ComponentKey($0.component) } == key }) else { continue }
            let working = parts.count { part in
                guard let part else { return false }
                return !part.isDown && !part.isShut && !isLost(part)
            }
            return Reserve(
                group: group.name, redundancy: Redundancy(members: parts.count, working: working, needed: group.needed))
        }
        return nil
    }

    /// A part whose fault is overridden counts as working, so that an override never makes its group worse.
    private func countsInGroups(_ track: FindingTrack) -> Bool {
        track.confirmed && overrides.mayFail(track.rule.id, track.component)
    }

    private func records(where condition: (SensorRecord) -> Bool) -> [SensorRecord] {
        sensors.filter { condition($0.value) }.sorted { $0.key < $1.key }.map(\.value)
    }

    /// The confirmed track of one component under one of these rules; a fault of the part before one of the mains.
    private func worst(of record: SensorRecord, rules: Set<String>) -> FindingTrack? {
        record.tracks.tracks
            .filter { countsInGroups($0) && rules.contains($0.rule.id) }
            .sorted { $0.rule.id < $1.rule.id }
            .min { left, right in
                let mains = PowerSupplyRules.mainsLost
                return !mains.contains(left.rule.id) && mains.contains(right.rule.id)
            }
    }

    private func group(
        _ rule: Rule, kind: ComponentKind, name: String, parts: [FindingTrack], sentence: String
    ) -> JudgedFinding? {
        guard let firstSeen = parts.map(\.firstSeen).max(), let lastSeen = parts.map(\.lastSeen).max(),
            let lastRead = parts.map(\.lastRead).min()
        else { return nil }
        let component = Component(kind: kind, id: "all", name: name)
        let evidence = [sentence] + parts.map(\.evidence).sorted()
        let finding = Finding(
            rule: rule, component: component, confidence: .confirmed, firstSeen: firstSeen, lastSeen: lastSeen,
            evidence: evidence)
        return JudgedFinding(finding: finding, lastRead: lastRead)
    }
}
