import HealthModel
import Testing

@testable import Cluster

@Suite struct GuestBanTests {
    private func cluster(isOrdered: Bool = true) async throws -> FileCluster {
        try await FileCluster(
            FileCluster.guest(
                "vm", "<operations><op id='to' name='migrate_to' interval='0' on-fail='block'/></operations>")
                + "<clone id='fs-clone'>\(FileCluster.set("m", ["interleave": "true"]))"
                + "<primitive id='fs' class='ocf' provider='pacemaker' type='Dummy'/></clone>",
            constraints: isOrdered
                ? "<rsc_order id='o' first='fs-clone' then='vm'/>"
                    + "<rsc_colocation id='c' rsc='vm' with-rsc='fs-clone' score='INFINITY'/>" : "")
    }

    @Test(arguments: [true, false]) func onlyAnOrderedGuestLeavesFirst(isOrdered: Bool) async throws {
        let preview = try await cluster(isOrdered: isOrdered).preview(.standby(node: "a"))
        #expect(preview.guestsFirst == (isOrdered ? ["vm"] : nil))
    }

    @Test func aFailedMigrationKeepsItsStorage() async throws {
        let cluster = try await cluster()
        let ban = GuestBan(runner: cluster, clock: Fixture.clock)
        await #expect(throws: ClusterError.self) { try await ban.set(["fs"], on: "a") }
        for _ in 0..<2 { #expect(try await ban.set(["vm"], on: "a").status == .confirmed) }
        try await cluster.settle("--op-fail vm_migrate_to_0@a=1")
        try await cluster.settle()
        let view = try await cluster.reader.observe()
        #expect(view.hasDrainBan(on: "a") && view.guests?.first?.failedMigration != nil)
        #expect(view.resources.contains { $0.id == "fs" && $0.nodes == ["a"] })
        #expect(try await ban.set([], on: "a").status == .confirmed)
        #expect(try await !cluster.reader.observe().hasDrainBan(on: "a"))
    }
}
