internal import FoundationEssentials
package import HealthModel
internal import LinuxAccess

/// Direct access to Pacemaker for commands that root runs. The daemon has no route to this.
package struct ClusterAccess: Sendable {
    package let runner: any CommandRunner

    package init(runner: any CommandRunner) {
        self.runner = runner
    }

    package func read() async throws(ClusterError) -> CIBReading {
        try CIBReading(try await runner.document(CIBReading.command))
    }

    package func localName() async throws(ClusterError) -> String {
        try await ClusterReader(runner: runner, now: MonotonicClock.now).localName()
    }

    /// The last status message of each node's agent.
    package func statements() async throws(ClusterError) -> [String: PeerStatement] {
        try await StatementReading.read(with: runner).compactMapValues {
            try? JSONDecoder().decode(PeerStatement.self, from: Data($0.utf8))
        }
    }

    /// The running domains in the next report of a node's actuator, which reports only while the cluster has guests.
    /// nil if no report comes, or if that node's libvirt does not answer.
    package func domains(on node: String) async throws -> [String]? {
        var exchange: ReportExchange = ReportExchange(runner: runner, slowdown: 1)
        let start: MonotonicInstant = MonotonicClock.now()
        while case let now = MonotonicClock.now(), start.age(at: now) < ReportExchange.timeToLive {
            try await exchange.read(at: now)
            guard let report: GuestReport = exchange.reports(at: now)?[node] else { return nil }
            if report.isCurrent { return report.status.failure == nil ? report.inventory.domains.keys.sorted() : nil }
            try await Task.sleep(for: .milliseconds(500))
        }
        return nil
    }

    package func quorumDeviceVotes() async -> Bool { await QuorumDevice.votes(runner) == true }

    /// Has this node's fencer test every device that can fence `node`.
    package func testFencing(of node: String) async throws(ClusterError) -> FencingTest {
        try await FencingTester(runner: runner, clock: .system, timeoutSeconds: 30).test(node)
    }

    /// Makes all changes in one step, or none if the configuration is no longer that of `old`.
    package func change(from old: CIBReading, to new: XMLTree) async throws(ClusterError) {
        try await CIBPatch(from: old.stored, to: new).apply(with: runner)
    }

    package func setTransient(_ attribute: String, to value: String, of node: String) async throws(ClusterError) {
        _ = try await runner.succeed(
            PacemakerCommand(.crmAttribute, ["-N", node, "-n", attribute, "-v", value, "-l", "reboot"]))
    }

    package func deleteTransient(_ attribute: String, of node: String) async throws(ClusterError) {
        _ = try await runner.succeed(
            PacemakerCommand(.crmAttribute, ["-N", node, "-n", attribute, "-D", "-l", "reboot"]))
    }
}
