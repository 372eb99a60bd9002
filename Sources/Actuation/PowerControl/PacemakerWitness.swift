internal import Glibc
internal import HealthModel
internal import LinuxAccess

/// Asks the local Pacemaker about the server behind a BMC. Pacemaker tells a monitor neither its device nor its node, so both
/// are looked up by the BMC's address.
///
/// The fence agent is installed without the rest of Forewarn, and does not load libxml2, so it cannot use `Cluster`.
struct PacemakerWitness: ClusterWitness {
    private static let patience: Duration = .seconds(5)

    let bmc: BMCOptions
    /// nil to take it from the fence device.
    let node: String?
    var environment: [String: String] = ChildProcess.environment

    func look() -> ClusterTestimony? {
        guard let outline: CIBOutline = read() else { return nil }
        let own: [BMCOptions] = outline.devices.values.filter { $0.leads(to: bmc) }
        let named: [String] = node.map { [$0] } ?? own.flatMap { $0.nodes(behind: bmc.address) }
        let nodes: Set<String> = Set((named.isEmpty && !own.isEmpty ? [bmc.plug ?? ""] : named).map { $0.lowercased() })
        // A BMC that is configured for several nodes belongs to only one of them.
        return ClusterTestimony(
            member: outline.members.first { nodes == [$0.lowercased()] },
            isDisproved: own.contains { $0.disproves(bmc.address) })
    }

    /// A fencing waits behind a monitor, so this ends before Corosync's default token timeout of 3 s.
    func answers(_ node: String) -> Bool { run("crmadmin", ["--timeout=2s", "--status=\(node)"]) != nil }

    func record(isDisproved: Bool) -> Bool {
        let own: [String: BMCOptions] = read()?.devices.filter { $0.value.leads(to: bmc) } ?? [:]
        let results: [Bool] = own.map { id, device in
            let value: String = device.verdict(on: bmc.address, isDisproved: isDisproved)
            let change: [String] =
                value.isEmpty
                ? ["--delete-parameter=\(BMCOptions.verdict)"]
                : ["--set-parameter=\(BMCOptions.verdict)", "--parameter-value=\(value)"]
            return run("crm_resource", ["--resource=\(id)"] + change) != nil
        }
        return !results.isEmpty && !results.contains(false)
    }

    private func read() -> CIBOutline? {
        run("cibadmin", ["--query", "--no-children", "--xpath", CIBOutline.query]).map(CIBOutline.init)
    }

    /// - Returns: standard output; nil unless the command succeeds in time.
    private func run(_ tool: String, _ arguments: [String]) -> String? {
        guard let output: MemoryFile = try? MemoryFile(content: []),
            let errors: MemoryFile = try? MemoryFile(content: []),
            let process: Int32 = try? Spawn.start(
                "/usr/sbin/\(tool)", arguments, environment: environment, output: output.raw, errors: errors.raw)
        else { return nil }
        defer { withExtendedLifetime((output, errors)) {} }
        let deadline: MonotonicInstant = MonotonicClock.now().advanced(by: Self.patience)
        var status: Int32 = -1
        while waitpid(process, &status, WNOHANG) == 0 {
            if MonotonicClock.now() >= deadline || Interruption.isRequested { _ = kill(process, SIGKILL) }
            usleep(2000)
        }
        guard status == 0, let bytes: [UInt8] = try? TextFile.read("/proc/self/fd/\(output.raw)", limit: 16 << 20)
        else { return nil }
        return String(decoding: bytes, as: UTF8.self)
    }
}
