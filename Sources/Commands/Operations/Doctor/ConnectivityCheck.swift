internal import Cluster
internal import HealthModel

/// Simulates the loss of a gateway or link for each location rule that is meant to react to it.
struct ConnectivityCheck {
    let cib: CIBReading
    let view: ClusterView
    let runner: any CommandRunner

    func diagnoses() async -> [Diagnosis] {
        var found: [Diagnosis] = []
        let graph: ResourceGraph = ResourceGraph(cib)
        for attribute in PlacementBlockers.connectivityAttributes(in: cib).sorted() {
            let rules: [XMLTree] = cib.section("constraints").filter { location in
                location.name == "rsc_location" && location["id"]?.hasPrefix(PreferenceView.idPrefix) != true
                    && (location.descendants("rule").contains { $0["score-attribute"] == attribute }
                        || location.descendants("expression").contains { $0["attribute"] == attribute })
            }
            let connected: [String] = view.serving.map(\.name).filter {
                Int(cib.transientAttributes(of: $0)[attribute] ?? "") ?? 0 > 0
            }
            guard !rules.isEmpty, connected.count > 1 else { continue }
            for node in connected where view.resources.contains(where: { $0.isWorkload && $0.nodes.contains(node) }) {
                // A scheduler that fails is reported by the simulated crash.
                guard
                    let result = try? await Rehearsal(
                        .attribute(attribute, value: "0", node: node), on: cib, runner: runner)
                else { continue }
                let staying: [String] = result.stranded(on: node).filter { id in
                    result.after.contains { $0.resource == id && $0.node == node }
                }
                for rule in rules {
                    let subjects: [String] =
                        [rule["rsc"]].compactMap { $0 } + rule.descendants("resource_ref").compactMap { $0["id"] }
                    let stuck: [String] = staying.filter { id in subjects.contains { graph.isPart(id, of: $0) } }
                    guard !stuck.isEmpty, let id = rule["id"] else { continue }
                    found.append(
                        Diagnosis(
                            .warn, .connectivity, id,
                            "If \(node) loses connectivity (\(attribute)=0), \(stuck.listed) would stay there: stickiness or other scores "
                                + "outweigh the rule \(id). Raise its score or the ping multiplier above them, or ban unconnected nodes with "
                                + "-INFINITY.", run: ["crm_simulate --live-check --show-scores"]))
                }
            }
        }
        return found
    }
}
