internal import LinuxAccess

/// Asks the local Pacemaker about the server behind a BMC. Pacemaker tells a monitor neither its device nor its node, so both
/// are looked up by the BMC's address.
///
/// The fence agent is installed without the rest of Forewarn, and does not load libxml2, so it cannot use `Cluster`.
struct PacemakerWitness: ClusterWitness {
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

    private func run(_ tool: String, _ arguments: [String]) -> String? {
        ClusterTool(environment: environment).run(tool, arguments)
    }
}
