internal import Cluster

/// Decides which fence devices of a larger cluster can be created, converted or enrolled, given the checks made so far.
struct DeviceRollout {
    struct Change {
        let node: String
        let task: FenceTask
        let settings: [String: String]
        /// The nodes that have logged in with exactly these settings.
        let hosts: [String]
    }

    private(set) var changes: [Change] = []
    private(set) var notes: [String] = []
    private(set) var deferred: [String] = []
    /// The nodes whose run the deferred changes wait for.
    private(set) var awaited: Set<String> = []
    /// The checks that later runs still need.
    private(set) var reports: [String: NodeReport] = [:]
    private let facts: SetupPlan.Facts
    private let access: FenceAccess

    init(_ cib: CIBReading, facts: SetupPlan.Facts) throws {
        self.facts = facts
        access = try FenceAccess(cib)
        for node in facts.members { reports[node] = NodeReport.read(of: node, in: cib) }
        let recorded: Set<String> = Set(reports.keys)
        let own: [String: NodeReport.Device] = (reports[facts.local]?.devices ?? [:]).merging(
            facts.report.devices ?? [:]
        ) { $1 }
        reports[facts.local] = NodeReport(uuid: facts.report.uuid, peerDevice: nil, devices: own)
        var open: [String: FenceTask] = [:]
        for node in facts.members {
            if let task = FenceTask(for: node, in: cib) {
                if let change = try decide(task, for: node) { changes.append(change) } else { open[node] = task }
            } else if FenceTask.bmcDevices(of: node, in: cib).isEmpty {
                notes.append(FenceTask.keptNote(for: node))
            }
        }
        for (node, report) in reports {
            let needed: [String: NodeReport.Device] = (report.devices ?? [:]).filter { open[$0]?.basis == $1.basis }
            let needsUUID: Bool =
                open[node].map { !$0.isConversion || facts.converts || recorded.contains(node) } ?? false
            reports[node] =
                needed.isEmpty && !needsUUID ? nil : NodeReport(uuid: report.uuid, peerDevice: nil, devices: needed)
        }
    }

    private mutating func decide(_ task: FenceTask, for node: String) throws -> Change? {
        if case .convert(let device) = task, !facts.converts {
            notes.append(FenceTask.unconvertedNote(for: device))
            return nil
        }
        let isUnreachable: Bool = reports[node] == nil && facts.agentless.contains(node)
        let checks: [(host: String, device: NodeReport.Device)] = ([facts.local] + facts.peers).compactMap { host in
            reports[host]?.devices?[node].flatMap { $0.basis == task.basis ? (host, $0) : nil }
        }
        if isUnreachable, checks.isEmpty || !facts.isUnproven {
            notes.append(
                "\(node) is offline or runs no Forewarn, so "
                    + (task.device.map { "\($0.id) stays as it is. To change that, run setup there." }
                        ?? "it gets no fence device yet, and Pacemaker needs one for every node. Run setup there, create a device "
                        + "yourself, or add --bmc \(node)=ADDRESS --unproven."))
            return nil
        }
        let candidates: [String] =
            task.device.map { access.candidates(for: $0.id, target: node) } ?? facts.members.filter { $0 != node }
        let uuid: String? = reports[node]?.uuid
        let chosen = checks.first { $0.device.belongs(to: uuid) } ?? checks.first
        let hosts: [String] = checks.filter { $0.device == chosen?.device }.map(\.host)
        let missing: [String] = candidates.filter { !hosts.contains($0) }
        var waiting: [String] = missing.filter { !facts.agentless.contains($0) }
        if reports[node] == nil, !isUnreachable {
            waiting.append(node)
        } else if let chosen {
            if !facts.isUnproven { try chosen.device.requireOwnership(by: node, uuid: uuid, checkedOn: chosen.host) }
            // A conversion takes a working device away from the nodes that have not checked it.
            let isCovered: Bool =
                waiting.isEmpty && HostRule.coversEveryQuorum(hosts: hosts.count, members: facts.members.count)
            if !task.isConversion || missing.isEmpty || isCovered {
                return Change(node: node, task: task, settings: chosen.device.settings(for: uuid), hosts: hosts)
            }
        }
        awaited.formUnion(waiting.isEmpty ? missing : waiting)
        deferred.append(task.summary(for: node))
        return nil
    }
}
