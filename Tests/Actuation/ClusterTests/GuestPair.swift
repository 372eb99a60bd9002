import FoundationEssentials
import HealthModel
import Synchronization

@testable import Cluster

/// The guest watches of nodes "a" and "b" in virtual time. Each runs the real virsh on libvirt's test driver, and sees
/// its own /proc, /sys and /run in a directory.
final class GuestPair {
    final class Shared: Sendable {
        let now = Mutex(MonotonicInstant(nanoseconds: 0))
        let attributes = Mutex<[String: [String: String]]>([:])
        let isDown = Mutex<Set<String>>([])
        let commands = Mutex(0)
    }

    struct Node: CommandRunner {
        let name: String
        let directory: String
        let shared: Shared

        func run(_ command: PacemakerCommand) async -> CommandResult {
            shared.commands.withLock { $0 += 1 }
            var command = command
            guard command.tool == .attrdUpdater else {
                command.deadline = .seconds(120)
                if command.tool == .virsh, shared.isDown.withLock({ $0.contains(name) }) {
                    command.arguments[3] = "qemu+unix:///system?socket=\(directory)/no-socket"
                }
                return await SubprocessRunner(directory: "/usr/bin", home: directory).run(command)
            }
            let words = command.arguments
            return shared.attributes.withLock { all in
                if words[0] == "-Q" {
                    return all[words[3]].map { .printed(Fixture.attribute(words[3], $0)) } ?? .failed(78)
                }
                all[words[1], default: [:]][name] = words[3].replacing("\"", with: "&quot;")
                return .done
            }
        }
    }

    let cluster: FileCluster
    let shared = Shared()
    private(set) var watches: [String: GuestWatch] = [:]

    static func domain(_ name: String = "vm", devices: String = "") -> String {
        "<domain type='test'><name>\(name)</name><memory unit='MiB'>1024</memory><os><type>hvm</type></os>"
            + "<devices>\(devices)</devices></domain>"
    }

    init(_ resources: String = FileCluster.guest(), constraints: String = "", domains: String = domain()) async throws {
        cluster = try await FileCluster(resources, constraints: constraints)
        try define(domains, on: "a")
        try define("", on: "b")
        try cluster.write("b/proc/meminfo", "MemAvailable:    1572864 kB\n")
        for node in ["a", "b"] { try await start(node) }
    }

    func define(_ objects: String, on node: String) throws {
        try cluster.write("\(node).xml", "<node>\(objects)</node>")
    }

    /// Starts or restarts a node's actuator.
    func start(_ node: String) async throws {
        let root = "\(cluster.directory)/\(node)"
        let runner = Node(name: node, directory: cluster.directory, shared: shared)
        let survey = HostSurvey(
            libvirt: Libvirt(runner: runner, uri: "test://\(root).xml"), files: HostFiles(runner: runner, root: root))
        let clock = ActuatorClock(now: { [shared] in shared.now.withLock { $0 } }, wallSeconds: { 0 }, pause: { _ in })
        var view = try await cluster.reader.observe()
        view.localNode = node
        let cib = try CIBReading(try await cluster.document(CIBReading.command))
        watches[node] = GuestWatch(pacemaker: runner, survey: survey, clock: clock)
        _ = await watches[node]?.observe(GuestLayout(cib: cib, view: view))
    }

    func run(rounds: Int = 3, on nodes: [String] = ["a", "b"]) async {
        for _ in 0..<rounds {
            shared.now.withLock { $0 = $0.advanced(by: .seconds(6)) }
            for node in nodes { await watches[node]?.round() }
        }
    }

    var reader: ClusterReader {
        ClusterReader(runner: cluster, now: Fixture.clock.now, watches: NodeWatches(guests: watches["a"]))
    }

    /// Whether "b" can take the guest.
    func verdict(_ id: String = "vm", seenOn node: String = "a") async -> String {
        switch await watches[node]?.guests?.first(where: { $0.resource == id })?.readiness["b"] {
        case .ready: "ready"
        case .notReady(let why): "no: \(why)"
        case .unknown(let why): "unknown: \(why)"
        case nil: "unchecked"
        }
    }
}
