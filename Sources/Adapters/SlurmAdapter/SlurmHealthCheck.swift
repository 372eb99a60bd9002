internal import AgentAPI
internal import Glibc
package import HealthModel
internal import LinuxAccess

/// Slurm's `HealthCheckProgram`: carries out one `SlurmPlan`.
package struct SlurmHealthCheck {
    private static let directory: String = "/var/lib/forewarn-slurm"

    private let socket: String
    private let budget: DrainBudget

    package init(socket: String, budget: DrainBudget) { (self.socket, self.budget) = (socket, budget) }

    /// - Returns: the exit code.
    package func run() async -> Int32 {
        do {
            let verdict: NodeVerdict = try await APIClient(socket: socket).verdict()
            let outcome: String = try await carryOut(verdict)
            report("\(verdict.summary): \(outcome)", isRoutine: outcome == SlurmPlan.nothingToDo)
            return verdict.state == .unknown ? 3 : 0
        } catch {
            report((error as? APIError)?.message ?? "\(error)", isRoutine: false)
            return 3
        }
    }

    /// Slurm starts the check on all nodes at once and has no lock. So a node counts again after its drain, and takes it
    /// back if there are too many. That harms no job, and the last node to count sees all the others.
    private func carryOut(_ verdict: NodeVerdict) async throws -> String {
        for _ in 0..<4 {
            let nodes: [SlurmNode] = try await SlurmTools.nodes()
            let node: SlurmNode = try own(among: nodes)
            let record: String = "\(Self.directory)/\(node.name)"
            let stored: String? = try PrivateFile.read(record, limit: 4096).map { String(decoding: $0, as: UTF8.self) }
            let plan: SlurmPlan = SlurmPlan(verdict, node: node, among: nodes, budget: budget, drainedFor: stored)
            if let action: SlurmPlan.Action = plan.action { try await SlurmTools.apply(action, to: node.name) }
            if case .drain = plan.action, try await takesBack(node) {
                try await Task.sleep(for: .milliseconds(Int.random(in: 0...5000)))
                continue
            }
            if plan.incident != stored { try store(plan.incident, in: record) }
            return plan.outcome
        }
        return "not drained: other nodes were drained at the same time. The next check tries again"
    }

    private func takesBack(_ node: SlurmNode) async throws -> Bool {
        let nodes: [SlurmNode] = try await SlurmTools.nodes()
        guard SlurmPlan.exceeds(budget, nodes), try own(among: nodes).isDrainedByForewarn else { return false }
        try await SlurmTools.apply(.undrain, to: node.name)
        return true
    }

    private func own(among nodes: [SlurmNode]) throws -> SlurmNode {
        let (name, host): (String?, HostName) = (Environment.value("SLURMD_NODENAME"), HostName())
        guard let node: SlurmNode = nodes.first(where: { name == nil ? host.names($0.name) : $0.name == name }) else {
            throw SlurmError(
                description: "sinfo does not list \(name ?? "this host"). Add it to a partition, or set SLURMD_NODENAME"
            )
        }
        return node
    }

    private func store(_ incident: String?, in record: String) throws {
        guard let incident else { return try FileName.remove(record) }
        try PrivateFile.makeDirectory(Self.directory)
        try PrivateFile.replace(record, with: Array(incident.utf8))
    }

    /// slurmd discards the output, so it goes to the system log too.
    private func report(_ text: String, isRoutine: Bool) {
        let line: String = Printable.clean(text, limit: 1024)
        StandardStream.output.line(line)
        guard !isRoutine else { return }
        line.withCString { text in withVaList([text]) { vsyslog(LOG_DAEMON | LOG_NOTICE, "slurm-check: %s", $0) } }
    }
}
