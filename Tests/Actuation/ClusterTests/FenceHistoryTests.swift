import Testing

@testable import Cluster

@Suite struct FenceHistoryTests {
    @Test(arguments: [
        (["pacemaker-controld.1"], true), (["stonith_admin.9"], false),
        (["pacemaker-controld.1", "stonith_admin.9"], false),
    ])
    func onlyTheSchedulersFencingIsACrash(clients: [String], isCrash: Bool) {
        let events = clients.map {
            XMLTree(
                "fence_event",
                [
                    "action": "off", "target": "a", "status": "success", "delegate": "b", "client": $0,
                    "completed": "2027-01-15 08:00:00Z",
                ])
        }
        #expect(FenceHistory(XMLTree("history", [:], events)).isOnlyByScheduler("a", since: 1_800_000_000) == isCrash)
    }
}
