internal import AgentAPI
internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// `forewarn recover`: explains why a node is off, powers it on and follows its return.
package struct NodeRecovery {
    /// For a standby to start and connect, and for the primary's monitor to notice it.
    private static let connectionTime: Duration = .seconds(45)

    private let name: String
    private let timeout: Duration
    private let node: LocalNode
    private let watch: StatusWatch
    private var console: Console { watch.console }

    package init(of name: String, from node: LocalNode, socket: String, timeout: Duration) {
        (self.name, self.node, self.timeout) = (name, node, timeout)
        watch = StatusWatch(client: APIClient(socket: socket), console: Console())
    }

    /// - Returns: the exit code.
    package func run(isDryRun: Bool) async -> Int32 {
        await watch.run("recover") {
            let first: StatusDocument = try await watch.statusOfCluster()
            // The daemon learns of a crash and of a fencing some seconds after Pacemaker.
            let settled: StatusDocument? = try? await watch.wait(min(timeout, .seconds(30)), remedy: "") { status in
                guard let member: NodeDocument = status.cluster.nodes.first(where: { $0.name == name }) else {
                    return nil
                }
                let isLost: Bool = try await node.readCIB()?.onlineMembers.contains(name) == false
                return member.unclean && status.cluster.quorate || member.online && isLost
                    ? "\(name) is being fenced" : nil
            }
            let status: StatusDocument = settled ?? first
            let member: NodeDocument = try member(in: status)
            try await explain(member)
            guard !member.unclean || !status.cluster.quorate else {
                throw OperationsError(
                    "\(name) has not been fenced yet, and Pacemaker would power it off again. If fencing keeps failing: \(ManualFencing.steps(for: name))."
                )
            }
            if !member.online { try await warnOfOverwrite() }
            guard !isDryRun else {
                console.say("Dry run: nothing was done.")
                return 0
            }
            if !member.online { try await powerOn() }
            try await restartFenceDevices()
            let remaining: [String] = try await follow(member)
            for step in remaining { console.say(step, label: "To do: ") }
            console.say(Protection(try await watch.client.status()).headline)
            return remaining.isEmpty ? 0 : 1
        }
    }

    private func member(in status: StatusDocument) throws(OperationsError) -> NodeDocument {
        guard name != status.node else { throw OperationsError("\(name) is this node. Run forewarn rejoin instead.") }
        guard status.cluster.reachable else {
            throw OperationsError("Pacemaker does not answer here. Run this on a node that is in the cluster.")
        }
        guard let member: NodeDocument = status.cluster.nodes.first(where: { $0.name == name }) else {
            throw OperationsError("The cluster has no node \(name). It has \(status.cluster.nodes.map(\.name).listed).")
        }
        return member
    }

    private func explain(_ member: NodeDocument) async throws {
        let known: PeerExplainDocument = try APIClient.decode(
            PeerExplainDocument.self, await watch.client.get(Command.explainPath(at: nil, node: name)))
        if let record: FencingRecord = member.lastFencing {
            console.say(
                "Its last fencing (\(record.action)) \(record.succeeded ? "succeeded" : "failed") at \(CivilDate.text(record.completed)) UTC.",
                label: "\(name) is \(member.online ? "online" : "offline"). ")
        } else {
            console.say("\(name) is \(member.online ? "online" : "offline"). Pacemaker remembers no fencing of it.")
        }
        if let record: FencingRecord = member.lastFencing,
            let cause: String = await FencingCause.find(of: name, completed: record.completed)
        {
            console.say(cause, label: "Pacemaker's log: ")
        }
        console.list("What this node knows of it:", PeerExplainText.lines(known).dropLast().map(\.self))
    }

    /// Redis replaces a former primary's data without asking, as soon as it starts.
    private func warnOfOverwrite() async throws {
        let cib: CIBReading = try await node.cluster.read()
        for record in SuccessionRecord.all(in: cib)
        where cib.primitives.contains(where: { $0["id"] == record.resource && $0["type"] == "redis" }) {
            guard let absence: Succession.Absence = record.succession.absences[name], absence.role != .replica,
                let primary: String = record.succession.lastPrimary
            else { continue }
            console.say(
                "\(name) was the primary of \(record.resource), and may hold writes that \(primary) lacks: "
                    + (absence.role == .overridden
                        ? "all since about \(CivilDate.text(absence.since)) UTC"
                        : "its last ones, which WAIT had not confirmed")
                    + ". Redis overwrites them when it starts. To copy its files first, run crm_standby -N \(name) -v on before it boots."
            )
        }
    }

    /// Pacemaker's fencer has the device's secrets, whichever agent it uses.
    private func powerOn() async throws {
        let ways: [FencingConfiguration.Way] = FencingConfiguration(try await node.cluster.read()).usableLevels(
            for: name
        ).flatMap { $0 }
        guard let bmc: String = ways.first(where: { $0.device?.kind == .bmc })?.id else {
            return console.say("\(name) has no BMC among its fence devices. Power it on by hand.")
        }
        func answers() async -> Bool { await node.cluster.answers(fenceDevice: bmc) }
        if !(await answers()) {
            // The next fencing level switches its outlets on, and the BMC then has to boot.
            let hasOtherLevel: Bool = ways.count > 1 ? (try? await node.cluster.powerOn(name)) != nil : false
            try await watch.wait(
                min(timeout, .seconds(hasOtherLevel ? 300 : 10)),
                remedy: "Check its power cords and network, or power it on by hand."
            ) { _ in
                await answers() ? nil : "the BMC of \(name) does not answer (\(bmc))"
            }
        }
        do { try await node.cluster.powerOn(name) } catch {
            throw OperationsError("\(bmc) did not power \(name) on. \(error) Run forewarn test-fence \(name).")
        }
        console.say("\(name) is powered on through \(bmc).")
    }

    /// They have failed if the node was unplugged for the repair, and Pacemaker does not retry a failed start.
    private func restartFenceDevices() async throws {
        let cib: CIBReading = try await node.cluster.read()
        let attributes: [String] = cib.memberNames.flatMap { cib.transientAttributes(of: $0).keys }
        for id in Set(FencingConfiguration(cib).usableLevels(for: name).joined().map(\.id))
        where attributes.contains(where: { $0.hasPrefix("fail-count-\(id)#") }) {
            // The node may be joining just now. A failure that remains is reported at the end.
            do { try await node.cluster.cleanUp(id) } catch { console.say("\(id) was not restarted. \(error)") }
        }
    }

    /// - Returns: what the operator has to do.
    private func follow(_ before: NodeDocument) async throws -> [String] {
        let rejoin: String = "Run forewarn rejoin on \(name)"
        if before.standby, let owner: String = before.standbyOwner,
            ![StandbyMark.agentOwner, StandbyMark.upsOwner].contains(owner)
        {
            return ["\(rejoin): it is drained."]
        }
        try await watch.wait(
            min(timeout, .seconds(1200)), remedy: "Check its console. If it is up, run forewarn rejoin there."
        ) { status in
            status.cluster.nodes.contains { $0.name == name && $0.online && !$0.unclean }
                ? nil : "\(name) has not joined the cluster"
        }
        try await watch.wait(min(timeout, .seconds(600)), remedy: "Run forewarn status on \(name).") { status in
            status.peer.contains { $0.node == name && $0.freshness == .fresh && $0.health != .unknown }
                ? nil : "\(name) has not reported its health"
        }
        // A start that was already under way may have failed since.
        try await restartFenceDevices()
        var steps: [String] = []
        var lastFollowing: MonotonicInstant = MonotonicClock.now()
        try await watch.wait(timeout, remedy: "Run the command again to keep waiting. \(DatabaseRejoin.advice)") {
            status in
            let cib: CIBReading = try await node.cluster.read()
            let layouts: [PostgresLayout] = PostgresLayout.all(in: cib)
            let databases: [String] = layouts.map(\.id)
            var failed: [String] = cib.primitives.filter { $0["class"] != "stonith" }.compactMap { $0["id"] }
                .filter { cib.transientAttributes(of: name)["fail-count-\($0)#start_0"] != nil }
            // PAF starts a former primary even if it cannot follow, and gives it a negative score.
            let disconnected: [String] = layouts.filter(\.isPAF).map(\.id).filter {
                cib.permanentAttributes(of: name)["master-\($0)"]?.hasPrefix("-") == true
                    && !["current", "lagging"].contains(cib.transientAttributes(of: name)["\($0)-lag-status"])
            }
            if disconnected.isEmpty { lastFollowing = MonotonicClock.now() }
            if lastFollowing.age(at: MonotonicClock.now()) > Self.connectionTime {
                failed = (failed + disconnected).removingDuplicates
            }
            steps = failed.map {
                databases.contains($0)
                    ? "\(rejoin): its database \($0) has to become the standby, or the primary if there is none."
                    : "\($0) did not start on \(name). See crm_mon -1rf."
            }
            for record in SuccessionRecord.all(in: cib) where record.succession.lag[name] == .diverged {
                steps.append("\(rejoin): its copy of \(record.resource) has commits that the primary lacks.")
            }
            if let peer: PeerDocument = status.peer.first(where: { $0.node == name }),
                peer.health == .red || cib.isMarked(name)
            {
                steps.append(
                    "\(name) is unhealthy\(peer.reason.map { " (\($0))" } ?? ""). Repair it, then run forewarn clear there."
                )
            }
            if before.standby, before.standbyOwner == nil { steps.append("End its standby: crm_standby -N \(name) -D") }
            return steps.isEmpty ? MaintenanceCheck.pendingReturn(of: name, in: status) : nil
        }
        guard steps.isEmpty else { return steps }
        console.say("\(name) is online, and no replica is behind.")
        // The node's first fencing test is still to come.
        _ = try? await watch.wait(min(timeout, .seconds(90)), remedy: "") { status in
            steps = Protection(status).reasons.filter { !$0.isPlanned }.map(\.message)
            return steps.isEmpty ? nil : Protection(status).summary
        }
        return steps
    }
}
