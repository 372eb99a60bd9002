import HealthModel
import HealthPolicy
import LinuxAccess
import Testing

@testable import Cluster
@testable import Operations

/// What must hold for setup, the planner and the conversion on any settled cluster, by Pacemaker's scheduler.
struct PlacementTrial {
    let pair: SavedPair

    private func busiest() async throws -> (node: String, view: ClusterView) {
        let view = try await SchedulerRun(.nothing, on: pair.read(), runner: pair).view(from: "")
        return (
            try #require(
                view.nodes.map(\.name).max { view.workloadNames(on: $0).count < view.workloadNames(on: $1).count }),
            view
        )
    }

    func outlook() async throws -> EvacuationOutlook {
        let (node, view) = try await busiest()
        let simulator = PlacementSimulator(runner: pair, now: MonotonicClock.now)
        return try await EvacuationOutlook(
            of: node, in: view, byLevel: simulator.preview(.move(node: node, level: .evacuate)),
            standby: simulator.preview(.standby(node: node)))
    }

    func expectSetupAndUndoToMoveNothing() async throws {
        let (original, (node, view)) = (try pair.read(), try await busiest())
        let peers = view.nodes.map(\.name).filter { $0 != node }
        let facts = SetupPlan.Facts(local: node, peers: peers, report: NodeReport(uuid: nil, peerDevice: nil))
        var installed = try SetupPlan(original, view: view, facts: facts).draft.reading()
        for other in view.serving.map(\.name) {
            installed = try CIBReading(
                PreviewEdit.setting(
                    HealthLevel.attribute, to: other == node ? "0" : "-500", on: other, in: installed))
        }
        let undone = try PlacementCleanup(undoing: installed).result()
        let workload = DecisionEngine.workload(on: node, in: view)
        var events: [SchedulerRun.Event] = [.nothing, .crash(node: node), .change(.standby(node: node))]
        events += workload.prefix(1).map { .attribute("fail-count-\($0.id)#start_0", value: "INFINITY", node: node) }
        events += workload.filter { $0.role == "Promoted" }.flatMap { primary in
            ["5", "-9000"].map { .attribute("master-\(primary.id)", value: $0, node: node) }
        }
        events += original.transientAttributes(of: node).keys.filter(
            PlacementBlockers.connectivityAttributes(in: original).contains
        )
        .map { .attribute($0, value: "0", node: node) }
        if original.options["node-health-strategy"] != nil {
            events.append(.attribute("#health-smart", value: "red", node: node))
        }
        for event in events {
            var results: [Set<String>] = []
            for cib in [original, installed, undone] {
                let after = try await SchedulerRun(event, on: cib, runner: pair).after
                results.append(
                    Set(after.filter { !$0.isFenceDevice }.map { "\($0.resource) \($0.role) \($0.node ?? "-")" }))
            }
            let differences = results.map { $0.symmetricDifference(results[0]).sorted() }
            #expect(differences == [[], [], []], "\(event)")
        }
    }

    /// - Returns: false if the scheduler's list of actions does not show where the resources end up.
    func compareListedActions(_ name: Comment) async throws -> Bool {
        let (cib, request) = (try pair.read(), PreviewRequest.standby(node: try await busiest().node))
        let executed = try await SchedulerRun(.change(request), on: cib, runner: pair)
        let listed = try await PlacementSimulator(runner: pair, now: MonotonicClock.now).simulate(
            PreviewEdit.apply(request, to: cib), executes: false)
        guard let after = ScheduledActions.outcome(of: listed, from: executed.before, in: cib) else { return false }
        // crm_simulate lists the stop of a cloned fence device with a numbered history, and then shows it as started.
        let differences = Set(after).symmetricDifference(executed.after)
        #expect(differences.filter { $0.node != nil && !($0.isFenceDevice && $0.isCloneInstance) } == [], name)
        return true
    }

    /// Releases 0.1.0 and 0.2.0 configured node health.
    func expectAnEarlierSetupToBeReverted(byUndo undoes: Bool) async throws {
        let event = SchedulerRun.Event.attribute("pingd", value: "0", node: "node-a")
        let (options, expected, resting) = try await (pair.read().options, pair.places(event), pair.places())
        var earlier = CIBDraft(try pair.read())
        for (name, value) in [("strategy", "progressive"), ("base", "100000"), ("red", "-20000"), ("yellow", "-500")] {
            earlier.apply(ClusterSetting(.option, "node-health-\(name)", value))
        }
        if Score.points(try pair.read().resourceDefault("resource-stickiness") ?? "0") <= 500 {
            earlier.apply(ClusterSetting(.resourceDefault, "resource-stickiness", "1000"))
        }
        try PrivateFile.replace(pair.path, with: earlier.tree.document)
        for node in ["node-a", "node-b"] {
            try await pair.shell("crm_attribute -N \(node) -n '#health-forewarn' --update=-500")
            try pair.set("#health-forewarn", "0", on: node)
        }
        if !undoes { #expect(try await pair.doctor().results.problems.contains("fail node-health ")) }
        let cleanup =
            try await undoes
            ? PlacementCleanup(undoing: pair.read()) : PlacementCleanup.provenConversion(of: pair.read(), runner: pair)
        // Interrupted after the patch, and run again.
        try await ClusterAccess(runner: pair).change(from: pair.read(), to: cleanup.draft.tree)
        try await (undoes ? PlacementCleanup(undoing: pair.read()) : PlacementCleanup(converting: pair.read())).apply(
            to: ClusterAccess(runner: pair))
        let hasAttribute = try pair.read().stored.serialised.contains("#health-forewarn")
        #expect(try !hasAttribute && pair.read().options == options)
        #expect(try await [pair.places(), pair.places(event)] == [resting, expected])
    }
}
