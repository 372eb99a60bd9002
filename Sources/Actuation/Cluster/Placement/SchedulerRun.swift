internal import FoundationEssentials
package import HealthModel
internal import LinuxAccess

/// What Pacemaker's scheduler would do with a CIB after an event. Needs no running cluster.
package struct SchedulerRun: PlacementChange, Sendable {
    package enum Event: Hashable, Sendable {
        case nothing
        case crash(node: String)
        case change(PreviewRequest)
        /// A transient node attribute changes, as when a ping resource loses its gateway.
        case attribute(String, value: String, node: String)
    }

    package let before: [Placement]
    package let after: [Placement]
    /// Resources that would stop and start in place.
    package let restarts: [String]
    /// Those that would start, stop, move, recover or change their role.
    package private(set) var acted: [String] = []
    package let fenced: [String]
    private let cib: CIBReading
    private let status: XMLTree

    package init(_ event: Event, on cib: CIBReading, runner: any CommandRunner) async throws(ClusterError) {
        let simulator = PlacementSimulator(runner: runner, now: MonotonicClock.now)
        self.cib = cib
        if case .crash(let node) = event, cib.primitives.count > ScheduledActions.smallCluster {
            let plan: XMLTree = try await simulator.simulate(
                LateElection.held(without: node, in: cib.stored), options: ["--node-fail=\(node)"], executes: false)
            var moves: XMLTree = plan
            moves.edit(["actions"]) { $0.children.removeAll { $0["task"] != nil } }
            if let status: XMLTree = plan.child("cluster_status"), Self.fenced(in: plan) == [node],
                case let initial = try PlacementSimulator.placements(in: status, of: cib),
                let outcome: [Placement] = ScheduledActions.outcome(of: moves, from: initial, in: cib),
                !outcome.contains(where: { $0.node == node })
            {
                (self.status, before, after, restarts, fenced) = (status, initial, outcome, [], [node])
                return
            }
        }
        var result: XMLTree =
            switch event {
            case .nothing: try await simulator.simulate(cib.stored)
            case .crash(let node):
                try await simulator.simulate(
                    LateElection.held(without: node, in: cib.stored), options: ["--node-fail=\(node)"])
            case .change(let request): try await simulator.simulate(PreviewEdit.apply(request, to: cib))
            case .attribute(let name, let value, let node):
                try await simulator.simulate(PreviewEdit.setting(name, to: value, on: node, in: cib))
            }
        let initial: XMLTree? = result.child("cluster_status")
        // Pacemaker 3.0.0 prints nothing in XML after an injected event, so the node is failed in the CIB instead.
        if case .crash(let node) = event, result.child("revised_cluster_status") == nil {
            result = try await simulator.simulate(
                Self.failing(node, in: LateElection.held(without: node, in: cib.stored)))
        }
        guard let status = initial, let revised = result.child("revised_cluster_status") else {
            throw ClusterError(.simulationRefused, "crm_simulate printed no result.")
        }
        self.status = status
        before = try PlacementSimulator.placements(in: status, of: cib)
        after = try PlacementSimulator.placements(in: revised, of: cib)
        let actions = result.child("actions")?.children ?? []
        restarts = actions.filter { $0["action"] == "restart" }.compactMap { $0["resource"] }
        fenced = Self.fenced(in: result)
        acted = actions.compactMap { $0["resource"] }
    }

    private static func fenced(in result: XMLTree) -> [String] {
        (result.child("actions")?.children ?? []).filter { $0["task"] != nil && $0["task"] != "Shutdown" }
            .compactMap { $0["node"] }
    }

    /// The CIB once Pacemaker has carried out everything that is pending. It stays in memory, since it may hold passwords.
    package static func settled(_ cib: XMLTree, runner: any CommandRunner) async throws -> XMLTree {
        let file: MemoryFile = try MemoryFile(content: [])
        defer { withExtendedLifetime(file) {} }
        let path: String = "/proc/\(KernelFile.linkTarget("/proc/self") ?? "")/fd/\(file.raw)"
        try await runner.succeed(
            PacemakerCommand(
                .crmSimulate, ["--xml-pipe", "--quiet", "--simulate", "--save-output", path], input: cib.document))
        return try XMLTree(parsing: KernelFile.read(path, limit: XMLTree.sizeLimit))
    }

    private static func failing(_ node: String, in element: XMLTree) -> XMLTree {
        var changed: XMLTree = element
        if element.name == "node_state", element["uname"] == node { changed["in_ccm"] = "false" }
        if ["cib", "status"].contains(element.name) {
            changed.children = element.children.map { failing(node, in: $0) }
        }
        return changed
    }

    /// The cluster before the event, as the daemon on `node` would see it, but without the agents' status messages.
    package func view(from node: String, hasQuorumDevice: Bool = false, checksFencingTimes: Bool = true)
        throws(ClusterError) -> ClusterView
    {
        func flag(_ value: String?, or standard: String) -> String { "\(PacemakerBoolean.holds(value ?? standard))" }
        // crm_simulate prints nodes and resources as crm_mon does, but no summary.
        let dc = XMLTree("current_dc", ["present": "true", "with_quorum": flag(cib.tree["have-quorum"], or: "false")])
        let options = XMLTree(
            "cluster_options",
            [
                "maintenance-mode": flag(cib.options["maintenance-mode"], or: "false"),
                "stop-all-resources": flag(cib.options["stop-all-resources"], or: "false"),
                "stonith-enabled": flag(FencingOption.enabled.value(in: cib.options), or: "true"),
                "symmetric-cluster": flag(cib.options["symmetric-cluster"], or: "true"),
            ])
        let sections = status.children + [XMLTree("summary", [:], [dc, options]), XMLTree(name: "nodes")]
        var view = ClusterView(
            cib: cib, monitor: try MonitorReading(XMLTree(name: "", children: sections)), statements: [:], local: node,
            observedAt: MonotonicClock.now(), wallTime: Date(), hasQuorumDevice: hasQuorumDevice,
            checksFencingTimes: checksFencingTimes)
        view.guests = GuestLayout(cib: cib, view: view)?.guests.map(\.view)
        return view
    }
}
