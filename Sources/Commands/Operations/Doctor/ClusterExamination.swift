internal import AgentAPI
internal import Cluster
internal import HealthModel
internal import HealthPolicy

/// Doctor's checks of one CIB, live or saved.
struct ClusterExamination {
    let survival: SurvivalCheck
    let runner: any CommandRunner
    /// It is this node's cluster, so this node's scheduler is the one that would decide.
    let isLive: Bool
    /// Tests that this node's fencer has just made.
    var tests: [FencingTest] = []
    /// In a larger cluster, the members that run no agent. A saved CIB does not show them.
    var agentless: Set<String> = []
    /// In a larger cluster, the members that the agents would move nothing to.
    var excluded: Set<String> = []
    var stopTimeouts: StopTimeouts = StopTimeouts()
    /// This node's configuration is known, and has no `nic.replication`.
    var lacksReplicationLink: Bool = false

    private var cib: CIBReading { survival.cib }

    func diagnoses() async throws -> [Check] {
        let rest: SchedulerRun
        var view: ClusterView
        do {
            rest = try await SchedulerRun(.nothing, on: cib, runner: runner)
            // `SurvivalCheck` checks the fencing's times, with their remedies.
            view = try rest.view(from: "", hasQuorumDevice: survival.fencing.hasQuorumDevice, checksFencingTimes: false)
        } catch {
            guard [.commandFailed, .simulationRefused, .unreadableAnswer].contains(error.code) else { throw error }
            return [schedulerFailure(error)]
        }
        view.transition = .idle
        if cib.isLarge, survival.usesQuorumDevice == true { view.quorumDeviceVotes = true }
        var found: [Check] = try await diagnoses(of: view, rest: rest)
        guard cib.isLarge else { return found }
        found = Condensation.withoutConsequences(found, in: view, needsQuorum: cib.respectsQuorum)
        return Condensation.joiningNodes(found)
    }

    private func diagnoses(of view: ClusterView, rest: SchedulerRun) async throws -> [Check] {
        var found: [Check] = ConfigurationCheck(cib: cib).diagnoses() + PreferenceCheck(cib: cib).diagnoses()
        found += (ResourceWarnings(cib).all + stopTimeouts.warnings(in: cib))
        found +=
            try QuorumCheck.policy(in: cib) + MembershipCheck(cib: cib, view: view, agentless: agentless).diagnoses()
        var survival: SurvivalCheck = survival
        survival.busiest = view.busiestNode
        found += SettingsCheck.alarms(view).map { survival.diagnosis(of: $0) }
        let cluster: ClusterReadiness = ClusterReadiness(ClusterDocument(view, unchangedAt: nil, at: view.observedAt))
        found += survival.deviceRows + cluster.configuration + survival.outage.diagnoses()
        guard cib.tree.child("status")?.children("node_state").isEmpty == false else {
            let text: String = "The CIB has no status, so it does not show what runs where."
            return found + [Check(.skip, .crash, "", text, run: ["cibadmin --query >FILE"])]
        }
        let loss: ServiceLoss = ServiceLoss(cib: cib, view: view, rest: rest.after)
        found += (cluster.quorum + cluster.nodes.compactMap { cluster.membership(of: $0) })
        let unfenceable: [String] = survival.unfenceable
        if view.stonithEnabled { found += fencing(cluster, view).filter { !unfenceable.contains($0.subject) } }
        if !view.maintenanceMode { found += services(cluster, loss, view, rest: rest) }
        return await found + ReplicationCheck(view: view, lacksReplicationLink: lacksReplicationLink).diagnoses()
            + FailoverCheck(
                cib: cib, view: view, loss: loss, runner: runner, onError: schedulerFailure, agentless: agentless,
                excluded: excluded, unfenceable: view.stonithEnabled ? unfenceable : []
            ).diagnoses()
            + ConnectivityCheck(cib: cib, view: view, runner: runner).diagnoses()
    }

    private func fencing(_ cluster: ClusterReadiness, _ view: ClusterView) -> [Check] {
        cluster.fencing(paths: view.fencePaths) { node in
            FencingVerdict(of: node, paths: view.fencePaths, test: tests.first { $0.target == node })
        }.map { check in
            let failures: [FencingTest.Way] = tests.first { $0.target == check.subject }?.failures ?? []
            guard check.verdict == .passed else {
                let unproved: [FencePath] = view.fencePaths.filter { $0.target == check.subject && !$0.proved }
                let devices: [String] = unproved.map(\.device) + failures.map(\.device)
                return devices.isEmpty
                    ? check : check.grouped(by: devices.sorted().joined(separator: " "))
            }
            guard !failures.isEmpty else { return check }
            return Check(
                .warn, check.code, check.subject,
                "\(check.subject) can be fenced, but not by every device: "
                    + failures.map { "\($0.device): \($0.failure ?? "")" }.joined(separator: " "))
        }
    }

    /// The simulated crashes say more than the daemon's guess at them, and the simulation shows what is about to start.
    private func services(_ cluster: ClusterReadiness, _ loss: ServiceLoss, _ view: ClusterView, rest: SchedulerRun)
        -> [Check]
    {
        (cluster.outages + cluster.impairedServices).compactMap { check in
            guard !check.isPlanned else { return check }
            if view.resources.contains(where: { $0.id == check.subject && $0.failed && $0.blocked }) {
                let reasons: String = loss.exitReasons(of: check.subject).prefix(3).map { " \($0)." }.joined()
                return Check(
                    .fail, check.code, check.subject,
                    "\(check.subject) is blocked after a failure, and Pacemaker does nothing about it until a cleanup.\(reasons)",
                    run: [
                        ShellCommand(
                            "crm_resource --cleanup --resource \(check.subject.shellWord)",
                            note: "after repairing the cause")
                    ])
            }
            let isClone: Bool = !cib.primitives.contains { $0.id == check.subject }
            let recovers: Bool =
                rest.acted.contains { cib.resources.isPart(String($0.prefix { $0 != ":" }), of: check.subject) }
                && rest.after.contains {
                    $0.node != nil && cib.resources.isPart($0.resource, of: check.subject)
                        && (!isClone || !$0.isCloneInstance || $0.isWorkload)
                }
            let causes: [PlacementBlockers.Blocker] = recovers ? [] : loss.blockers(of: check.subject)
            let known: String = causes.map(\.text).joined()
            let reasons: [String] = loss.exitReasons(of: check.subject).filter { reason in
                !known.contains(reason.drop { $0 != "\"" })
            }
            let details: [String] = causes.map(\.text) + reasons.prefix(3)
            let text: String = details.isEmpty ? check.cause : "\(check.summary): \(details.joined(separator: "; "))."
            guard !recovers else {
                return Check(
                    .warn, check.code, check.subject, "\(text) Pacemaker is about to recover it.", run: ["crm_mon -1rf"]
                )
            }
            guard !details.isEmpty else { return check }
            return Check(
                .fail, check.code, check.subject, text,
                run: causes.isEmpty ? check.remedy.commands : causes.flatMap(\.commands).removingDuplicates)
        }
    }

    /// A saved CIB may come from another version of Pacemaker, whose own scheduler handles it.
    @Sendable private func schedulerFailure(_ error: ClusterError) -> Check {
        let guards: [ShellCommand] = (BundleReading.unguarded(in: cib) ?? []).map {
            "cibadmin --create --scope constraints --xml-text \(BundleReading.rule(for: $0).serialised.shellWord)"
        }
        guard isLive || !guards.isEmpty else {
            return Check(
                .skip, .crash, "",
                "This machine's crm_simulate cannot handle the CIB (feature set \(cib.tree["crm_feature_set"] ?? "unknown"), schema "
                    + "\(cib.tree["validate-with"] ?? "unknown")), so failover was not checked. Run doctor on a node of that cluster. \(error)"
            )
        }
        return Check(
            .fail, .cluster, "", "Pacemaker's scheduler fails on this configuration: \(error)",
            run: guards + ["crm_verify --live-check -V"])
    }
}
