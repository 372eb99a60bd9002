internal import AgentAPI
internal import AgentConfiguration
internal import Cluster
internal import HealthModel
internal import LinuxAccess
internal import PowerControl
internal import TerminalText

/// `forewarn setup`: check, plan, simulate, confirm, apply. All of its state is in the CIB.
package struct PairSetup {
    private let request: SetupRequest
    private let node: LocalNode
    private let console: Console = Console()

    package init(_ request: SetupRequest, on node: LocalNode) {
        (self.request, self.node) = (request, node)
    }

    /// - Returns: the exit code.
    package func run() async -> Int32 {
        BMCOperations.harden()
        do {
            try LocalNode.requireRoot(for: "setup")
            let cib = try await node.readCIB()
            let departed: [String] = cib.flatMap(departedNodes)?.names ?? []
            let wanted = request.pair.nodes.keys.filter { !departed.contains($0) }.sorted()
            if let file = node.corosync,
                let obstacle = ClusterCreation.obstacle(in: file, wanted: wanted, isRunning: cib != nil)
            {
                throw obstacle
            }
            if cib != nil, !request.undoes { try await requireCompatibleAgents() }
            switch (cib, request.undoes) {
            case (let cib?, true): try await undo(cib)
            case (let cib?, false) where request.convertsPlacement: try await convertPlacement(cib)
            case (nil, false) where request.convertsPlacement:
                console.say("Nothing to convert: this node has no cluster.")
            case (let cib?, false): try await configure(cib, checked: PeerChecks(request, console: console))
            case (nil, true): console.say("Nothing to undo: this node has no cluster.")
            case (nil, false): try await create()
            }
            return console.output.end(0, program: "forewarn")
        } catch {
            StandardStream.error.line("forewarn: \(error)".withoutControls)
            return 1
        }
    }

    /// Another version's agents may not understand what setup configures.
    private func requireCompatibleAgents() async throws(OperationsError) {
        let statements: [String: PeerStatement] = (try? await node.cluster.statements()) ?? [:]
        guard let (name, version) = statements.compactMapValues(\.incompatibleVersion).min(by: <) else { return }
        throw OperationsError(
            "\(name) runs Forewarn \(version), which cannot work with \(AgentVersion.text). Install the same version on every node first."
                .withoutControls)
    }

    private func create() async throws {
        let creation = try await ClusterCreation(request, console: console)
        var checks: PeerChecks = PeerChecks(request, console: console)
        for peer in creation.peers { try checks.check(.create, of: peer) }
        console.list("Plan to create the cluster:", checks.steps + creation.commands.map { $0.joined(separator: " ") })
        guard isConfirmed() else { return }
        try checks.storePasswords()
        try await configure(creation.run(on: node, console: console), checked: checks, joining: creation.peers)
    }

    private func departedNodes(_ cib: CIBReading) -> DepartedNodes? {
        HostRule.areUsed(in: cib) ? DepartedNodes(cib, joining: node.corosyncNames) : nil
    }

    /// Everything but the results of the BMC checks.
    private func survey(_ cib: CIBReading, joining: [String]) async throws -> SetupPlan.Facts {
        let local: String = try await node.cluster.localName()
        let departed: [String] = departedNodes(cib)?.names ?? []
        for name in departed where request.pair.nodes[name] != nil {
            console.say("\(name) has left the cluster. Delete it from your pair.toml or command line.", label: "Note: ")
        }
        var names: Set<String> = Set(cib.memberNames + request.pair.nodes.keys + joining).subtracting(departed)
        if HostRule.areUsed(in: cib) { names.formUnion(node.corosyncNames) }
        let peers: [String] = names.subtracting([local]).sorted()
        try ClusterSize.requireSupported(peers.count + 1)
        guard !peers.isEmpty else {
            throw OperationsError(
                "Setup needs at least two nodes, but found only \(local). Add one, or run forewarn setup --standalone.")
        }
        if peers.count > 1, let stranger = peers.first(where: { !(cib.memberNames + node.corosyncNames).contains($0) })
        {
            throw OperationsError("The cluster has no node \(stranger). Check the names with crm_node --list.")
        }
        if let ghost = node.corosync.flatMap({ QuorumCheck.ghosts(in: cib, corosync: $0).first }) {
            throw OperationsError("\(ghost.text) Run: \(ghost.commands.listed)")
        }
        var facts: SetupPlan.Facts = SetupPlan.Facts(
            local: local, peers: peers, report: NodeReport(uuid: SystemUUID.read()?.description, peerDevice: nil),
            converts: request.converts || acceptsConversion(peers.compactMap { FenceTask(for: $0, in: cib) }),
            isUnproven: request.isUnproven, usesQuorumDevice: await node.usesQuorumDevice(),
            hasTwoNodeQuorum: node.corosync?.sections("quorum").last?["two_node"] == "1")
        facts.detectionTime = TotemTimes.read().untilNoticed(nodes: peers.count + 1)
        if peers.count > 1 {
            facts.agentless = try await FenceAccess.agentless(in: cib, statements: node.cluster.statements())
                .subtracting(joining + [local])
        }
        return facts
    }

    /// - Returns: false if the plan was only shown.
    private func addQuorumDevice(_ cib: CIBReading) async throws -> Bool {
        guard let host = request.pair.quorumDevice else { return true }
        let device: QuorumDeviceSetup = QuorumDeviceSetup(host: host, votes: node.usesQuorumDevice)
        guard
            try await device.isNeeded(cib: cib, corosync: node.corosync ?? CorosyncSection(""), sbd: SBDSettings.read())
        else { return true }
        console.list("Plan to add the quorum device:", [device.command.joined(separator: " ")])
        console.say("Once it votes, a second plan removes the fencing delays.")
        guard isConfirmed() else { return false }
        try await device.add(members: cib.memberNames, password: console.askPassword)
        console.say("\(host) votes.")
        return true
    }

    private func configure(_ first: CIBReading, checked: PeerChecks, joining: [String] = []) async throws {
        guard try await addQuorumDevice(first) else { return }
        var facts: SetupPlan.Facts = try await survey(first, joining: joining)
        try await FencingRepair(
            host: node, local: facts.local, isUnproven: request.isUnproven, console: console, isConfirmed: isConfirmed
        ).run(first)
        var checks: PeerChecks = checked
        try checks.checkAll(in: first, facts: facts)
        facts.verified = checks.verified
        if facts.isPair(first) {
            facts.report.peerDevice = checks.devices.values.first
        } else {
            facts.report.devices = checks.devices
        }
        let fallbacks: FallbackChecks = try await FallbackChecks(request, cib: node.cluster.read(), facts: facts)
        if !fallbacks.isDeferred { (facts.outlets, facts.sbd) = (fallbacks.outlets, fallbacks.rollout?.level) }
        // The prompts may have taken minutes.
        let cib = try await node.cluster.read()
        let plan = try await Self.provenPlan(for: cib, facts: facts, runner: node.runner)
        let staleFiles: [String] = departedNodes(cib)?.passwordFiles.filter(FileName.exists) ?? []
        let steps: [String] =
            [checks.steps, fallbacks.steps, plan.draft.steps].flatMap { $0 } + staleFiles.map { "\($0): delete" }
        console.list("Plan:", steps)
        console.list("Later, when setup runs on \(plan.awaited.listed):", plan.deferred)
        for note in plan.notes + fallbacks.notes { console.say(note, label: "Note: ") }
        if steps.isEmpty {
            if !NodeHealthScores.areUsed(in: cib) { console.say("Nothing to change.") }
        } else {
            console.say(
                plan.awaitedFencing.map {
                    "Not simulated: Pacemaker is waiting to fence \($0), and does so once it can."
                }
                    ?? "Simulated: no workload moves, stops or restarts, and failover still schedules.")
            guard isConfirmed() else { return }
            try checks.storePasswords()
            try await fallbacks.apply(cluster: node.cluster)
            try await commit {
                if !plan.draft.steps.isEmpty { try await node.cluster.change(from: cib, to: plan.draft.tree) }
            }
            for path in staleFiles { try FileName.remove(path) }
            try await clearFailedStarts(in: cib, facts: facts)
            if fallbacks.isDeferred, FallbackChecks.canFollow(try plan.draft.reading(), members: facts.members) {
                return try await configure(
                    node.cluster.read(), checked: PeerChecks(request, console: console), joining: joining)
            }
        }
        if NodeHealthScores.areUsed(in: cib) {
            console.say(
                "This cluster still has Forewarn's node health scores. Its agents only observe until they are removed.")
            try await convertPlacement(node.cluster.read())
        }
        try await StorageProbeOffer(path: Configuration.defaultPath)?.make(
            on: console, mayAsk: !request.applies)
        let measurement: MeasurementOffer? = try await MeasurementOffer(node.cluster.read(), local: facts.local)
        if try await measurement?.make(on: console, node: node, mayAsk: !request.applies) == true {
            return try await configure(node.cluster.read(), checked: PeerChecks(request, console: console))
        }
        console.say(
            plan.awaited.isEmpty
                ? "Next: " + (fallbacks.advice ?? "forewarn doctor. The agents can take a minute to notice changes.")
                : "Next: run forewarn setup\(facts.converts ? " --convert" : "") on \(plan.awaited.listed).")
    }

    /// Pacemaker may have tried a device on a new node before that had the password.
    private func clearFailedStarts(in cib: CIBReading, facts: SetupPlan.Facts) async throws {
        for (peer, device) in try FenceAccess(cib).devices
        where facts.verified.contains(peer)
            && cib.transientAttributes(of: facts.local)["fail-count-\(device.id)#start_0"] != nil
        {
            try await node.cluster.cleanUp(device.id, on: facts.local)
        }
    }

    static func provenPlan(
        for cib: CIBReading, facts: SetupPlan.Facts, runner: any CommandRunner
    ) async throws -> SetupPlan {
        let view = try await SchedulerRun(.nothing, on: cib, runner: runner).view(from: facts.local)
        // Pacemaker does nothing else until it can fence that node, so it will never be idle for a simulation.
        if let blocking = view.nodes.first(where: { $0.unclean && SurvivalCheck(cib).unfenceable.contains($0.name) }) {
            var plan: SetupPlan = try SetupPlan(cib, view: view, facts: facts)
            plan.awaitedFencing = blocking.name
            return plan
        }
        let needsAll: Bool = facts.peers.count == 1 || !view.quorate
        if let absent = view.nodes.first(where: { !$0.online && needsAll || $0.unclean || $0.pending }) {
            throw OperationsError(
                "\(absent.name) is not online, so failover cannot be simulated. Start Pacemaker there or restore the "
                    + "connection, then run setup again.")
        }
        do {
            return try await provenPlan(for: cib, view: view, facts: facts, runner: runner)
        } catch  where !DepartedNodes(cib).preferences.isEmpty {
            var cautious: SetupPlan.Facts = facts
            cautious.keepsPreferences = true
            return try await provenPlan(for: cib, view: view, facts: cautious, runner: runner)
        }
    }

    private static func provenPlan(
        for cib: CIBReading, view: ClusterView, facts: SetupPlan.Facts, runner: any CommandRunner
    ) async throws -> SetupPlan {
        let plan = try SetupPlan(cib, view: view, facts: facts)
        guard !plan.draft.steps.isEmpty else { return plan }
        let result = try plan.draft.reading()
        let proof = try ChangeProof(from: cib, to: result, runner: runner)
        let again = try SetupPlan(result, view: await proof.requireNoDisruption(), facts: facts).draft.steps
        guard again.isEmpty else {
            throw OperationsError(
                "Shared attribute sets (id-ref) prevent this change: \(again.listed). Give each fence device its own "
                    + "attributes, or follow docs/reference/manual-setup.md.")
        }
        let devices: [String] = ConfiguredDevice.devices(in: cib.tree).map(\.id)
        let busy: [String] = view.resources.filter { !devices.contains($0.id) }.flatMap(\.nodes)
        try await proof.requireFailover(of: view.nodes.map(\.name).filter { !cib.isLarge || busy.contains($0) })
        return plan
    }

    private func undo(_ cib: CIBReading) async throws {
        let cleanup: PlacementCleanup = try PlacementCleanup(undoing: cib)
        guard !cleanup.steps.isEmpty else { return console.say("Nothing to undo.") }
        do {
            try await cleanup.prove(runner: node.runner)
        } catch  where !PreferenceConstraints(cib).views.isEmpty {
            throw OperationsError("\(error) To accept the move instead, first run: \(PreferenceCheck.removal())")
        }
        console.list("Plan:", cleanup.steps)
        console.list("Kept, because they were changed after setup:", cleanup.notes)
        for name in cib.memberNames where cib.isMarked(name) {
            console.say(
                "\(name) has a fault that can corrupt data, and nothing keeps services off it.",
                label: "After the undo: ")
        }
        var check = SurvivalCheck(try cleanup.result())
        check.usesQuorumDevice = await node.usesQuorumDevice()
        if check.usesQuorumDevice == true {
            console.say("The quorum device stays. To remove it: pcs quorum device remove", label: "Note: ")
        }
        if check.fencing.runsSBD, !check.fencing.waitsForWatchdog,
            !check.fencing.nodes.contains(where: check.fencing.reliesOnSBD)
        {
            console.say(
                "sbd keeps running. To stop it, run systemctl disable sbd and restart the cluster, one node at a time.",
                label: "Note: ")
        }
        let risks = check.allRows
            .filter { $0.status == .fail || ($0.status == .warn && $0.code == .fencingDelays) }
        for text in Set(risks.map(\.text)).sorted() { console.say(text, label: "After the undo: ") }
        if check.fencing.isEnabled, check.fencing.devices.isEmpty, !check.fencing.waitsForWatchdog {
            console.say(
                "No fence device is left. Until you add one, Pacemaker starts, restarts and moves no service.",
                label: "After the undo: ")
        }
        console.say("Simulated: no workload moves, stops or restarts. The cluster and any password files stay.")
        console.say(
            "Stop forewarnd or set policy.mode = \"shadow\" on each node first, or it writes its level again.",
            label: "Note: ")
        guard isConfirmed() else { return }
        try await commit { try await cleanup.apply(to: node.cluster) }
    }

    private func convertPlacement(_ cib: CIBReading) async throws {
        let cleanup: PlacementCleanup = try await PlacementCleanup.provenConversion(of: cib, runner: node.runner)
        guard !cleanup.steps.isEmpty else {
            return console.say("Nothing to change: this cluster uses location preferences.")
        }
        console.list("Plan:", cleanup.steps)
        for note in cleanup.notes { console.say(note, label: "Note: ") }
        console.say("Simulated: no workload moves, stops or restarts, and failover still schedules.")
        guard isConfirmed() else { return }
        try await commit { try await cleanup.apply(to: node.cluster) }
    }

    private func acceptsConversion(_ tasks: [FenceTask]) -> Bool {
        let devices: [ConfiguredDevice] = tasks.filter(\.isConversion).compactMap(\.device)
        guard !devices.isEmpty, !request.applies else { return false }
        return console.confirms(
            "Convert \(devices.map(\.id).listed) from \(devices.map(\.type).removingDuplicates.listed) to fence_forewarn?"
        )
    }

    private func isConfirmed() -> Bool {
        if request.applies || console.confirms("Apply this plan?") { return true }
        console.say("The plan was not applied. Add --apply to apply it.")
        return false
    }

    private func commit(_ change: () async throws -> Void) async throws {
        do {
            try await change()
        } catch {
            throw OperationsError("\(error) A plan is applied whole or not at all: run the same command again.")
        }
        console.say("Applied.")
        // So that a doctor or setup that follows finds the fence devices started.
        if try await !node.cluster.waitUntilIdle(seconds: 60) {
            console.say("Pacemaker still has pending actions; see crm_mon -1rf.")
        }
    }
}
