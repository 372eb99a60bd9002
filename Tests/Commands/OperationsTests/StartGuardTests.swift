import Testing

@testable import Operations

@Suite struct StartGuardTests {
    private static let controls: [StartGuard.Control] = [
        .starts, .migrates, .expects, .none, .keepsStopped, .keepsElsewhere, .unknown,
    ]

    private func rule(_ control: StartGuard.Control, domain: String = "vm1") -> StartGuard {
        StartGuard(guest: "vm1", resource: "vm1", domain: domain, local: "a", control: control)
    }

    @Test(arguments: controls, ["vm1", "copy"])
    func i7NothingStartsBesideARunningGuest(control: StartGuard.Control, domain: String) async {
        for third: StartGuard.Answer in [.runs, .doesNotRun, .silent] {
            #expect(await rule(control, domain: domain).refusalToStart { ["b": .runs, "c": third] } != nil)
        }
    }

    @Test(arguments: controls) func onlyPacemakerStartsBesideASilentNode(control: StartGuard.Control) async {
        #expect(await (rule(control).refusalToStart { ["b": .silent] } == nil) == (control == .starts))
    }

    @Test(arguments: controls) func onlyWhatTheClusterFollowsOrIgnoresIsAllowed(control: StartGuard.Control) async {
        let starts = await rule(control).refusalToStart { ["b": .doesNotRun] } == nil
        #expect(starts == [.starts, .migrates, .expects, .none].contains(control))
        let receives = await rule(control).refusalToReceive { ["b": .sends] } == nil
        #expect(receives == [.migrates, .expects, .none].contains(control))
        // A start that follows an offline migration.
        #expect(await (rule(control).refusalToReceive { ["b": .runs] } == nil) == (control == .migrates))
        let rescues = await rule(control, domain: "rescue").refusalToStart { ["b": .doesNotRun] } == nil
        #expect(rescues == [.none, .keepsStopped].contains(control))
        #expect(await rule(control, domain: "renamed").refusalToReceive { ["b": .sends] } != nil)
    }
}
