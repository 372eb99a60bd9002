internal import AgentAPI
internal import Cluster
internal import HealthModel
internal import LinuxAccess
internal import TerminalText

/// Warns before a drain of the resources whose stop may time out.
package enum StopTimeoutWarning {
    /// Prints nothing for an operator who may not read the CIB.
    /// - Parameter name: nil for this node.
    package static func print(for name: String?, on node: LocalNode) async {
        let cluster: ClusterAccess = node.cluster
        guard let cib = try? await cluster.read() else { return }
        let warnings: [Check] = await StopTimeouts(cib, runner: cluster.runner).warnings(in: cib)
        guard !warnings.isEmpty, let local = try? await cluster.localName(),
            let running = try? await SchedulerRun(.nothing, on: cib, runner: cluster.runner).before
        else { return }
        let affected: [Check] = warnings.filter { warning in
            running.contains { $0.node == name ?? local && $0.resource.prefix { $0 != ":" } == warning.subject }
        }
        for warning in affected.prefix(5) {
            StandardStream.error.line("Warning: \(warning.cause) forewarn doctor prints the repair.".withoutControls)
        }
    }
}
