import HealthModel
import HealthTestKit
import Testing

@testable import HealthAssessment
@testable import HealthPolicy

/// What the cluster is set to is said before it is needed.
@Suite struct SettingsAlarmTests {
    @Test(arguments: [true, false, nil]) func aQuorumDeviceCountsOnlyWhileItVotes(votes: Bool?) {
        var view = SimulatedPair().view(of: "node-a", at: MonotonicInstant(nanoseconds: 0))
        (view.hasQuorumDevice, view.quorumDeviceVotes) = (true, votes)
        let keeper = GateKeeper(
            view: view, now: view.observedAt, boot: "boot", configuration: DecisionConfiguration(), source: "node-a",
            targets: [])
        #expect(keeper.quorate(without: "node-b").verdict == (votes == true ? .yes : .no))
        #expect(SettingsCheck.alarms(view).map(\.code) == (votes == false ? [.quorumDeviceDown] : []))
    }

    /// A node was emptied, and then the one that served was lost.
    @Test(arguments: [
        ("kim", "forewarn undrain node-a"), ("agent", "forewarn clear node-a"), (nil, "crm_standby -N node-a -D"),
    ])
    func servicesThatNoNodeMayStartAreAnAlarm(owner: String?, remedy: String) {
        var pair = SimulatedPair()
        pair.standby["node-a"] = StandbyMark(owner: owner ?? "", reason: "fans", since: 1, until: nil, id: "d")
        pair.service = "node-b"
        func alarms() -> [String] {
            var view = pair.view(of: "node-a", at: MonotonicInstant(nanoseconds: 0))
            if owner == nil { for index in view.nodes.indices { view.nodes[index].standbyMark = nil } }
            return SettingsCheck.alarms(view).map(\.message)
        }
        #expect(alarms().isEmpty)
        (pair.online["node-b"], pair.service) = (false, nil)
        #expect(alarms().count == 1 && alarms().first?.contains("app runs nowhere") == true)
        #expect(alarms().first?.contains(remedy) == true)
    }

    /// `crm_resource --ban` leaves a constraint behind, and nobody thinks of it until the node fails.
    @Test(arguments: [("cli-ban-app-on-node-b", true), ("app-belongs-to-node-a", false)])
    func aBanThatWasLeftBehindIsAnAlarmWhereTheServiceRuns(id: String, isAlarm: Bool) {
        for node in ["node-a", "node-b"] {
            var view = SimulatedPair().view(of: node, at: MonotonicInstant(nanoseconds: 0))
            view.constraints = [ConstraintView(kind: .ban, id: id, resources: ["app"], node: "node-b")]
            let alarms = SettingsCheck.alarms(view).map(\.message)
            #expect(alarms.contains { $0.contains("crm_resource --clear -r app") } == (isAlarm && node == "node-a"))
        }
    }
}
