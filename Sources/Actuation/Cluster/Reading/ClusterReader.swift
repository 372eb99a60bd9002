package import FoundationEssentials
package import HealthModel
internal import LinuxAccess

/// Reads the cluster, and changes nothing.
package actor ClusterReader {
    private let runner: any CommandRunner
    private let now: @Sendable () -> MonotonicInstant
    private let wall: @Sendable () -> Date
    private let hasQuorumDevice: @Sendable () -> Bool
    private let watches: NodeWatches
    private var unprobed: UnprobedGuests = UnprobedGuests()
    private var localNode: (name: String, askedAt: MonotonicInstant)?
    /// For so long the name stands: the one of before may be that of the other node now.
    private static let nameTimeToLive = Duration.seconds(60)

    /// - Parameters:
    ///   - wall: the time of day, by which a constraint's lifetime ends.
    ///   - hasQuorumDevice: nil to ask Corosync's configuration at each observation.
    ///   - watches: nil to leave the guests' readiness empty, and to simulate no crash.
    package init(
        runner: any CommandRunner, now: @escaping @Sendable () -> MonotonicInstant,
        wall: @escaping @Sendable () -> Date = { Date() }, hasQuorumDevice: (@Sendable () -> Bool)? = nil,
        watches: NodeWatches? = nil
    ) {
        self.watches = watches ?? NodeWatches()
        self.hasQuorumDevice = hasQuorumDevice ?? { TotemTimes.read().mayHaveQuorumDevice }
        self.runner = runner
        self.now = now
        self.wall = wall
    }

    /// One observation: five commands, or four once the own name is known.
    ///
    /// The instant is taken before the first command starts, so the view is never younger than it says.
    package func observe() async throws(ClusterError) -> ClusterView {
        let observedAt = now()
        async let monitorAnswer = runner.run(MonitorReading.command)
        async let cibAnswer = runner.run(CIBReading.command)
        async let statementsAnswer = runner.run(StatementReading.command)
        let hasDevice: Bool = hasQuorumDevice()
        async let deviceVotes: Bool? = hasDevice ? QuorumDevice.votes(runner) : nil
        let answers = (await monitorAnswer, await cibAnswer, await statementsAnswer)
        // crm_mon first: its exit codes tell "no cluster" and "no permission" apart.
        if let error = ClusterError(answers.0, of: MonitorReading.command) { throw error }
        let monitor = try MonitorReading(try XMLTree.answer(answers.0.output, of: MonitorReading.command))
        if let error = ClusterError(answers.1, of: CIBReading.command) { throw error }
        let cib = try CIBReading(try XMLTree.answer(answers.1.output, of: CIBReading.command))
        try monitor.check(against: cib)
        // It changes when Pacemaker is started again with another corosync.conf, as at every installation: Debian starts a
        // cluster of one "node1". Whoever answers us is there.
        if let (name, askedAt) = localNode,
            askedAt.age(at: observedAt) >= Self.nameTimeToLive
                || !monitor.nodes.contains(where: { $0.name == name && ($0.online || $0.pending) })
        {
            localNode = nil
        }
        let statements = try StatementReading.parse(answers.2)
        let local = try await localName()
        var view = ClusterView(
            cib: cib, monitor: monitor, statements: statements, local: local, observedAt: observedAt, wallTime: wall(),
            hasQuorumDevice: hasDevice)
        view.transition = await transition(of: monitor.dc, since: observedAt)
        if view.transition != .idle {
            view.actions = ActionReading.actions(in: cib, now: Int64(wall().timeIntervalSince1970))
        }
        view.quorumDeviceVotes = await deviceVotes
        unprobed.restore(in: &view, from: cib)
        return await watches.complete(view, cib)
    }

    /// Which state of the CIB stands now: one command, a quarter of the processor time of an observation.
    package func revision() async throws(ClusterError) -> String {
        await watches.crashes?.catchUp()
        let head = try await runner.document(CIBReading.headCommand)
        guard head.name == "cib", let revision = CIBReading.revision(of: head) else {
            throw ClusterError(.unreadableAnswer, "cibadmin did not report the CIB's version.")
        }
        return await revision + watches.revisionSuffix
    }

    /// The name of this node as Pacemaker knows it.
    package func localName() async throws(ClusterError) -> String {
        if let localNode { return localNode.name }
        let askedAt = now()
        let result = try await runner.succeed(PacemakerCommand(.crmNode, ["--name"]))
        let name = String(decoding: result.output, as: UTF8.self).split(whereSeparator: \.isWhitespace).first
        guard let name, PlainWord.holds(String(name), limit: 255) else {
            throw ClusterError(.unreadableAnswer, "crm_node --name printed no valid node name.")
        }
        localNode = (String(name), askedAt)
        return String(name)
    }

    /// Whether the DC's controller rests; every failure to find out is `unknown`.
    private func transition(of dc: String?, since begun: MonotonicInstant) async -> TransitionState {
        guard let dc, PlainWord.holds(dc, limit: 255) else { return .unknown }
        // A DC that has just died answers nobody, and who survives it has more to do than to wait. Where the other commands took
        // long this one may too.
        let patience = min(max(.seconds(2), begun.age(at: now()) * 4), .seconds(10))
        let command = PacemakerCommand(.crmadmin, ["-S", dc, "--output-as=xml"], deadline: patience)
        do {
            let tree = try await runner.document(command)
            guard let state = tree.child("crmd")?["state"], tree.child("crmd")?["result"] == "ok" else {
                return .unknown
            }
            // S_NOT_DC: the DC changed between the two commands.
            guard state != "S_NOT_DC" else { return .unknown }
            return state == "S_IDLE" ? .idle : .active
        } catch {
            return .unknown
        }
    }
}

extension ClusterView {
    /// Without guests, the transition and the quorum device's vote.
    init(
        cib: CIBReading, monitor: MonitorReading, statements: [String: String], local: String,
        observedAt: MonotonicInstant, wallTime: Date, hasQuorumDevice: Bool, checksFencingTimes: Bool = true
    ) {
        let fencing: FencingConfiguration = FencingConfiguration(cib, hasQuorumDevice: hasQuorumDevice, at: wallTime)
        let constraints = ConstraintReading.constraints(in: cib, at: wallTime)
        let replicated: [ReplicatedResource] = ReplicaDependents.adding(
            to: ReplicationReading.resources(in: cib), in: cib)
        let declared: Set<String> = Set(replicated.compactMap { $0.syncCondition.map { SyncCondition($0).attribute } })
        self.init(
            observedAt: observedAt, localNode: local, dc: monitor.dc, quorate: monitor.quorate,
            maintenanceMode: monitor.maintenanceMode, transition: .unknown,
            stonithEnabled: monitor.stonithEnabled, stonithAction: FencingOption.action.value(in: cib.options),
            symmetric: monitor.symmetric,
            nodes: monitor.nodes.map {
                NodeView(
                    $0, in: cib, statement: statements[$0.name], bundleHosts: monitor.bundleHosts, declared: declared)
            },
            resources: cib.graph.markingDisabled(CloneReach(cib).marked(monitor.resources)),
            fencePaths: FencePathReading(cib: cib, fencing: fencing, monitor: monitor).paths(),
            replicated: replicated,
            paths: PathReading.paths(in: cib, for: local, under: constraints),
            constraints: constraints,
            revision: CIBReading.revision(of: cib.tree), hasQuorumDevice: hasQuorumDevice)
        name = cib.options["cluster-name"].map { Printable.clean($0, limit: 100) }
        let renamed = FencingOption.renamed(in: cib.options)
        renamedFencingOptions = renamed.isEmpty ? nil : renamed
        mayWithdrawFencing = fencing.mayWithdraw ? true : nil
        usesNodeHealth = NodeHealthScores.areUsed(in: cib) ? true : nil
        let written: [PreferenceView] = PreferenceConstraints(cib).views
        preferences = written.isEmpty ? nil : written
        let followers: Set<String> = cib.units.replicaFollowerPrimitives
        let services: [String: String] = ServiceHelpers.services(in: cib)
        for (index, resource) in resources.enumerated() {
            if followers.contains(resource.id) { resources[index].followsReplica = true }
            resources[index].helps = services[resource.id]
        }
        TakeoverReading.complete(&self, from: cib)
        unguardedBundles = BundleReading.unguarded(in: cib)
        let fencingFaults: FencingFaults = FencingFaults(cib: cib, fencing: fencing)
        let found: [Check] =
            (checksFencingTimes ? fencingFaults.times : []) + fencingFaults.devices
            + OrderingFaults(cib: cib).all
            + LocalNeeds(cib: cib).faults + ServiceFaults(cib: cib, view: self).all
            + HostFault.published(in: cib, online: nodes.filter(\.online).map(\.name))
        faults = found.isEmpty ? nil : found
    }
}

extension NodeView {
    /// - Parameter declared: the attributes that the operator has named for replicas.
    init(
        _ node: MonitorReading.Node, in cib: CIBReading, statement: String?, bundleHosts: [String: String],
        declared: Set<String>
    ) {
        let transient = cib.transientAttributes(of: node.name)
        let permanent = cib.permanentAttributes(of: node.name)
        let mark = permanent[StandbyMark.attributeName].flatMap(StandbyMark.init(attributeValue:))
        self.init(
            name: node.name, id: node.id, online: node.online, unclean: node.unclean, standby: node.standby,
            maintenance: node.maintenance, pending: node.pending, shutdown: node.shutdown, isDC: node.isDC,
            transientHealth: cib.level(of: node.name),
            permanentHealth: cib.permanentLevel(of: node.name),
            // In standby by another word than ours: the mark was left behind, and the standby is somebody else's.
            standbyMark: node.standby && permanent["standby"] != StandbyEntry.word ? nil : mark,
            statement: statement,
            // ocf:heartbeat:pgsql keeps its data status in the nodes section (crm_attribute -l forever), the rest in the other.
            attributes: permanent.merging(transient) { _, newer in newer }
                .filter { ReplicationReading.isAnswer($0.key) || declared.contains($0.key) })
        lastFencing = node.lastFencing
        rejoin = RejoinRecord(attributeValue: transient[RejoinRecord.attribute])
        crash = node.lastFencing.flatMap { cib.crashReport(of: node.name, fencedAt: $0.completed) }
        outsideGuests = RunningGuests.reported(in: transient)
        strays = StrayWatch.reported(in: transient)
        isBeingFenced = node.isBeingFenced ? true : nil
        attributes.merge(HANAReading.syncStatus(of: permanent.merging(transient) { $1 }, in: cib)) { $1 }
        // An agent inside a bundle writes to its guest node, unless container-attribute-target is "host".
        for guest in bundleHosts.filter({ $0.value == node.name }).keys.sorted() {
            let written = cib.permanentAttributes(of: guest).merging(cib.transientAttributes(of: guest)) { $1 }
            attributes.merge(written.filter { ReplicationReading.isAnswer($0.key) || declared.contains($0.key) }) { $1 }
        }
    }
}
