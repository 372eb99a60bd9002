internal import AgentAPI
internal import AgentConfiguration
internal import Cluster
internal import HealthModel
internal import LinuxAccess
internal import TerminalText

/// `forewarn check-host`: runs those of doctor's checks that need root on this node, and publishes the failures for status.
/// It first binds the fence device to this server, outdates a stale DRBD copy, and keeps the databases' generations and the guests' definitions and firmware state current.
package struct HostAudit {
    private let node: LocalNode
    private let configurationPath: String

    package init(on node: LocalNode, configurationPath: String) {
        (self.node, self.configurationPath) = (node, configurationPath)
    }

    /// - Returns: the exit code, which is 0 once the result is published.
    package func run() async -> Int32 {
        BMCOperations.harden()
        let console: Console = Console()
        do {
            try LocalNode.requireRoot(for: "check-host")
            try await check(console)
            return console.output.end(0, program: "forewarn")
        } catch {
            StandardStream.error.line("forewarn: \(error)".withoutControls)
            return 1
        }
    }

    /// - Parameter upkeep: nil changes nothing.
    func findings(_ cib: CIBReading, of local: String, upkeep: GuestUpkeep? = nil) async -> HostFindings {
        var found: HostFindings = await HostFindings(node: local, diagnoses: DRBDCheck().diagnoses(cib))
        found.diagnoses += await DatabaseAudit(cib: cib, local: local).diagnoses()
        found.diagnoses += SystemUUID.read().map { DeviceBinding(node: local, machine: $0).diagnoses(in: cib) } ?? []
        found.diagnoses += GuestAgent.diagnoses(in: cib)
        // Doctor and the actuator report a scheduler that fails.
        guard cib.primitives.contains(where: { $0.agent.isGuest }),
            let guests: ClusterGuests = try? await ClusterGuests(from: local, in: cib, runner: node.runner)
        else { return found }
        let configuration: Configuration? = try? Configuration.load(path: configurationPath)
        let patience: Duration = configuration?.cluster.callDeadline ?? .zero
        let deadline: Duration = max(patience * 3, .seconds(30))
        // The files come last, so that their results are not outdated by a slow login.
        found.diagnoses += await MigrationLoginCheck.diagnoses(guests.targets, from: local, deadline: deadline)
        // It needs a mount namespace, which the unit of check-host does not allow.
        if upkeep == nil {
            found.diagnoses += await MigrationLinkCheck(
                guests: guests, cib: cib, local: local, services: configuration?.senses.nic.service ?? [],
                deadline: deadline
            )
            .diagnoses()
        }
        let facts: GuestFacts = await GuestFacts(guests, in: cib, hypervisor: Hypervisor(deadline: deadline))
        let copies: GuestAudit.Copies = await upkeep?.spreadFirmware(facts, among: guests, cib) ?? [:]
        let audit: GuestAudit = GuestAudit(facts, in: cib, of: local, copies: copies, hasHook: LibvirtHook.isInstalled)
        found.diagnoses += audit.diagnoses
        found.guests = audit.checks
        return found
    }

    private func check(_ console: Console) async throws {
        guard try await node.readCIB() != nil else { return console.say("Pacemaker does not run here.") }
        let upkeep: GuestUpkeep = GuestUpkeep(local: try await node.cluster.localName(), cluster: node.cluster)
        try await upkeep.accompany { try await check(with: upkeep, console) }
    }

    private func check(with upkeep: GuestUpkeep, _ console: Console) async throws {
        let local: String = upkeep.local
        if let machine: SystemUUID = SystemUUID.read() {
            try await DeviceBinding(node: local, machine: machine).apply(in: node.cluster) { console.say($0) }
        }
        _ = try await StaleCopies(local: local, cluster: node.cluster).outdate(in: node.cluster.read()) {
            console.say($0)
        }
        try await DatabaseAudit(cib: node.cluster.read(), local: local).storeGenerations(node.cluster)
        try await upkeep.spreadDefinitions(upkeep.readBetweenMigrations())
        let found: HostFindings = try await findings(node.cluster.read(), of: local, upkeep: upkeep)
        try await found.publish(in: node.cluster)
        for failure in found.failures { console.say(failure.text) }
        if found.failures.isEmpty {
            console.say(
                "No fault was found in the databases, guest definitions, migration logins or DRBD settings of \(local)."
            )
        }
    }
}
