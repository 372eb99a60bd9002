internal import AgentAPI
internal import Glibc
internal import HealthModel
internal import LinuxAccess

/// Slurm's `HealthCheckProgram`: carries out one `SlurmPlan`.
package struct SlurmHealthCheck {
    /// A reboot empties it, because Slurm may then have resumed the node by itself.
    private static let directory: String = "/run/forewarn-slurm"

    private let socket: String
    private let limit: String

    package init(socket: String, maxDrained: String) { (self.socket, limit) = (socket, maxDrained) }

    /// - Returns: the exit code.
    package func run() async -> Int32 {
        guard let budget: DrainBudget = DrainBudget(limit) else {
            report(
                "MAX_DRAINED or --max-drained is \"\(limit)\". Use a number from 1, or a share such as 10%",
                isRoutine: false)
            return 64
        }
        do {
            let verdict: NodeVerdict = try await APIClient(socket: socket).verdict()
            let outcome: String = try await carryOut(verdict, budget)
            report("\(verdict.summary): \(outcome)", isRoutine: outcome == SlurmPlan.nothingToDo)
            return verdict.state == .unknown ? 3 : 0
        } catch {
            report((error as? APIError)?.message ?? "\(error)", isRoutine: false)
            return 3
        }
    }

    /// Slurm starts the check on all nodes at once and has no lock. So a node counts again after its drain, and takes it
    /// back if there are too many. That harms no job, and the last node to count sees all the others.
    private func carryOut(_ verdict: NodeVerdict, _ budget: DrainBudget) async throws -> String {
        // A run by hand may overlap with Slurm's.
        try PrivateFile.makeDirectory(Self.directory)
        let lock: Int32 = open(Self.directory, O_RDONLY | O_CLOEXEC)
        defer { close(lock) }
        guard flock(lock, LOCK_EX) == 0 else {
            throw SlurmError(description: "\(Self.directory) cannot be locked. Run this as root")
        }
        var outcome: String = SlurmPlan.nothingToDo
        for _ in 0..<8 {
            let nodes: [SlurmNode] = try await SlurmTools.nodes()
            let node: SlurmNode = try own(among: nodes)
            let file: String = "\(Self.directory)/\(node.name)"
            let stored: Int64? = try PrivateFile.read(file, limit: 4096).flatMap {
                Int64(String(decoding: $0, as: UTF8.self))
            }
            let plan: SlurmPlan = SlurmPlan(verdict, node: node, among: nodes, budget: budget, drainedFor: stored)
            if plan.record != stored { try store(plan.record, in: file) }
            outcome = plan.outcome
            guard let action: SlurmPlan.Action = plan.action else { break }
            try await SlurmTools.apply(action, to: node.name)
            guard verdict.state == .evacuate else { break }
            if action == .undrain { try await Task.sleep(for: .milliseconds(Int.random(in: 0...5000))) }
        }
        return outcome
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

    private func store(_ record: Int64?, in file: String) throws {
        guard let record else { return try FileName.remove(file) }
        try PrivateFile.replace(file, with: Array(String(record).utf8))
    }

    /// slurmd discards the output, so it goes to the system log too.
    private func report(_ text: String, isRoutine: Bool) {
        let line: String = Printable.clean(text, limit: 1024)
        StandardStream.output.line(line)
        guard !isRoutine else { return }
        line.withCString { text in withVaList([text]) { vsyslog(LOG_DAEMON | LOG_NOTICE, "slurm-check: %s", $0) } }
    }
}
