import Testing

@testable import Operations

@Suite struct StartGuardTests {
    private static let controls: [StartGuard.Control] = [
        .starts, .expects, .none, .keepsStopped, .keepsElsewhere, .unknown,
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
        #expect(starts == [.starts, .expects, .none].contains(control))
        #expect((rule(control).refusalToReceive == nil) == [.expects, .none].contains(control))
        let rescues = await rule(control, domain: "rescue").refusalToStart { ["b": .doesNotRun] } == nil
        #expect(rescues == [.none, .keepsStopped].contains(control))
        #expect(rule(control, domain: "renamed").refusalToReceive != nil)
    }
}
