package import HealthModel

/// A group of parts that stand in for each other, and what is left of it.
package struct Reserve: Equatable, Sendable {
    /// "power supplies", "fans", "memory copies", or the name of an array, a bond or a configured group.
    package var group: String
    package var redundancy: Redundancy
}

extension Assessor {
    /// What is left of the group that the finding's component belongs to; nil where no group is known.
    package func reserve(for finding: Finding) -> Reserve? {
        let component = finding.component
        let named = namedReserve(of: ComponentKey(component)) { part in
            part.tracks.tracks.contains { $0.confirmed && $0.rule.severity >= .failing }
        }
        if let named { return named }
        if component.kind == .powerSupply {
            return reserve(
                "power supplies", lost: PowerSupplyRules.lost,
                needed: { _ in configuration.needed(.powerSupplies) ?? 1 }
            ) {
                $0.isSupply && ($0.wasPresent || !$0.tracks.tracks.isEmpty)
            }
        }
        if component.kind == .fan, finding.id.hasPrefix("fan.") {
            // Half of them, and one for two, are too few (`AssessorGroups`).
            return reserve(
                "fans", lost: ["fan.lower-critical", "fan.lower-non-recoverable"],
                needed: { configuration.needed(.fans) ?? ($0 <= 2 ? 1 : $0 / 2 + 1) }
            ) { $0.isFan }
        }
        if component.kind == .memory, let mirror = memoryReserve() { return mirror }
        for (_, sense) in measured.sorted(by: { $0.key < $1.key }) {
            let carried = sense.uses.values.flatMap(\.use.carries)
            let own = sense.uses[ComponentKey(component)]?.use.carries ?? carried.filter { $0.name == component.name }
            if let group = own.first(where: { $0.redundancy != nil }), let redundancy = group.redundancy {
                let least = carried.filter { $0.kind == group.kind && $0.name == group.name }
                    .compactMap { $0.redundancy?.working }.min()
                return Reserve(
                    group: group.name,
                    redundancy: Redundancy(
                        members: redundancy.members, working: least ?? redundancy.working, needed: redundancy.needed))
            }
        }
        return nil
    }

    /// Mirrored or spare memory counts as two copies of which one is needed. A BMC does not tell which module is in which
    /// group: of several redundancy sensors the worst counts.
    private func memoryReserve() -> Reserve? {
        let working = sensors.values.filter(\.tellsMemoryRedundancy).map { record in
            let said = Set(record.tracks.tracks.filter(\.confirmed).map(\.rule.id))
            return said.contains("redundancy.insufficient") ? 0 : said.isDisjoint(with: RedundancyRules.gone) ? 2 : 1
        }
        return working.min().map {
            Reserve(group: "memory copies", redundancy: Redundancy(members: 2, working: $0, needed: 1))
        }
    }

    private func reserve(
        _ group: String, lost: Set<String>, needed: (Int) -> Int, where condition: (SensorRecord) -> Bool
    ) -> Reserve? {
        let all = sensors.values.filter(condition)
        guard all.count > 1 else { return nil }
        let gone = all.count { $0.tracks.tracks.contains { $0.confirmed && lost.contains($0.rule.id) } }
        return Reserve(
            group: group,
            redundancy: Redundancy(members: all.count, working: all.count - gone, needed: needed(all.count)))
    }
}
