internal import AgentAPI
internal import AgentConfiguration
internal import Cluster
internal import HealthModel
internal import HealthPolicy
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
            let diagnoses = if let file { try await offline(file) } else { try await live() }
            let report = DoctorReport(diagnoses)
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
        return try await examine(cib, SurvivalCheck(cib), tests: []) + [Diagnosis(.skip, "agent", "", skipped)]
    }

    private func live() async throws -> [Diagnosis] {
        try LocalNode.requireRoot(for: "doctor")
        guard let cib = try await node.readCIB() else {
            let remedy = node.corosync == nil ? "forewarn setup" : "systemctl start pacemaker"
            let text = "Pacemaker is not running on this node, so nothing can fail over."
            return [Diagnosis(.fail, "cluster", "", text, run: [remedy])]
        }
        var survival = SurvivalCheck(cib)
        survival.readHost()
        survival.usesQuorumDevice = await node.usesQuorumDevice()
        let local = try await node.cluster.localName()
        var tests: [FencingTest] = []
        for peer in survival.plan.nodes where peer != local {
            tests.append(try await node.cluster.testFencing(of: peer))
        }
        return try await examine(cib, survival, tests: tests) + (node.corosync.map(HostCheck.corosync) ?? [])
            + agent(tests: tests)
            + HostCheck.agreement(node.cluster.statements(), path: configurationPath)
    }

    func agent(tests: [FencingTest] = []) async -> [Diagnosis] {
        var found: [Diagnosis] = []
        do {
            var status = try await APIClient(socket: socket).status()
            // The daemon's test is older than the one just made.
            status.fencingTests?.removeAll { tests.map(\.target).contains($0.target) }
            found += HostCheck.agent(status)
        } catch {
            let text = "forewarnd does not answer, so this node's hardware is not monitored. \(error)"
            found.append(Diagnosis(.fail, "agent", "", text, run: ["systemctl restart forewarnd"]))
        }
        do {
            found += HostCheck.notification(try Configuration.load(path: configurationPath), path: configurationPath)
        } catch {
            let text = "The configuration cannot be used: \(error)"
            found.append(Diagnosis(.warn, "agent", configurationPath, text, run: ["forewarnd check-config"]))
        }
        return found
    }

    private func examine(_ cib: CIBReading, _ survival: SurvivalCheck, tests: [FencingTest]) async throws -> [Diagnosis]
    {
        var found = ConfigurationCheck(cib: cib).diagnoses()
        let view: ClusterView
        do {
            view = try await Rehearsal(.nothing, on: cib, runner: node.runner).view(from: "")
        } catch {
            guard error.code == .commandFailed else { throw error }
            let text = "Pacemaker's scheduler fails on this configuration: \(error)"
            let guards = (BundleReading.unguarded(in: cib) ?? []).map {
                "cibadmin --create --scope constraints --xml-text " + BundleReading.rule(for: $0).serialised.shellWord
            }
            return found + [Diagnosis(.fail, "cluster", "", text, run: guards + ["crm_verify --live-check -V"])]
        }
        var survival = survival
        survival.busiest = view.busiestNode
        found += SettingsCheck.alarms(view).map(Diagnosis.init)
        // The daemon's alarm above covers disabled fencing.
        found += survival.plan.nodes.flatMap(survival.rows).filter { $0.check != "fencing-disabled" }
        guard cib.tree.child("status")?.children.isEmpty == false else {
            let text = "The CIB has no status, so it does not show what runs where."
            return found + [Diagnosis(.skip, "crash", "", text, run: ["cibadmin --query >FILE"])]
        }
        return await found + StateCheck(view: view, tests: tests).diagnoses()
            + FailoverCheck(cib: cib, view: view, runner: node.runner).diagnoses()
    }
}

extension SurvivalCheck {
    init(_ cib: CIBReading) {
        self.init(plan: PairPlan(cib), devices: ConfiguredDevice.devices(in: cib.tree))
    }
}
