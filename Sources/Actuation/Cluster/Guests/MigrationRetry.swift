internal import HealthModel

/// Clears a failed `migrate_to`. Pacemaker then probes the guest, and migrates it if it still has to move.
struct MigrationRetry: Sendable {
    let runner: any CommandRunner
    let reader: ClusterReader
    let clock: ActuatorClock
    /// Whether libvirt reports the guest on that node, and no longer on its source.
    var hasArrived: @Sendable (_ guest: String, _ node: String) async -> Bool = { _, _ in false }

    func retry(_ id: String) async throws(ClusterError) -> ActionOutcome {
        let node = try await reader.localName()
        let monitor = try MonitorReading(try await runner.document(MonitorReading.command))
        let reading = try await read(monitor)
        guard let guest = reading.guests().first(where: { $0.id == id }) else {
            return clock.outcome(.refused, "\(id.debugDescription) is not a VirtualDomain resource.")
        }
        guard guest.view.failedMigration != nil, guest.source == node else {
            return clock.outcome(.refused, "\(id) is not blocked by a failed migration from \(node).")
        }
        guard monitor.quorate, !monitor.maintenanceMode,
            !monitor.nodes.contains(where: { $0.name == node && $0.maintenance })
        else {
            return clock.outcome(.refused, "The migration of \(id) is not retried without quorum or in maintenance.")
        }
        guard guest.migrates else {
            return clock.outcome(.refused, "\(id) no longer has allow-migrate, so a retry would restart it.")
        }
        for other in monitor.nodes where other.name != node {
            if let why = try await obstacle(for: id, on: other, in: reading.cib) {
                return clock.outcome(.refused, "The migration of \(id) is not retried: \(why).")
            }
        }
        let failure = reading.lastAction(of: id, on: node)?["call-id"]
        // --force limits the cleanup to this member of a group.
        let command = PacemakerCommand(
            .crmResource,
            ["--cleanup", "--resource", id, "--node", node, "--operation", "migrate_to", "--interval", "0", "--force"])
        if case .failed(let why) = WriteResult(await runner.run(command), of: command) {
            return clock.outcome(.failed, "The failed migration of \(id) was not cleared: \(why)")
        }
        // Compared by call id, because the next attempt may already have failed too.
        let cleared = await ReadBack.confirms(clock) { () async throws(ClusterError) in
            try await read(monitor).lastAction(of: id, on: node)?["call-id"] != failure
        }
        return cleared
            ? clock.outcome(.confirmed, "The failed migration of \(id) is cleared.")
            : clock.outcome(.unconfirmed, "The failed migration of \(id) is still on record after the cleanup.")
    }

    /// Replaces another node's history of the guest with a new probe, while the guest is still blocked.
    ///
    /// Pacemaker restarts the guest after the cleanup if that node still records an earlier `migrate_to`, or if the domain
    /// is active on both nodes. The latter happens because `virsh migrate` outlives a timeout of the resource agent.
    private func obstacle(for id: String, on node: MonitorReading.Node, in cib: CIBReading) async throws(ClusterError)
        -> String?
    {
        let before = cib.operations(of: id, on: node.name)
        guard node.online else {
            return before.contains { $0["operation"] == "migrate_to" } ? "\(node.name) must be online first" : nil
        }
        let isTarget = cib.nodeNames.flatMap { cib.operations(of: id, on: $0) }.contains {
            $0["migrate_target"] == node.name
        }
        guard isTarget || !before.isEmpty else { return nil }
        try await runner.succeed(
            PacemakerCommand(.crmResource, ["--refresh", "--resource", id, "--node", node.name, "--force"]))
        var records: [XMLTree] = []
        let isProbed = await ReadBack.confirms(clock, pauses: ReadBack.pauses + ReadBack.pauses.suffix(3)) {
            () async throws(ClusterError) in
            records = try CIBReading(try await runner.document(CIBReading.command)).operations(of: id, on: node.name)
            return !records.isEmpty && records != before
                && records.allSatisfy { $0["operation"] == "monitor" && $0["op-status"] != "-1" }
        }
        guard isProbed else { return "Pacemaker has not probed it on \(node.name) yet" }
        // OCF exit codes: 0 running, 5 not installed, 7 not running.
        if records.allSatisfy({ ["5", "7"].contains($0["rc-code"]) }) { return nil }
        guard records.allSatisfy({ $0["rc-code"] == "0" }) else {
            return "its probe on \(node.name) failed; see `crm_mon -1rf`"
        }
        return await hasArrived(id, node.name)
            ? nil
            : "it is active on \(node.name), so the migration may still be running; see `virsh list` on both nodes"
    }

    private func read(_ monitor: MonitorReading) async throws(ClusterError) -> GuestReading {
        GuestReading(cib: try CIBReading(try await runner.document(CIBReading.command)), resources: monitor.resources)
    }
}
