internal import Cluster
internal import HealthModel

/// Simulates the loss of a gateway or link for each location rule that is meant to react to it.
struct ConnectivityCheck {
    let cib: CIBReading
    let view: ClusterView
    let runner: any CommandRunner

    func diagnoses() async -> [Check] {
        var found: [Check] = []
        for attribute in PlacementBlockers.connectivityAttributes(in: cib).sorted() {
            let rules: [Location] = cib.constraints.locations.filter { location in
                location.isOperators
                    && (location.rules.contains { $0.scoreAttribute == attribute }
                        || location.testedAttributes.contains(attribute))
            }
            let connected: [String] = view.serving.map(\.name).filter {
                Int(cib.transientAttributes(of: $0)[attribute] ?? "") ?? 0 > 0
            }
            guard !rules.isEmpty, connected.count > 1 else { continue }
            for node in connected where view.resources.contains(where: { $0.isWorkload && $0.nodes.contains(node) }) {
                // A scheduler that fails is reported by the simulated crash.
                guard
                    let result = try? await SchedulerRun(
                        .attribute(attribute, value: "0", node: node), on: cib, runner: runner)
                else { continue }
                let staying: [String] = result.stranded(on: node).filter { id in
                    result.after.contains { $0.resource == id && $0.node == node }
                }
                for rule in rules {
                    let stuck: [String] = staying.filter { id in
                        rule.resources.contains { cib.resources.isPart(id, of: $0) }
                    }
                    guard !stuck.isEmpty else { continue }
                    let id: String = rule.id
                    found.append(
                        Check(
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
