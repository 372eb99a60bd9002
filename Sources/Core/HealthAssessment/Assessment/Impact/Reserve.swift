package import HealthModel

/// A group of redundant parts, and how many of them work.
package struct Reserve: Equatable, Sendable {
    /// "power supplies", "fans", "memory copies", or the name of an array, a bond or a configured group.
    package var group: String
    package var redundancy: Redundancy

    var suffices: Bool { redundancy.working >= redundancy.needed }
    var summary: String {
        "\(group) works with \(redundancy.working) of \(redundancy.members) members and needs \(redundancy.needed)"
    }
}

extension Reserve {
    init(_ group: String, members: Int, working: Int, needed: Int) {
        self.init(group: group, redundancy: Redundancy(members: members, working: working, needed: needed))
    }

    /// The configured group that contains the component. A part that no probe reports counts as lost.
    /// - Parameter isLost: whether a part counts as lost although it still works.
    init?(
        configuredFor key: ComponentKey, _ measurements: MeasurementTracker, _ configuration: AssessorConfiguration,
        isLost: (MeasurementRecord) -> Bool
    ) {
        for group in configuration.groups {
            let parts = group.parts.compactMap { name in
                measurements.deviceRecords.first {
                    ($0.component.name == name || $0.component.id == name) && $0.missed == 0
                }
            }
            guard parts.contains(where: { ComponentKey($0.component) == key }) else { continue }
            let working = parts.count { $0.isWorking && !isLost($0) }
            self.init(group.name, members: group.parts.count, working: working, needed: group.needed)
            return
        }
        return nil
    }

    /// The array or bond that the component is, or belongs to.
    init?(reportedFor component: Component, _ measurements: MeasurementTracker) {
        for (_, sense) in measurements.sortedByProbe {
            let carried =
                sense.uses[ComponentKey(component)]?.use.carries
                ?? sense.uses.values.flatMap(\.use.carries).filter { $0.name == component.name }
            guard let (group, redundancy) = sense.groups(among: carried).first else { continue }
            self.init(group: group.name, redundancy: redundancy)
            return
        }
        return nil
    }
}
