internal import HealthModel

/// Finds the preferences that empty a node as far as possible and disturb nothing else.
///
/// A simulated standby shows where each unit can go. Preferences for those places are then simulated, and what does not
/// move as planned stays on the source, together with everything that is colocated with it.
struct EvacuationPlanner {
    private static let roundLimit: Int = 6

    private let trial: PlacementTrial
    private let source: String
    private let units: ResourceUnits
    private let rules: PreferenceRules
    private let current: [String: [String]]
    /// The units with workload on the source.
    private let own: Set<String>
    /// Other nodes' preferences for the source, which would hold its workload. Among several peers also those of healthy nodes,
    /// which would count against them as targets.
    private let dropped: [String]
    private let search: TargetSearch
    private var standby: PlacementPreview
    private var holding: WorkloadHold
    /// The units that stay, each with its cause if the planner knows one.
    private var staying: [String: String?] = [:]
    /// Set once the operator's scores have drawn guests to a node without the memory for them.
    private var isFirm: Bool = false

    init(_ trial: PlacementTrial, level: HealthLevel, limits: MoveLimits) async throws(ClusterError) {
        let (cib, source): (CIBReading, String) = (trial.cib, trial.node)
        (self.trial, self.source, units) = (trial, source, trial.units)
        standby = try await trial.run(PreviewEdit.settingStandby(true, of: source, in: trial.tree(with: [])))
        current = units.locations(standby.before)
        own = Set(current.filter { $0.value.contains(source) }.keys)
        let inService: Set<String> = Set(trial.constraints.views.map(\.from)).filter {
            cib.hasSeveralPeers && !trial.constraints.isEvacuated($0)
        }
        // A marked node must stay the last resort.
        dropped =
            own.isEmpty
            ? []
            : trial.constraints.views.filter {
                $0.to == source && !cib.isMarked($0.from) || inService.contains($0.from)
            }.map(\.id)
        rules = PreferenceRules(cib, units, active: Set(current.keys), source: source, level: level, limits: limits)
        search = TargetSearch(trial, rules, current: current, avoided: limits.avoided)
        holding = WorkloadHold(trial, rules, current: current)
    }

    mutating func plan() async throws(ClusterError) -> PlacementPlan {
        if !search.accepts(standby) { standby = try await search.run(holding: holding.preferences(coveringNew: false)) }
        let targets: [String: [String]] = units.locations(standby.after)
        let stopping: Set<String> = search.stopped(in: standby)
        for unit in own.sorted() {
            if units.mustStopToDemote(unit) {
                leave(unit, ResourceUnits.demotionRisk(of: unit))
            } else if stopping.contains(unit) || targets[unit]?.contains(source) != false {
                leave(unit, blocker(of: unit))
            } else if rules.isBarred(unit),
                rules.preferences(for: unit, chosen: targets[unit] ?? [], isThere: false).isEmpty
            {
                leave(unit, nil)
            }
        }
        var rounds: Int = 0
        while true {
            var plan: PlacementPlan = try await trial.plan(
                preferences(targets, coveringNew: staying.isEmpty), dropping: dropped)
            rounds += 1
            if rounds < Self.roundLimit, correct(plan.preview) { continue }
            let causes: [String: String] = plan.preview.before.reduce(into: [:]) { causes, placement in
                causes[placement.resource] = units.unit(of: placement.resource).flatMap { staying[$0] ?? nil }
            }
            plan.preview.causes = causes.isEmpty ? nil : causes
            return plan
        }
    }

    /// A standby, with preferences only if Pacemaker would choose worse targets by itself.
    mutating func planStandby() async throws(ClusterError) -> (plan: PlacementPlan, tree: XMLTree) {
        if search.accepts(standby), trial.existing.isEmpty {
            return (PlacementPlan(preview: standby), trial.cib.stored)
        }
        guard !own.isEmpty else { return (try await trial.plan(trial.cib.stored, inStandby: true), trial.cib.stored) }
        let targets: [String: [String]] = units.locations(
            try await search.run(holding: holding.preferences(coveringNew: false)).after)
        for unit in own where targets[unit] == nil { leave(unit, nil) }
        while true {
            let tree: XMLTree = trial.constraints.replacing(
                source, with: preferences(targets, coveringNew: false), dropping: dropped,
                isForDrain: !trial.constraints.isEvacuated(source))
            let plan: PlacementPlan = try await trial.plan(tree, inStandby: true)
            let after: [String: [String]] = units.locations(plan.preview.after)
            let strays: Set<String> = Set(targets.keys.filter { after[$0] != targets[$0] })
            if !becomesFirm(plan.preview), !holding.steer(strays) { return (plan, tree) }
        }
    }

    private func preferences(_ targets: [String: [String]], coveringNew: Bool) -> [Preference] {
        var moving: [Preference] = own.filter { staying[$0] == nil && holding.needsPreference($0) }
            .flatMap { rules.preferences(for: $0, chosen: targets[$0] ?? [], isThere: false) }
        for index in moving.indices where isFirm && moving[index].score == Preference.eligible {
            moving[index].score = Preference.avoided
        }
        return holding.preferences(coveringNew: coveringNew) + moving
    }

    private mutating func becomesFirm(_ result: PlacementPreview) -> Bool {
        guard !isFirm, trial.memory.shortage(in: result) != nil else { return false }
        isFirm = true
        return true
    }

    /// - Returns: whether the plan has changed.
    private mutating func correct(_ result: PlacementPreview) -> Bool {
        let (after, stopping): ([String: [String]], Set<String>) = (
            units.locations(result.after), search.stopped(in: result)
        )
        let moving: [String] = own.filter { staying[$0] == nil }.sorted()
        let stuck: [String] = moving.filter { unit in
            stopping.contains(unit)
                || after[unit]?.allSatisfy {
                    rules.accepts(unit, on: $0) || $0 != source && current[unit]?.contains($0) == true
                } != true
        }
        let others: Set<String> = search.displaced(in: result)
        if holding.steer(others.union(stuck)) || becomesFirm(result) { return true }
        let count: Int = staying.count
        for unit in stuck { leave(unit, nil) }
        for (unit, lack) in trial.needs.unmet(in: result).sorted(by: <) { leave(unit, lack) }
        for tie in units.ties {
            for (unit, other) in [(tie.primary, tie.dependent), (tie.dependent, tie.primary)]
            where others.contains(other) && moving.contains(unit) {
                leave(unit, "moving it would displace \(other) (\(tie.id))")
            }
        }
        for resource in result.restarts ?? [] where units.unit(of: resource).map({ staying[$0] != nil }) == true {
            for unit in units.units(trial.cib.graph.requirements(of: resource))
            where moving.contains(unit) && staying[unit] == nil {
                leave(unit, "moving it would restart \(resource), which stays")
            }
        }
        return staying.count > count
    }

    private mutating func leave(_ unit: String, _ cause: String?) {
        staying[unit] = .some(cause)
        for other in rules.family(unit) where own.contains(other) && staying[other] == nil {
            staying[other] = "it is colocated with \(unit), which stays"
        }
    }

    private func blocker(of unit: String) -> String? {
        let members: [Resource] = units.primitives(of: unit)
        let peers: [String] = trial.cib.memberNames.filter {
            $0 != source && (!trial.cib.hasSeveralPeers || rules.accepts(unit, on: $0))
        }
        guard !peers.isEmpty else { return "no node is eligible for it (forewarn explain)" }
        let found: [String] = peers.compactMap { node in
            members.lazy.compactMap { trial.blockers.blockers(of: $0.id, on: node).first?.text }.first
        }
        let causes: String? = found.isEmpty ? nil : found.prefix(4).joined(separator: ", and ")
        guard found.count < peers.count else { return causes }
        if units.isPromotable(unit) { return "no replica can be promoted (crm_mon -1A)" }
        let needsRoom: Bool =
            trial.cib.options["placement-strategy"] ?? "default" != "default"
            && members.contains { $0.element.child("utilization") != nil }
        let nodes: String = trial.cib.hasSeveralPeers ? "no eligible node" : "no other node"
        if members.contains(where: { trial.memory.needs[$0.id] != nil }) {
            return "\(nodes) has the free memory\(needsRoom ? " and capacity" : "") for it"
        }
        return needsRoom ? "\(nodes) has the capacity for it (crm_simulate -LU)" : causes
    }
}
