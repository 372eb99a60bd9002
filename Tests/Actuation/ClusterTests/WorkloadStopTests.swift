import HealthModel
import Synchronization
import Testing

@testable import Cluster

@Suite struct WorkloadStopTests {
    private let app = "<primitive id='app' class='ocf' provider='pacemaker' type='Dummy'/>"

    private func mark(_ owner: String) -> StandbyMark {
        StandbyMark(owner: owner, reason: "r", since: 1, until: nil, id: owner)
    }

    private func owners(_ cluster: FileCluster) async throws -> [String] {
        try await cluster.reader.observe().nodes.map { $0.standby ? $0.standbyMark?.owner ?? "foreign" : "-" }
    }

    @Test(arguments: [("-", "ups", "-"), ("agent", "ups", "-"), ("user.kim", "user.kim", "user.kim")])
    func onlyAnOperatorsStandbyIsLeftAlone(before: String, stopped: String, after: String) async throws {
        let cluster = try await FileCluster(app)
        if before != "-" {
            _ = try await StandbyKeeper(runner: cluster, clock: Fixture.clock).enter("b", mark: mark(before))
        }
        let workload = WorkloadStop(runner: cluster, clock: Fixture.clock)
        #expect(try await workload.stop(mark("ups")).status == .confirmed)
        #expect(try await owners(cluster) == ["ups", stopped])
        #expect(try await workload.stop(mark("ups")).status == .already)
        #expect(try await workload.resume().status == .confirmed)
        #expect(try await owners(cluster) == ["-", after])
    }

    @Test func aStandbyThatIsSetMeanwhileIsNotTakenOver() async throws {
        let cluster = try await FileCluster(app)
        cluster.interference.withLock { $0 = "crm_attribute -N b -n standby -v on" }
        let workload = WorkloadStop(runner: cluster, clock: Fixture.clock)
        #expect(try await !workload.stop(mark("ups")).succeeded)
        #expect(try await workload.stop(mark("ups")).succeeded)
        #expect(try await owners(cluster) == ["ups", "foreign"])
    }
}
