internal import Cluster
internal import HealthModel

/// What `check-host` does for the guests besides checking them.
struct GuestUpkeep: Sendable {
    let local: String
    let cluster: ClusterAccess

    /// The steps that wait for no other node.
    func react() async {
        do {
            for line in try await GuestLock.disks.holding(DiskFollower(local: local, cluster: cluster).follow) {
                say(line)
            }
        } catch {
            say("The guests' disks were not recorded. \(error)")
        }
        do {
            let cib: CIBReading = try await cluster.read()
            await RemainingGuests.shutDownIfRequested(on: local, cib, say: say)
            try await RunningGuests().publish(in: cluster, as: local, cib)
        } catch {
            say("The guests outside the cluster were not reported. \(error)")
        }
    }

    /// Reacts to libvirt before, during and after the slow checks, because the path unit is blind while its service runs.
    func accompany(_ checks: () async throws -> Void) async throws {
        let first: Int64? = RunningGuests().stamp
        await react()
        try await withThrowingTaskGroup(of: Void.self) { group in
            let (ticks, clock): (AsyncStream<Void>, AsyncStream<Void>.Continuation) = AsyncStream.makeStream(
                bufferingPolicy: .bufferingNewest(1))
            group.addTask {
                var seen: Int64? = first
                for await _ in ticks {
                    let stamp: Int64? = RunningGuests().stamp
                    if stamp != seen || RemainingGuests.isShutdownRequested { await react() }
                    seen = stamp
                }
            }
            group.addTask {
                while true {
                    if case .terminated = clock.yield() { return }
                    try await Task.sleep(for: .milliseconds(100))
                }
            }
            do { try await checks() } catch {
                clock.finish()
                throw error
            }
            clock.yield()
            clock.finish()
            try await group.waitForAll()
        }
    }

    /// A changed node attribute would abort the transition in the middle of a migration.
    func readBetweenMigrations() async throws -> CIBReading {
        var cib: CIBReading = try await cluster.read()
        var hasWaited: Bool = false
        for _ in 0..<30 where ManagedGuest.all(in: cib).contains(where: \.isMigrating) {
            try await Task.sleep(for: .seconds(1))
            (cib, hasWaited) = (try await cluster.read(), true)
        }
        guard hasWaited else { return cib }
        await react()
        return try await cluster.read()
    }

    /// Does what `protect vm` would for each protected guest that runs here and is banned from a node that is online.
    func spreadDefinitions(_ cib: CIBReading) async {
        for record in GuestRecord.all(in: cib) {
            let online: [String] = record.nodes.filter(cib.onlineMembers.contains)
            guard OutdatedNodes(resource: record.resource).names(in: cib).contains(where: online.contains),
                ManagedGuest.all(in: cib).first(where: { $0.id == record.resource })?.isActive(on: local) == true
            else { continue }
            do {
                try await GuestLock.copies.holding { try await spreadDefinition(of: record.resource, among: online) }
            } catch {
                say("The definition of \(record.name) was not copied. \(error)")
            }
        }
    }

    private func spreadDefinition(of id: String, among online: [String]) async throws {
        let cib: CIBReading = try await cluster.read()
        guard let record: GuestRecord = GuestRecord.all(in: cib).first(where: { $0.resource == id }) else { return }
        let resources: GuestResources = GuestResources(record: record, cib: cib)
        let survey: GuestSurvey = try await GuestSurvey(
            of: record.name, on: online, from: local, transport: record.transport, toleratesSilence: true)
        guard survey.host == local, resources.isHandedOver else { return }
        var plan: GuestPlan = GuestPlan()
        try await GuestUpdate(
            resources: resources, survey: survey, nodes: online.filter { survey.silent[$0] == nil }, local: local,
            cluster: cluster, replacesFirmware: false
        ).add(to: &plan)
        guard !plan.lines.isEmpty else { return }
        try await plan.apply()
        for line in plan.lines { say(line) }
        try await GuestHandover(resources: resources, survey: survey, cluster: cluster).requestChecks()
    }

    /// - Returns: by path, the outcome on each node that had reported another copy.
    func spreadFirmware(_ facts: GuestFacts, among guests: ClusterGuests, _ cib: CIBReading) async -> GuestAudit.Copies
    {
        var copies: GuestAudit.Copies = [:]
        for guest in facts.guests {
            for (index, own) in guest.firmware.enumerated() {
                FirmwareState.forgetHistory(ofMissing: own.file)
                guard guest.member.host == local, facts.running.contains(guest.name) else { continue }
                let peers: [NodeFiles] = cib.onlineMembers.filter { node in
                    let state: [String] = GuestChecks(of: node, in: cib).entries[guest.id]?.state ?? []
                    return node != local && state.count == guest.firmware.count && state[index] != own.digest
                }.map { NodeFiles(node: $0, remote: Hypervisor(remote: guests.uri(of: $0, for: guest.id) ?? "")) }
                let outcomes: [String: FirmwareSpread.Outcome] =
                    (try? await GuestLock.copies.holding {
                        await FirmwareSpread(name: guest.name, own: NodeFiles(node: local, remote: nil))
                            .send(own.file, to: peers)
                    }) ?? [:]
                copies[own.file.path] = outcomes
                for (node, outcome) in outcomes where outcome == .copied {
                    say("Copied the \(own.file.label) of \(guest.name) to \(node).")
                    try? await cluster.setTransient(
                        GuestChecks.request, to: "\(UInt32.random(in: 0 ... .max))", of: node)
                }
            }
        }
        return copies
    }

    private func say(_ line: String) { Console().say(line) }
}
