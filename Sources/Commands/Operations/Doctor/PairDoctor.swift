internal import AgentAPI
internal import AgentConfiguration
internal import Cluster
internal import HealthModel
internal import LinuxAccess
internal import TerminalText

/// `forewarn doctor`: collects the facts and runs every check. It changes nothing.
package struct PairDoctor {
    private let node: LocalNode
    private let socket: String
    private let configurationPath: String

    private let readFile: (_ path: String, _ limit: Int) throws -> [UInt8]

    package init(
        on node: LocalNode, socket: String, configurationPath: String,
        readFile: @escaping (_ path: String, _ limit: Int) throws -> [UInt8] = { try TextFile.read($0, limit: $1) }
    ) {
        self.node = node
        self.readFile = readFile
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

    func offline(_ path: String) async throws -> [Check] {
        let cib: CIBReading = try SavedCIB.parse(readFile(path, XMLTree.sizeLimit), name: path)
        return try await DoctorFacts(survival: SurvivalCheck(cib), stopTimeouts: StopTimeouts(cib, runner: node.runner))
            .diagnoses(scheduler: node.runner)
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

    private func live() async throws -> [Check] {
        try LocalNode.requireRoot(for: "doctor")
        guard let cib = try await node.readCIB() else {
            let start: ShellCommand =
                ClusterServices().hasLeft
                ? ShellCommand("forewarn rejoin", note: "when the work is done") : "systemctl start pacemaker"
            let remedy: ShellCommand = node.corosync == nil ? "forewarn setup" : start
            let text = "Pacemaker is not running on this node, so nothing can fail over."
            return [
                Check(
                    .fail, .cluster, "", text,
                    run: [remedy]
                        + (node.hasPeers
                            ? [] : [ShellCommand("forewarn setup --standalone", note: "for a single server")]))
            ]
        }
        return try await facts(of: cib).diagnoses(scheduler: node.runner)
    }

    private func facts(of cib: CIBReading) async throws -> DoctorFacts {
        let local: String = try await node.cluster.localName()
        let audit: HostFindings = await HostAudit(on: node, configurationPath: configurationPath).findings(
            cib, of: local)
        var survival: SurvivalCheck = SurvivalCheck(try audit.replacingPublished(in: cib))
        survival.readHost()
        survival.usesQuorumDevice = await node.usesQuorumDevice()
        let tests: [FencingTest] = try await testFencing(survival.fencing, from: local)
        survival.fallbackTests = await checkFallbacks(survival.fencing, from: local)
        return try await DoctorFacts(
            survival: survival,
            node: DoctorFacts.Node(
                name: local, agent: agent(), corosync: node.corosync, statements: node.cluster.statements(),
                fencingTests: tests, audit: audit.diagnoses), stopTimeouts: StopTimeouts(cib, runner: node.runner))
    }

    private func checkFallbacks(_ fencing: FencingConfiguration, from local: String) async -> [Check] {
        let supplies: NodeSupplies = NodeSupplies(local: local, bmc: LocalBMC(configurationPath: configurationPath))
        let outlets: [Check] = await OutletCheck(fencing: fencing).liveDiagnoses(
            of: fencing.cib.onlineMembers, from: local, supplies: supplies.count)
        guard fencing.reliesOnSBD(local), !SBDDaemon().holdsWatchdog else { return outlets }
        let text: String =
            "sbd does not run with a watchdog on \(local), which could therefore count as fenced while it runs."
        return outlets + [
            Check(
                .fail, .sbd, local, text, affects: .crashRecovery,
                run: [
                    ShellCommand("systemctl enable sbd", note: "then drain this node and restart its cluster services")
                ])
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

    func agent() async -> DoctorFacts.Agent {
        let status: Result<StatusDocument, any Error>
        do { status = .success(try await APIClient(socket: socket).status()) } catch { status = .failure(error) }
        return DoctorFacts.Agent(
            status: status, configuration: Result { try Configuration.load(path: configurationPath) },
            path: configurationPath)
    }
}
