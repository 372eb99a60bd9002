internal import HealthModel

/// What a unit needs on its node, although the operator has said so only with a finite score: a gateway, or a clone such as
/// a proxy. After a crash Pacemaker does without them. A planned move must not.
struct FiniteNeeds {
    /// By unit: the node attributes that its finite location scores depend on.
    private(set) var attributes: [String: Set<String>] = [:]
    let connectivity: Set<String>
    private let cib: CIBReading
    private let units: ResourceUnits
    private let source: String

    init(_ cib: CIBReading, _ units: ResourceUnits, source: String) {
        (self.cib, self.units, self.source) = (cib, units, source)
        connectivity = PlacementBlockers.connectivityAttributes(in: cib)
        for location in cib.constraints.locations where location.isOperators {
            let finite: [Location.Rule] = location.rules.filter { abs($0.score) < Score.infinity }
            let names: [String] =
                finite.compactMap(\.scoreAttribute)
                + finite.flatMap(\.tests).map(\.attribute).filter(connectivity.contains)
            guard !names.isEmpty else { continue }
            for unit in units.units(location.resources) {
                attributes[unit, default: []].formUnion(names)
            }
        }
    }

    /// By unit: what it has on the source, and would lack after the change.
    func unmet(in preview: PlacementPreview) -> [String: String] {
        let (before, after): ([String: [String]], [String: [String]]) = (
            units.locations(preview.before), units.locations(preview.after)
        )
        func runs(_ unit: String, on node: String, _ placements: [Placement]) -> Bool {
            placements.contains { $0.node == node && units.unit(of: $0.resource) == unit }
        }
        var found: [String: String] = [:]
        for (unit, nodes) in before where nodes.contains(source) {
            for target in after[unit] ?? [] where !nodes.contains(target) {
                for name in connectivity.intersection(attributes[unit] ?? []).sorted()
                where isUp(name, on: source) && !isUp(name, on: target) {
                    found[unit] = "\(unit) needs the connectivity that \(target) has lost (\(name))"
                }
                for tie in units.ties where tie.dependent == unit && tie.score > 0 && before[tie.primary] == nil {
                    guard runs(tie.primary, on: source, preview.before), !runs(tie.primary, on: target, preview.after)
                    else { continue }
                    found[unit] = "\(unit) needs \(tie.primary), which does not run on \(target) (\(tie.id))"
                }
            }
        }
        return found
    }

    private func isUp(_ attribute: String, on node: String) -> Bool {
        Int(cib.transientAttributes(of: node)[attribute] ?? "") ?? 0 > 0
    }
}
