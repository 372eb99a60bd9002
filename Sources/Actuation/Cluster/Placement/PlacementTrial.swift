internal import FoundationEssentials
internal import HealthModel

/// A simulated change and the patch that makes it. It holds no secret of the CIB.
struct PlacementPlan: Sendable {
    var preview: PlacementPreview
    /// nil if no constraint changes.
    var patch: CIBPatch?
}

/// Simulates variants of one CIB for one request.
final class PlacementTrial {
    let cib: CIBReading
    /// The node whose preferences vary.
    let node: String
    let units: ResourceUnits
    let constraints: PreferenceConstraints
    let existing: [Preference]
    var memory: GuestMemory = GuestMemory()
    private(set) lazy var blockers: PlacementBlockers = PlacementBlockers(
        cib: cib, constraints: ConstraintReading.constraints(in: cib, at: Date()))
    private(set) lazy var needs: FiniteNeeds = FiniteNeeds(cib, units, source: node)
    let run: (XMLTree) async throws(ClusterError) -> PlacementPreview

    init(_ cib: CIBReading, node: String, run: @escaping (XMLTree) async throws(ClusterError) -> PlacementPreview) {
        (self.cib, self.node, self.run) = (cib, node, run)
        units = cib.units
        constraints = PreferenceConstraints(cib)
        existing = constraints.preferences(of: node)
    }

    func tree(with preferences: [Preference]) -> XMLTree { constraints.replacing(node, with: preferences) }

    func plan(_ preferences: [Preference], dropping dropped: [String] = []) async throws(ClusterError) -> PlacementPlan
    {
        try await plan(constraints.replacing(node, with: preferences, dropping: dropped), inStandby: false)
    }

    /// - Parameter inStandby: the node's standby is simulated too. It is no part of the patch.
    func plan(_ tree: XMLTree, inStandby: Bool) async throws(ClusterError) -> PlacementPlan {
        let simulated: XMLTree = inStandby ? try PreviewEdit.settingStandby(true, of: node, in: tree) : tree
        var plan: PlacementPlan = PlacementPlan(preview: try await run(simulated))
        let patch: CIBPatch = CIBPatch(from: cib.stored, to: tree)
        if !patch.isEmpty { (plan.patch, plan.preview.changesPreferences) = (patch, true) }
        return plan
    }
}
