import HealthModel
import LinuxAccess
import Logging
import Testing

@testable import Cluster

@Suite struct MigrationObstacleTests {
    @Test func aSnapshotIsNamed() async throws {
        let snapshot = """
            <test:domainsnapshot xmlns:test='http://libvirt.org/schemas/domain/test/1.0'><name>s</name><state>shutoff</state>
            <creationTime>1</creationTime><memory snapshot='no'/><active>1</active></test:domainsnapshot></domain>
            """
        let pair = try await GuestPair(domains: GuestPair.domain().replacing("</domain>", with: snapshot))
        await pair.run()
        #expect(await pair.verdict().hasPrefix("no: vm cannot live-migrate because it has a snapshot"))
    }

    @Test func aVirtiofsShareIsNamed() async throws {
        let share = "<filesystem><driver type='virtiofs'/><source dir='/srv'/><target dir='tag'/></filesystem>"
        let pair = try await GuestPair(domains: GuestPair.domain(devices: share))
        await pair.run()
        #expect(await pair.verdict().contains("it has a virtiofs share"))
    }

    @Test(arguments: [
        ("", "--live", false), ("<readonly/>", "--live", true), ("", "--unsafe", true),
        ("", "--copy-storage-all", true),
    ])
    func aWritableLocalImageIsNamed(flag: String, option: String, isReady: Bool) async throws {
        let disk = "<disk type='file'><source file='/etc/passwd'/><target dev='vda'/>\(flag)</disk>"
        let pair = try await GuestPair(domains: GuestPair.domain(devices: disk))
        try await pair.cluster.shell("crm_resource -r vm -p migrate_options --parameter-value=\(option)")
        try await pair.start("a")
        await pair.run()
        #expect(await pair.verdict().contains(isReady ? "ready" : "/etc/passwd is on a local file system"))
    }

    @Test func eachFailureIsSignalledOnce() async throws {
        let cluster = try await FileCluster(FileCluster.guest())
        var signal = ServiceSignal(
            "abort-migration", besideSocket: cluster.directory + "/socket", logger: Logger(label: "test"))
        for (failed, isSignalled) in [([], false), (["vm"], true), (["vm"], false), ([], false), (["vm"], true)] {
            signal.update(reasons: Set(failed))
            #expect(FileName.exists(cluster.directory + "/abort-migration") == isSignalled)
            try? FileName.remove(cluster.directory + "/abort-migration")
        }
    }

    @Test func theLoginIsThatOfTheResourceAgent() async throws {
        let cluster = try await FileCluster(FileCluster.guest())
        let steps = [
            ("migration_transport", "ssh", "qemu+ssh://b/system"), ("migration_user", "mig", "qemu+ssh://mig@b/system"),
            ("migration_network_suffix", "-fast", "qemu+ssh://mig@b-fast/system"),
            ("remoteuri", "qemu+tls://%n.lan/system", "qemu+tls://b.lan/system"),
        ]
        for (name, value, uri) in steps {
            try await cluster.shell("crm_resource -r vm -p \(name) --parameter-value=\(value)")
            let cib = try CIBReading(try await cluster.document(CIBReading.command))
            #expect(try await ClusterGuests(from: "a", in: cib, runner: cluster).targets == [uri: "b"])
        }
    }
}
