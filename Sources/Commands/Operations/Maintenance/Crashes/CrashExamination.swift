internal import AgentAPI
internal import AgentConfiguration
internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// `forewarn check-fenced`: reads the event log for each crash report that this node's daemon has opened, and makes the
/// restarts that the daemon has decided on.
package struct CrashExamination {
    private let cluster: ClusterAccess
    private let configurationPath: String
    private let watch: StatusWatch

    package init(on node: LocalNode, socket: String, configurationPath: String) {
        (cluster, self.configurationPath) = (node.cluster, configurationPath)
        watch = StatusWatch(client: APIClient(socket: socket), console: Console())
    }

    /// - Returns: the exit code.
    package func run() async -> Int32 {
        BMCOperations.harden()
        return await watch.run("check-fenced") {
            let local: String = try await cluster.localName()
            for (node, report) in try await due(on: local) {
                let result: CrashReport =
                    report.state == .pending
                    ? await examine(node, fencedAt: report.fencedAt) : await restart(node, after: report)
                try await publish(result, of: node, on: local)
            }
            return 0
        }
    }

    static func report(of node: String, fencedAt time: Int64) async -> CrashReport {
        await CrashLogReader.report(fencedAt: time) { try BMCChoice(node: node).resolve().device }
    }

    private var restartsAfterCrash: Bool {
        (try? Configuration.load(path: configurationPath))?.policy.restartsAfterCrash == true
    }

    private func examine(_ node: String, fencedAt time: Int64) async -> CrashReport {
        var report: CrashReport = await Self.report(of: node, fencedAt: time)
        if let widened: String = await MarginUpkeep(node: node, cluster: cluster).widen() {
            report.text += " " + widened
        }
        guard restartsAfterCrash else { return report }
        guard report.state == .clean else { return report.withoutRestart(because: "its hardware may be faulty") }
        if let doubt: String = await CrashRestart(node: node, watch: watch, cluster: cluster).doubt(
            aboutFencingAt: time)
        {
            return report.withoutRestart(because: doubt)
        }
        return CrashReport(fencedAt: time, .examined, report.text)
    }

    /// The order is only an attribute, which any member of haclient can write, so its grounds are checked again.
    private func restart(_ node: String, after report: CrashReport) async -> CrashReport {
        guard restartsAfterCrash else { return report.withoutRestart(because: "restart_after_crash is off") }
        let log: CrashReport = await Self.report(of: node, fencedAt: report.fencedAt)
        guard log.state == .clean else { return log.withoutRestart(because: "its hardware may be faulty") }
        let restart: CrashRestart = CrashRestart(node: node, watch: watch, cluster: cluster)
        if let obstacle: String = await restart.obstacle(afterFencingAt: report.fencedAt) {
            return report.withoutRestart(because: obstacle)
        }
        let outcome: String = await restart.run(afterFencingAt: report.fencedAt)
        return CrashReport(fencedAt: report.fencedAt, .clean, "\(report.text) \(outcome)")
    }

    /// The actuator has only just written them.
    private func due(on local: String) async throws -> [(node: String, report: CrashReport)] {
        for _ in 0..<10 {
            let cib: CIBReading = try await cluster.read()
            let found: [(node: String, report: CrashReport)] = cib.memberNames.compactMap { node in
                CrashReport(attributeValue: cib.transientAttributes(of: local)[CrashReport.attribute(about: node)])
                    .flatMap { [.pending, .restarting].contains($0.state) ? (node, $0) : nil }
            }
            guard found.isEmpty else { return found }
            try await Task.sleep(for: .milliseconds(300))
        }
        return []
    }

    private func publish(_ report: CrashReport, of node: String, on local: String) async throws {
        watch.console.say(report.text, label: "\(node): ")
        try await cluster.setTransient(CrashReport.attribute(about: node), to: report.attributeValue, of: local)
    }
}
