internal import AgentAPI
internal import AgentConfiguration
internal import Cluster
internal import HealthModel
internal import LinuxAccess
internal import TerminalText

/// `forewarn check-host`: runs those of doctor's checks that need root on this node, and publishes the failures for status.
/// For the guests of `forewarn protect vm` it first outdates a stale DRBD copy, and fetches missing firmware state.
package struct HostAudit {
    private let node: LocalNode = LocalNode()
    private let configurationPath: String

    package init(configurationPath: String) {
        self.configurationPath = configurationPath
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

    func findings(_ cib: CIBReading, of local: String) async -> HostFindings {
        var found: HostFindings = await HostFindings(node: local, diagnoses: DRBDCheck().diagnoses(cib))
        // Doctor and the actuator report a scheduler that fails.
        guard cib.primitives.contains(where: { $0["type"] == "VirtualDomain" }),
            let guests: ClusterGuests = try? await ClusterGuests(from: local, in: cib, runner: node.runner)
        else { return found }
        let patience: Duration = (try? Configuration.load(path: configurationPath))?.cluster.callDeadline ?? .zero
        let deadline: Duration = max(patience * 3, .seconds(30))
        // The files come last, so that their results are not outdated by a slow login.
        found.diagnoses += await MigrationLoginCheck.diagnoses(guests.targets, from: local, deadline: deadline)
        let audit: GuestAudit = await GuestAudit(
            GuestFacts(guests, in: cib, hypervisor: Hypervisor(deadline: deadline)), in: cib, of: local)
        found.diagnoses += audit.diagnoses
        found.guests = audit.checks
        return found
    }

    private func check(_ console: Console) async throws {
        guard var cib: CIBReading = try await node.readCIB() else { return console.say("Pacemaker does not run here.") }
        let local: String = try await node.cluster.localName()
        cib = try await StaleCopies(local: local, cluster: node.cluster).outdate(in: cib) { console.say($0) }
        var found: HostFindings = await findings(cib, of: local)
        try await found.publish(in: node.cluster)
        let lacking: [GuestRecord] = GuestRecord.all(in: cib).filter {
            found.guests.entries[$0.resource]?.state.contains(GuestChecks.missing) == true
        }
        for record in lacking {
            do {
                found.guests.entries[record.resource]?.state = try await fetchFirmware(
                    of: record, to: local, cib: cib, console: console)
            } catch {
                console.say("The firmware state of \(record.name) was not copied. \(error)")
            }
        }
        if !lacking.isEmpty { try await found.publish(in: node.cluster) }
        for failure in found.failures { console.say(failure.text) }
        if found.failures.isEmpty {
            console.say("No fault was found in the guest definitions, migration logins or DRBD settings of \(local).")
        }
    }

    /// It replaces no copy: after a start without its state, a guest has a new one, and the old copy is the right one.
    /// - Returns: the digests of this node's copies.
    private func fetchFirmware(of record: GuestRecord, to local: String, cib: CIBReading, console: Console) async throws
        -> [String]
    {
        let survey: GuestSurvey = try await GuestSurvey(
            of: record.name, on: record.nodes.filter(cib.onlineMembers.contains), from: local,
            transport: record.transport)
        let definition: DomainText = try DomainText(GuestFiles.text(GuestFiles(name: record.name).definition) ?? "")
        let copy: FirmwareCopy = await FirmwareCopy(of: definition, survey: survey, cib: cib)
        var plan: GuestPlan = GuestPlan()
        try await copy.add(from: survey.host ?? local, to: [local], replaces: false, plan: &plan)
        try await plan.apply()
        console.list("Done:", plan.lines)
        return copy.files.map(\.digest)
    }
}
