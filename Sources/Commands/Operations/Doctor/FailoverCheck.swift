internal import Cluster
internal import HealthModel
internal import HealthPolicy

/// Simulates the crash and the evacuation of a node.
struct FailoverCheck: Sendable {
    let cib: CIBReading
    let view: ClusterView
    let loss: ServiceLoss
    let runner: any CommandRunner
    /// Reports a scheduler that fails.
    let onError: @Sendable (ClusterError) -> Diagnosis

    func diagnoses() async -> [Diagnosis] {
        var found: [Diagnosis] = []
        for node in view.nodes where node.online {
            async let crash = attempt(node.name, self.crash)
            async let evacuation = attempt(node.name, self.evacuation)
            found += await [crash, evacuation]
        }
        return found
    }

    private func attempt(_ node: String, _ body: @Sendable (String) async throws(ClusterError) -> Diagnosis) async
        -> Diagnosis
    {
        do {
            return try await body(node)
        } catch {
            return onError(error)
        }
    }

    private func crash(_ node: String) async throws(ClusterError) -> Diagnosis {
        let result = try await Rehearsal(.crash(node: node), on: cib, runner: runner)
        // What cannot be stopped, because it is unmanaged or its node is not fenced, still shows on the dead node.
        let lost: [String] = loss.lost(after: result.after.filter { $0.node != node })
        guard lost.isEmpty else {
            return loss.diagnosis(
                "crash", node: node, lost: lost, after: result.after,
                text: "If \(node) crashes, \(lost.listed) would run nowhere")
        }
        return Diagnosis(
            .ok, "crash", node, "If \(node) crashes, \(outcome("fail over", node, result)).", affects: .crashRecovery)
    }

    private func evacuation(_ node: String) async throws(ClusterError) -> Diagnosis {
        let result = try await Rehearsal(
            .change(.health(node: node, value: RungValue.evacuate)), on: cib, runner: runner)
        let staying: [String] = loss.staying(on: node, in: result)
        let event = "If \(node) becomes unhealthy"
        guard !staying.isEmpty else {
            let lost: [String] = loss.lost(after: result.after)
            guard lost.isEmpty else {
                return loss.diagnosis(
                    "evacuation", node: node, lost: lost, after: result.after,
                    text: "\(event), it is not evacuated, because \(lost.listed) would stop")
            }
            return Diagnosis(
                .ok, "evacuation", node, "\(event), \(outcome("move", node, result)).", affects: .evacuation)
        }
        let standby: Rehearsal = try await Rehearsal(.change(.standby(node: node)), on: cib, runner: runner)
        let stranded: [String] = loss.staying(on: node, in: standby)
        guard stranded.isEmpty else {
            return loss.diagnosis(
                "evacuation", node: node, lost: stranded, after: standby.after,
                text: "\(event), \(stranded.listed) could not leave it")
        }
        return Diagnosis(
            .warn, "evacuation", node,
            "\(event), its health score would not move \(staying.listed); only a standby would. Check the health "
                + "options, and lower any stickiness or preference that outweighs the score.", affects: .evacuation,
            run: ["crm_simulate --live-check --show-scores"])
    }

    private func outcome(_ verb: String, _ node: String, _ result: Rehearsal) -> String {
        let names = result.before.filter { $0.isWorkload && $0.node == node }.map(\.resource)
        return names.isEmpty ? "it has no workload to \(verb)" : "\(names.listed) would \(verb)"
    }
}

extension [String] {
    /// For a sentence: the first few, and how many more.
    var listed: String { prefix(5).joined(separator: ", ") + (count > 5 ? " and \(count - 5) more" : "") }
}

extension ClusterView {
    var busiestNode: String? {
        let places = resources.filter(\.isWorkload).flatMap(\.nodes)
        return Set(places).sorted().max { left, right in places.count { $0 == left } < places.count { $0 == right } }
    }
}
