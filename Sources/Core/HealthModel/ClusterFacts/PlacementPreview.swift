/// What `crm_simulate` says would run where after a change, tried on a copy of the live CIB.
package struct PlacementPreview: PlacementChange, Codable, Equatable, Sendable {
    package var request: PreviewRequest
    package var observedAt: MonotonicInstant
    package var before: [Placement]
    package var after: [Placement]
    /// Resources that are stopped and started where they are; nil for none.
    package var restarts: [String]?
    /// Resources that move by live migration; nil for none.
    package var migrations: [String]?
    /// Of a standby: guests that must live-migrate before it, because it stops a clone that they may depend on; nil for none.
    package var guestsFirst: [String]?
    /// By resource: why a plan leaves it on the source; nil for none.
    package var causes: [String: String]?
    /// Why this result must not be brought about, although Pacemaker would schedule it.
    package var hazard: String?
    /// Forewarn's location constraints would change. nil is no.
    package var changesPreferences: Bool?

    package init(
        request: PreviewRequest, observedAt: MonotonicInstant, before: [Placement], after: [Placement],
        restarts: [String]? = nil
    ) {
        self.request = request
        self.observedAt = observedAt
        self.before = before
        self.after = after
        self.restarts = restarts
    }

    /// Placements that stand before but not after, fence devices left out.
    package var leaving: [Placement] { PlacementPreview.difference(before, after) }
    /// Placements that stand after but not before.
    package var arriving: [Placement] { PlacementPreview.difference(after, before) }
    package var changesNothing: Bool { leaving.isEmpty && arriving.isEmpty }

    /// Multiset difference: clone instances share id, role and sometimes node.
    private static func difference(_ left: [Placement], _ right: [Placement]) -> [Placement] {
        var remaining = right
        return left.filter { placement in
            guard !placement.isFenceDevice else { return false }
            guard let index = remaining.firstIndex(of: placement) else { return true }
            remaining.remove(at: index)
            return false
        }
    }
}

/// The change that is tried.
package enum PreviewRequest: Codable, Hashable, Sendable {
    /// `node` is evacuated by preferences.
    case move(node: String, level: HealthLevel, limits: MoveLimits = MoveLimits())
    /// `node` publishes observe or avoid, and gives up the preferences that it no longer needs.
    case publish(node: String, level: HealthLevel)
    /// `node` in standby.
    case standby(node: String)
    /// The standby of `node` lifted.
    case unstandby(node: String)
    /// As `standby`, with the preferences that keep the workload within the limits.
    case limitedStandby(node: String, limits: MoveLimits)
    /// The preferences of `node` brought in line with its present level.
    case preferences(node: String)

    package var node: String {
        switch self {
        case .move(let node, _, _), .publish(let node, _), .standby(let node), .unstandby(let node),
            .preferences(let node), .limitedStandby(let node, _):
            node
        }
    }

    package var level: HealthLevel? {
        switch self {
        case .move(_, let level, _), .publish(_, let level): level
        case .standby, .limitedStandby, .unstandby, .preferences: nil
        }
    }

    package var limits: MoveLimits? {
        switch self {
        case .move(_, _, let limits), .limitedStandby(_, let limits): limits
        case .publish, .standby, .unstandby, .preferences: nil
        }
    }

    package var isStandby: Bool {
        switch self {
        case .standby, .limitedStandby: true
        case .move, .publish, .unstandby, .preferences: false
        }
    }

    /// The node that the change is meant to empty.
    package var source: String? { if case .move = self { node } else { isStandby ? node : nil } }
}

/// One active (or stopped) primitive instance in a cluster state.
package struct Placement: Codable, Hashable, Sendable {
    package var resource: String
    package var role: String
    /// nil for a stopped resource.
    package var node: String?
    package var isFenceDevice: Bool
    package var isCloneInstance: Bool
    /// As in `ResourceView`; says nothing where `isCloneInstance` is false.
    package var runsEverywhere: Bool
    package var promotesEverywhere: Bool?
    package var followsReplica: Bool?

    package init(
        resource: String, role: String, node: String?, isFenceDevice: Bool, isCloneInstance: Bool,
        runsEverywhere: Bool = true
    ) {
        self.resource = resource
        self.role = role
        self.node = node
        self.isFenceDevice = isFenceDevice
        self.isCloneInstance = isCloneInstance
        self.runsEverywhere = runsEverywhere
    }

    /// What has to be somewhere after a move. Any instance of a unique clone can take over the promoted role.
    package var service: Substring { role == "Promoted" ? resource.prefix { $0 != ":" } : resource[...] }

    /// Same rule as `ResourceView.isWorkload`.
    package var isWorkload: Bool {
        guard !isFenceDevice, followsReplica != true, role != "Unpromoted", node != nil else { return false }
        guard isCloneInstance, runsEverywhere else { return true }
        return !["Started", "Stopped"].contains(role)
            && !(promotesEverywhere == true && role == "Promoted")
    }
}

/// What runs where before and after a simulated event.
package protocol PlacementChange {
    var before: [Placement] { get }
    var after: [Placement] { get }
}

extension PlacementChange {
    /// The workload of `node` for which no other node takes over.
    package func stranded(on node: String) -> [String] {
        func elsewhere(_ placements: [Placement], _ like: Placement) -> Int {
            placements.count {
                $0.resource == like.resource && $0.role == like.role && $0.node != nil && $0.node != node
            }
        }
        return before.filter { $0.isWorkload && $0.node == node && elsewhere(after, $0) <= elsewhere(before, $0) }
            .map(\.resource)
    }
}
