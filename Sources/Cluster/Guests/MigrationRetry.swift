internal import HealthModel

/// Clears a failed `migrate_to`. Pacemaker then probes the guest, and migrates it if it still has to move.
struct MigrationRetry: Sendable {
    let runner: any CommandRunner
    let reader: ClusterReader
    let clock: ActuatorClock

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

    private func read(_ monitor: MonitorReading) async throws(ClusterError) -> GuestReading {
        GuestReading(cib: try CIBReading(try await runner.document(CIBReading.command)), resources: monitor.resources)
    }
}
