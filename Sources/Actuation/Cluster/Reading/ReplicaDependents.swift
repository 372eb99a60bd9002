internal import HealthModel

/// What has to stay on a node for as long as a replicated resource does.
enum ReplicaDependents {
    static func adding(to replicated: [ReplicatedResource], in cib: CIBReading) -> [ReplicatedResource] {
        guard !replicated.isEmpty else { return [] }
        let units: ResourceUnits = cib.units
        var found: [ReplicatedResource] = replicated
        for (index, resource) in replicated.enumerated() where resource.kind != .fileSystem {
            guard let unit = units.unit(of: resource.id) else { continue }
            found[index].dependents =
                followers(of: unit, units).flatMap { unit in
                    [unit] + units.primitives(of: unit).map(\.id)
                }.removingDuplicates
        }
        let devices: [Int] = found.indices.filter { found[$0].agent?.lowercased().hasSuffix(":drbd") == true }
        // No constraint says which device such a file system is on.
        let hasStray: Bool = found.contains { mount in
            mount.kind == .fileSystem && !devices.contains { found[$0].dependents?.contains(mount.id) == true }
        }
        for index in devices where hasStray { found[index].dependents = nil }
        return found
    }

    /// A colocation of any positive score joins two units that can move. A clone on every node joins nothing to its other users.
    private static func followers(of unit: String, _ units: ResourceUnits) -> [String] {
        var found: Set<String> = [unit]
        var known: Int = 0
        while known != found.count {
            known = found.count
            for tie in units.ties where tie.score > 0 {
                if found.contains(tie.primary) { found.insert(tie.dependent) }
                if found.contains(tie.dependent), !units.isCloned(tie.primary) { found.insert(tie.primary) }
            }
        }
        return found.sorted()
    }
}
