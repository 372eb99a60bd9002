internal import HealthModel

/// The actuator's planning of one node's location preferences, for services that are not colocated.
struct ModelPlanner {
    private typealias Preference = ClusterModel.Preference
    private typealias Service = ClusterModel.Service

    /// For avoided, eligible and chosen nodes.
    private static let scores: [Int] = [50_000, 100_000, 100_001]

    private let model: ClusterModel
    private let owner: String
    private let own: [Preference]
    private let others: [Preference]

    init(_ model: ClusterModel, owner: String) {
        (self.model, self.owner) = (model, owner)
        (own, others) = (model.preferences.filter { $0.owner == owner }, model.preferences.filter { $0.owner != owner })
    }

    private var hasSeveralPeers: Bool { model.nodes.count > 2 }
    private var workload: [Service] { model.services.filter { $0.kind != .clone } }

    /// All preferences in the cluster after the change.
    func plan(_ change: PreviewRequest) -> [ClusterModel.Preference] {
        guard let node = model[owner] else { return model.preferences }
        let planned: [Preference]
        switch change {
        case .standby: return model.preferences
        case .unstandby:
            return hasSeveralPeers && node.standbyMark != nil && !node.isEvacuated ? others : model.preferences
        case .limitedStandby(_, let limits):
            guard workload.contains(where: { $0.at == owner }) else { return model.preferences }
            planned = evacuation(.urgent, limits, inStandby: true)
        case .preferences, .publish, .move:
            guard let level = change.level ?? node.transient.level else { return model.preferences }
            planned =
                change.source == nil
                ? upkeep(level, isMarked: node.permanent.isMark)
                : evacuation(level, change.limits ?? MoveLimits(), inStandby: false)
        }
        return planned.sorted { ($0.owner, $0.service, $0.node) < ($1.owner, $1.service, $1.node) }
    }

    // MARK: - Moving

    private func evacuation(_ level: HealthLevel, _ limits: MoveLimits, inStandby: Bool) -> [Preference] {
        let leaving: [Service] = workload.filter { $0.at == owner }
        let holding: [Preference] = holding(level, limits)
        guard !leaving.isEmpty else { return others + holding }
        // A marked node must stay the last resort.
        let kept: [Preference] = others.filter { preference in
            let other: ClusterModel.Node? = model[preference.owner]
            return (preference.node != owner || other?.permanent.isMark == true)
                && (!hasSeveralPeers || other?.isEvacuated == true)
        }
        let targets: [String: String] = targets(level, limits, given: others + holding)
        var moving: [Preference] = leaving.flatMap { service in
            targets[service.id].map { preferences(for: service, chosen: $0, level, limits) } ?? []
        }
        let after: [String: String] = locations(given: kept + holding + moving, inStandby: inStandby)
        moving.removeAll { preference in
            after[preference.service].map { !accepts(preference.service, on: $0, level, limits) } ?? true
        }
        return kept + holding + moving
    }

    /// Where a standby would put each service. Among several peers, less healthy nodes are admitted step by step.
    private func targets(_ level: HealthLevel, _ limits: MoveLimits, given preferences: [Preference]) -> [String:
        String]
    {
        guard hasSeveralPeers else { return locations(given: preferences, inStandby: true) }
        var trial: ClusterModel = model
        var found: [String: String] = [:]
        for heldBack in [limits.avoided, Array(limits.avoided.dropFirst()), []] {
            for (index, service) in model.services.enumerated() where service.at == owner && found[service.id] == nil {
                trial.services[index].failsOn = service.failsOn.union(
                    model.nodes.map(\.name).filter {
                        heldBack.contains($0) || !accepts(service.id, on: $0, level, limits)
                    })
            }
            found = ModelPlanner(trial, owner: owner).locations(given: preferences, inStandby: true)
        }
        return found
    }

    // MARK: - Moving nothing

    private func upkeep(_ level: HealthLevel, isMarked: Bool) -> [Preference] {
        guard level.isEvacuation || !own.isEmpty else { return model.preferences }
        var wanted: [Preference] = holding(level, MoveLimits())
        if level.isEvacuation || isMarked {
            let weak: [Preference] = wanted.map { preference in
                var weak: Preference = preference
                weak.score = Self.scores.firstIndex(of: preference.score).map { $0 + 1 } ?? preference.score
                return weak
            }
            let needy: [String] = moving(given: weak)
            wanted = zip(wanted, weak).map { needy.contains($0.service) ? $0 : $1 }
            let covered: [String] = wanted.map(\.service)
            wanted += own.filter { !covered.contains($0.service) && (level.isEvacuation || $0.promotionScore != nil) }
        } else {
            var held: [String] = []
            let all: [Preference] = wanted.filter { preference in
                workload.contains { $0.id == preference.service && $0.at == preference.node }
            }
            wanted = []
            while case let more = moving(given: wanted).filter({ !held.contains($0) }), !more.isEmpty {
                held += more
                wanted = all.filter { held.contains($0.service) }
            }
        }
        var trial: ClusterModel = model
        trial.preferences = others + wanted
        return trial.placement() == model.services.map(\.places) ? trial.preferences : model.preferences
    }

    /// Also those that would move only once a standby or maintenance has ended.
    private func moving(given preferences: [Preference]) -> [String] {
        var trial: ClusterModel = model
        trial.maintenance = false
        for index in trial.nodes.indices { trial.nodes[index].maintenance = false }
        for index in trial.services.indices { trial.services[index].isManaged = true }
        let after: [String: String] = ModelPlanner(trial, owner: owner).locations(
            given: others + preferences, inStandby: false, orOutOfIt: true)
        return workload.filter { $0.at != nil && after[$0.id] != $0.at }.map(\.id)
    }

    /// The preferences that keep away from the owner what does not run there.
    private func holding(_ level: HealthLevel, _ limits: MoveLimits) -> [Preference] {
        workload.filter { $0.at != owner }.flatMap { service in
            let kept: [Preference] = own.filter { $0.service == service.id }
            let best: Int = kept.map(\.score).max() ?? 0
            if !kept.isEmpty,
                service.at == nil || best > 1 && kept.contains(where: { $0.score == best && $0.node == service.at })
            {
                return kept
            }
            guard service.at.map({ isOpen($0, level) }) ?? true else { return [] }
            return preferences(for: service, chosen: service.at, level, limits)
        }
    }

    // MARK: - Rules

    private func isOpen(_ name: String, _ level: HealthLevel) -> Bool {
        guard name != owner, let node = model[name] else { return false }
        return !node.permanent.isMark && node.transient.level ?? .observe > min(level, .evacuate)
    }

    private func accepts(_ service: String, on node: String, _ level: HealthLevel, _ limits: MoveLimits) -> Bool {
        isOpen(node, level) && !isBarred(service, from: node, limits) && limits.excluded?.contains(node) != true
    }

    /// A promotable service is barred by the name of its clone.
    private func isBarred(_ service: String, from node: String, _ limits: MoveLimits) -> Bool {
        [service, "\(service)-clone"].contains { limits.barred[$0]?.contains(node) == true }
    }

    private func preferences(for service: Service, chosen: String?, _ level: HealthLevel, _ limits: MoveLimits)
        -> [Preference]
    {
        let promotion: Int? = service.kind == .promotable ? service.promotionScores[chosen ?? ""] ?? 0 : nil
        guard promotion ?? 1 > 0 else { return [] }
        return model.nodes.filter {
            isOpen($0.name, level) && service.bans[$0.name] == nil
                && !isBarred(service.id, from: $0.name, limits)
        }.map { node in
            let isAvoided: Bool = node.isEvacuated || (limits.avoided + (limits.excluded ?? [])).contains(node.name)
            let isChosen: Bool = node.name == chosen && (!isAvoided || hasSeveralPeers || service.at == chosen)
            return Preference(
                owner: owner, service: service.id, node: node.name,
                score: Self.scores[isChosen ? 2 : isAvoided ? 0 : 1],
                promotionScore: promotion)
        }
    }

    /// By service.
    /// - Parameter orOutOfIt: a standby that the owner is in ends.
    private func locations(given preferences: [Preference], inStandby: Bool, orOutOfIt: Bool = false) -> [String:
        String]
    {
        var trial: ClusterModel = model
        trial.preferences = preferences
        if inStandby || orOutOfIt { trial[owner]?.standby = inStandby }
        return zip(trial.services, trial.placement()).reduce(into: [:]) { $0[$1.0.id] = $1.1.at }
    }
}
