internal import AgentAPI
internal import AgentConfiguration
internal import Cluster
internal import HealthModel
internal import LinuxAccess
internal import TerminalText

/// `forewarn doctor`: collects the facts and runs every check. It changes nothing.
package struct PairDoctor {
    private let node: LocalNode = LocalNode()
    private let socket: String
    private let configurationPath: String

    package init(socket: String, configurationPath: String) {
        self.socket = socket
        self.configurationPath = configurationPath
    }

    /// - Parameter file: a saved CIB to check instead of this node's cluster.
    /// - Returns: the exit code.
    package func run(file: String?, asJSON: Bool, isStrict: Bool) async -> Int32 {
        BMCOperations.harden()
        do {
            let report: DoctorReport = if let file { DoctorReport(try await offline(file)) } else { try await local() }
            let output = ResultOutput()
            for line in asJSON ? [try report.json()] : report.lines(on: .standardOutput) { output.line(line) }
            return output.end(report.exitCode(isStrict: isStrict), program: "forewarn")
        } catch {
            StandardStream.error.line("forewarn: \(error)".withoutControls)
            return 3
        }
    }

    func offline(_ path: String) async throws -> [Diagnosis] {
        let bytes = try TextFile.read(path, limit: XMLTree.sizeLimit)
        let cib: CIBReading
        do {
            cib = try CIBReading(XMLTree(parsing: bytes))
        } catch {
            let cause = (error as? XMLTreeError)?.description ?? "it has no cib element with a configuration"
            throw OperationsError("\(path) is not a CIB in UTF-8: \(cause). Save one with: cibadmin --query >FILE")
        }
        let skipped =
            "A CIB does not show Corosync, a quorum device, sbd or the agents. Run doctor on a node for those."
        var found: [Diagnosis] = [Diagnosis(.skip, "agent", "", skipped)]
        var survival: SurvivalCheck = SurvivalCheck(cib)
        if survival.fencing.nodes.count == 2, survival.fencing.waitsForWatchdog, !survival.unfenceable.isEmpty {
            survival.totem.hasQuorumDevice = true
            let text: String =
                "This pair relies on the watchdog, which works only with a quorum device. A CIB does not show whether there is one."
            found.append(Diagnosis(.skip, "crash", "", text, run: ["forewarn doctor   # on a node"]))
        }
        return try await ClusterExamination(survival: survival, runner: node.runner, isLive: false).diagnoses() + found
    }

    private func local() async throws -> DoctorReport {
        let configuration: Configuration? = try? Configuration.load(path: configurationPath)
        guard configuration?.node.isStandalone != false else { return DoctorReport(try await live()) }
        let status: StatusDocument? = try? await APIClient(socket: socket).status()
        guard configuration != nil || status?.standalone == true else { return DoctorReport(try await live()) }
        return DoctorReport(
            StandaloneCheck.diagnoses(status, configuration, path: configurationPath, hasPeers: node.hasPeers),
            isStandalone: true)
    }

    private func live() async throws -> [Diagnosis] {
        try LocalNode.requireRoot(for: "doctor")
        guard let cib = try await node.readCIB() else {
            let remedy = node.corosync == nil ? "forewarn setup" : "systemctl start pacemaker"
            let text = "Pacemaker is not running on this node, so nothing can fail over."
            return [
                Diagnosis(
                    .fail, "cluster", "", text,
                    run: [remedy] + (node.hasPeers ? [] : ["forewarn setup --standalone   # for a single server"]))
            ]
        }
        var survival = SurvivalCheck(cib)
        survival.readHost()
        survival.usesQuorumDevice = await node.usesQuorumDevice()
        let local = try await node.cluster.localName()
        let statements: [String: PeerStatement] = try await node.cluster.statements()
        let status: StatusDocument? = cib.isLarge ? try? await APIClient(socket: socket).status() : nil
        var found: [Diagnosis] = try await ClusterExamination(
            survival: survival, runner: node.runner, isLive: true, tests: testFencing(survival.fencing, from: local),
            agentless: cib.isLarge ? FenceAccess.agentless(in: cib, statements: statements).subtracting([local]) : [],
            excluded: status.map { AgentReadiness($0).unfitTargets } ?? []
        ).diagnoses()
        let fallbacks: [Diagnosis] = await checkFallbacks(survival.fencing, from: local)
        found.removeAll { row in
            row.check == "second-level" && row.isGood
                && fallbacks.contains { $0.status == .fail && [$0.subject, ""].contains(row.subject) }
        }
        found += fallbacks + GuestResources.leftovers(in: cib)
        if cib.primitives.contains(where: { $0["type"] == "VirtualDomain" }) {
            found += await LocalGuests(cib).diagnoses()
        }
        found += await HostAudit(configurationPath: configurationPath).diagnoses(cib, of: local)
        // The daemon raises the alarms about cluster options too, and misses the agent of an absent node.
        let reported: [Diagnosis] = await agent().filter { row in
            !found.contains {
                !$0.isGood && ($0.check == row.check || cib.isLarge && $0.check == "node") && $0.subject == row.subject
            }
        }
        if let file = node.corosync {
            found += HostCheck.corosync(file) + QuorumCheck.ghosts(in: cib, corosync: file)
            found += PreferredRingCheck(cib: cib, corosync: file).diagnoses()
        }
        // What check-host published about this node has just been checked again.
        return (found + reported).filter { !HostFault.isPublished(check: $0.check, subject: $0.subject, by: local) }
            + HostCheck.agreement(statements, path: configurationPath)
    }

    private func checkFallbacks(_ fencing: FencingConfiguration, from local: String) async -> [Diagnosis] {
        let supplies: NodeSupplies = NodeSupplies(local: local, bmc: LocalBMC(configurationPath: configurationPath))
        let outlets: [Diagnosis] = await OutletCheck(fencing: fencing).liveDiagnoses(
            of: fencing.cib.onlineMembers, from: local, supplies: supplies.count)
        guard fencing.reliesOnSBD(local), !SBDDaemon().holdsWatchdog else { return outlets }
        let text: String =
            "sbd does not run with a watchdog on \(local), which could therefore count as fenced while it runs."
        return outlets + [
            Diagnosis(
                .fail, "sbd", local, text, affects: .crashRecovery,
                run: ["systemctl enable sbd   # then drain this node and restart its cluster services"])
        ]
    }

    /// All peers at once, since each silent BMC takes a timeout. In a larger cluster this node need not be one that fences.
    private func testFencing(_ fencing: FencingConfiguration, from local: String) async throws -> [FencingTest] {
        let cluster: ClusterAccess = node.cluster
        return try await withThrowingTaskGroup(of: FencingTest.self) { group in
            for peer in fencing.nodes where peer != local {
                let isHost: Bool = fencing.usableLevels(for: peer).contains { level in
                    level.allSatisfy { $0.isWatchdog || fencing.permits($0.id, on: local) }
                }
                if isHost || !fencing.cib.isLarge { group.addTask { try await cluster.testFencing(of: peer) } }
            }
            var tests: [FencingTest] = []
            for try await test in group { tests.append(test) }
            return tests
        }
    }

    func agent() async -> [Diagnosis] {
        var found: [Diagnosis] = []
        do {
            found += HostCheck.agent(try await APIClient(socket: socket).status())
        } catch {
            let text = "forewarnd does not answer, so this node's hardware is not monitored. \(error)"
            found.append(
                Diagnosis(.fail, "agent", "", text, affects: .evacuation, run: ["systemctl restart forewarnd"]))
        }
        do {
            found += HostCheck.notification(try Configuration.load(path: configurationPath), path: configurationPath)
        } catch {
            let text = "The configuration cannot be used: \(error)"
            found.append(Diagnosis(.warn, "agent", configurationPath, text, run: ["forewarnd check-config"]))
        }
        return found
    }
}
