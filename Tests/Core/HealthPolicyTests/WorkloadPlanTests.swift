import HealthModel
import HealthTestKit
import Testing

@testable import HealthAssessment
@testable import HealthPolicy

@Suite struct WorkloadPlanTests {
    private let now = MonotonicInstant(nanoseconds: 0)
    private var view: ClusterView { SimulatedPair().view(of: "node-a", at: now) }

    private func preview(_ ends: KeyValuePairs<String, String?>) -> PlacementPreview {
        func place(_ name: String, _ node: String?) -> Placement {
            Placement(
                resource: name, role: node == nil ? "Stopped" : name == "db" ? "Promoted" : "Started", node: node,
                isFenceDevice: false, isCloneInstance: name == "db")
        }
        return PlacementPreview(
            request: .standby(node: "node-a"), observedAt: now, before: ends.map { place($0.key, "node-a") },
            after: ends.map { place($0.key, $0.value) })
    }

    @Test func everyResourceHasItsMethod() {
        var preview = preview(["vm": "node-b", "vip": "node-b", "db": "node-b", "tape": "node-a", "job": nil])
        preview.migrations = ["vm"]
        #expect(
            WorkloadPlan(preview, source: "node-a").own.summary
                == "vm (live migration), vip (restart), db (promotion), tape (stays), job (stops)")
    }

    @Test func aPartialEvacuationInterruptsNothingThatStays() {
        let keeper = GateKeeper(
            view: view, now: now, boot: "", configuration: DecisionConfiguration(), source: "node-a", targets: [])
        func isAllowed(_ preview: PlacementPreview) -> Bool {
            PlacementCheck(preview, keeper).answers(tolerating: .stays).isOpen
        }
        var partial = preview(["vip": "node-b", "tape": "node-a"])
        #expect(isAllowed(partial))
        partial.restarts = ["tape"]
        #expect(!isAllowed(partial))
        #expect(!isAllowed(preview(["vip": "node-b", "tape": nil])))
        #expect(!isAllowed(preview(["tape": "node-a"])))
    }

    @Test func aPinReachesTheGroupAndWhatIsColocated() {
        var view = view
        view.resources = [("tape", "backup"), ("job", "backup"), ("report", nil), ("vip", nil)].map {
            ResourceView(
                id: $0.0, agent: "ocf:pacemaker:Dummy", role: "Started", nodes: ["node-a"], managed: true,
                blocked: false, failed: false, clone: nil, group: $0.1)
        }
        view.constraints = [
            ConstraintView(kind: .ban, id: "no-tape", resources: ["tape"], node: "node-b"),
            ConstraintView(kind: .together, id: "with-job", resources: ["report"], other: "job"),
        ]
        let pins = PinnedWorkload(on: "node-a", in: view)
        #expect(
            pins.reason(for: "job") == "group backup ties it to tape, which is pinned (no-tape bans it from node-b)")
        #expect(pins.reason(for: "report")?.hasPrefix("with-job ties it to tape") == true)
        #expect(pins.reason(for: "vip") == nil)
    }

    @Test func alarmsNameTheBundleAndTheOptionInEffect() {
        var view = view
        (view.unguardedBundles, view.renamedFencingOptions, view.stonithAction) = (
            ["web"], ["fencing-action"], "reboot"
        )
        let alarms = SettingsCheck.alarms(view).map(\.message)
        #expect(alarms.contains { $0.hasPrefix("fencing-action is reboot") })
        #expect(alarms.contains { $0.contains("rsc=\"web\"") && $0.contains("#kind") })
    }
}
