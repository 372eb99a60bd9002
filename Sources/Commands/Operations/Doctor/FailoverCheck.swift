internal import Cluster
internal import HealthModel
internal import HealthPolicy

/// Simulates the crash and the evacuation of a node.
struct FailoverCheck: Sendable {
    let cib: CIBReading
    let view: ClusterView
    let runner: any CommandRunner

    func diagnoses() async -> [Diagnosis] {
        var found: [Diagnosis] = []
        for node in view.nodes where node.online {
            async let crash = attempt("crash", node.name, self.crash)
            async let evacuation = attempt("evacuation", node.name, self.evacuation)
            found += await [crash, evacuation]
        }
        return found
    }

    private func attempt(
        _ check: String, _ node: String, _ body: @Sendable (String) async throws -> Diagnosis
    ) async -> Diagnosis {
        do {
            return try await body(node)
        } catch {
            return Diagnosis(
                .fail, check, node, "Pacemaker cannot schedule the \(check) of \(node): \(error)",
                run: ["crm_verify --live-check -V"])
        }
    }

    private func crash(_ node: String) async throws -> Diagnosis {
        let result = try await Rehearsal(.crash(node: node), on: cib, runner: runner)
        let stranded = result.stranded(on: node)
        guard stranded.isEmpty else {
            return obstacle("crash", node, stranded, "If \(node) crashes, \(stranded.listed) would start nowhere")
        }
        return Diagnosis(.ok, "crash", node, "If \(node) crashes, \(outcome("fail over", node, result)).")
    }

    private func evacuation(_ node: String) async throws -> Diagnosis {
        let result = try await Rehearsal(
            .change(.health(node: node, value: RungValue.evacuate)), on: cib, runner: runner)
        let staying = result.stranded(on: node)
        let event = "If \(node) becomes unhealthy"
        guard !staying.isEmpty else {
            return Diagnosis(.ok, "evacuation", node, "\(event), \(outcome("move", node, result)).")
        }
        let stranded = try await Rehearsal(.change(.standby(node: node)), on: cib, runner: runner).stranded(on: node)
        guard stranded.isEmpty else {
            return obstacle("evacuation", node, stranded, "\(event), \(stranded.listed) could not leave it")
        }
        return Diagnosis(
            .warn, "evacuation", node,
            "\(event), its health score would not move \(staying.listed); only a standby would. Check the health "
                + "options, and lower any stickiness or preference that outweighs the score.", run: [Self.scores])
    }

    private static let scores: String = "crm_simulate --live-check --show-scores"

    private func outcome(_ verb: String, _ node: String, _ result: Rehearsal) -> String {
        let names = result.before.filter { $0.isWorkload && $0.node == node }.map(\.resource)
        return names.isEmpty ? "it has no workload to \(verb)" : "\(names.listed) would \(verb)"
    }

    /// A ban that the operator wrote is taken as intended, unlike one that `crm_resource` left.
    private func obstacle(_ check: String, _ node: String, _ stranded: [String], _ text: String) -> Diagnosis {
        let bans = view.constraints.filter {
            $0.kind == .ban && $0.node != node && $0.resources.contains(where: stranded.contains)
        }
        guard !bans.isEmpty else {
            return Diagnosis(
                .fail, check, node, text + ". Check the other node, fail counts and unmanaged resources.",
                run: ["crm_mon -1 --failcounts", Self.scores])
        }
        guard !bans.contains(where: { $0.id.hasPrefix("drbd-fence-") }) else {
            return Diagnosis(
                .fail, check, node, text + ": DRBD has banned the other copy as outdated. Let it resynchronise.",
                run: ["drbdadm status"])
        }
        let intended = Set(bans.filter { !$0.id.hasPrefix("cli-") }.flatMap(\.resources))
        return Diagnosis(
            intended.isSuperset(of: stranded) ? .warn : .fail, check, node,
            text + " because of the constraint \(bans.map(\.id).listed). Remove it unless that is intended.",
            run: Set(bans.map(\.id)).sorted().map(ConfigurationCheck.removal))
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
