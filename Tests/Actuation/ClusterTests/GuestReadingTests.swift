import HealthModel
import Synchronization
import Testing

@testable import Cluster

@Suite struct GuestReadingTests {
    private static let monitor = "<op id='mon' name='monitor' interval='10s'/>"
    private static let unsafe: [String] = [
        FileCluster.guest(),
        FileCluster.guest("vm", "<operations>\(monitor)</operations>"),
        FileCluster.guest(
            "vm", "<operations><op id='to' name='migrate_to' interval='0' on-fail='restart'/></operations>"),
        "<primitive id='d' class='ocf' provider='pacemaker' type='Dummy'><operations id='ops'>\(monitor)</operations>"
            + "</primitive>\(FileCluster.guest("vm", "<operations id-ref='ops'/>"))",
        FileCluster.guest("t", "<operations>\(monitor)</operations>").replacing("primitive", with: "template")
            + "<primitive id='vm' template='t'/>",
    ]

    @Test(arguments: unsafe.indices) func theRemedyMakesAFailedMigrationBlock(index: Int) async throws {
        let cluster = try await FileCluster(Self.unsafe[index])
        try await cluster.shell(try #require(await cluster.reader.observe().guests?.first?.unsafeMigrationRemedy))
        try await cluster.shell("crm_attribute -N a -n standby -v on")
        try await cluster.settle("--op-fail vm_migrate_to_0@a=1")
        let guest = try #require(await cluster.reader.observe().guests?.first)
        #expect(guest.unsafeMigrationRemedy == nil)
        #expect(guest.failedMigration == "migrate_to failed")
    }

    @Test func inheritedSettingsAgreeWithTheScheduler() async throws {
        let guests =
            "<rule id='r1' score='INFINITY'><rsc_expression id='e1' provider='heartbeat' type='VirtualDomain'/></rule>"
        let outgoing = "<rule id='r2' score='INFINITY'><op_expression id='e2' name='migrate_to'/></rule>"
        let defaults = FileCluster.set("od", ["timeout": "10min", "on-fail": "block"], rule: outgoing)
        let cluster = try await FileCluster(
            FileCluster.guest("live", migrates: false)
                + "<group id='g'>\(FileCluster.set("gm", ["allow-migrate": "false"]))"
                + "\(FileCluster.guest("cold", migrates: false))</group>",
            more: "<op_defaults>\(defaults)</op_defaults>",
            defaults: FileCluster.set("rd", ["allow-migrate": "true"], rule: guests))
        let expected = [GuestView(resource: "live", migrationTimeout: .seconds(620)), GuestView(resource: "cold")]
        #expect(try await cluster.reader.observe().guests == expected)
        #expect(try await cluster.preview(.standby(node: "a")).migrations == ["live"])
        #expect(try await cluster.preview(.standby(node: "b")).migrations == nil)
    }

    @Test func onlyAMigrationThatFailedOnThisNodeIsRetried() async throws {
        let block = "<operations><op id='to' name='migrate_to' interval='0' on-fail='block'/></operations>"
        let cluster = try await FileCluster(FileCluster.guest("vm", block))
        let retry = MigrationRetry(runner: cluster, reader: cluster.reader, clock: Fixture.clock)
        #expect(try await retry.retry("vm").status == .refused)
        #expect(try await retry.retry("--all").status == .refused)
        try await cluster.shell("crm_attribute -N a -n standby -v on")
        try await cluster.settle("--op-fail vm_migrate_to_0@a=1")
        // crm_simulate reuses call ids, so the old probe needs another difference from the new one.
        try await cluster.shell("sed -i s/crm_simulate/earlier/ cib.xml")
        let peer = Fixture.reader(ScriptedRunner().answer(Argv.name, .printed("b\n")))
        #expect(
            try await MigrationRetry(runner: cluster, reader: peer, clock: Fixture.clock).retry("vm").status == .refused
        )
        #expect(try await retry.retry("vm").status == .confirmed)
        #expect(try await cluster.reader.observe().guests?.map(\.failedMigration) == [nil])
    }

    @Test(arguments: [(7, false, true), (0, false, false), (0, true, true), (1, true, false)])
    func aRetryNeverRestartsTheGuest(probe: Int, hasArrived: Bool, isCleared: Bool) async throws {
        let cluster = try await FileCluster(FileCluster.guest())
        try await cluster.blockGuest()
        cluster.probeResult.withLock { $0 = probe }
        let retry = MigrationRetry(runner: cluster, reader: cluster.reader, clock: Fixture.clock) { _, _ in hasArrived }
        #expect(try await retry.retry("vm").status == (isCleared ? .confirmed : .refused))
        #expect((try await cluster.reader.observe().guests?.first?.failedMigration == nil) == isCleared)
        guard isCleared else { return }
        try await cluster.shell("crm_simulate -Q -x cib.xml -O cib.xml -i vm_monitor_0@a=\(hasArrived ? 7 : 0)")
        // An injected result lacks the digest of the (empty) parameters, which reads as a changed definition.
        let digest = #"op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8""#
        try await cluster.shell("sed -i '/op-digest/!s/<lrm_rsc_op /&\(digest) /' cib.xml")
        let preview = try await cluster.preview(.standby(node: "a"))
        #expect(preview.restarts == nil && preview.after.map(\.node) == ["b"])
        #expect(preview.migrations == (hasArrived ? nil : ["vm"]))
    }

    @Test func aFailedStopIsNotAFailedMigration() async throws {
        let block = "<operations><op id='to' name='migrate_to' interval='0' on-fail='block'/></operations>"
        let cluster = try await FileCluster(FileCluster.guest("vm", block))
        try await cluster.shell("crm_attribute -N a -n standby -v on")
        try await cluster.settle("--op-fail vm_migrate_to_0@a=1")
        try await cluster.settle("--op-inject vm_stop_0@a=1")
        let view = try await cluster.reader.observe()
        #expect(view.resources.map(\.blocked) == [true])
        #expect(view.guests?.map(\.failedMigration) == [nil])
    }
}
