internal import AgentAPI
internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// `forewarn recover`: explains why a node is off, powers it on and follows its return.
package struct NodeRecovery {
    package struct Answers {
        let discardsData: Bool
        let isRepaired: Bool
        let movesBack: Bool

        package init(discardsData: Bool, isRepaired: Bool, movesBack: Bool) {
            (self.discardsData, self.isRepaired, self.movesBack) = (discardsData, isRepaired, movesBack)
        }
    }

    private let socket: String
    private let name: String
    private let timeout: Duration
    private let node: LocalNode
    private let watch: StatusWatch
    private var console: Console { watch.console }

    package init(of name: String, from node: LocalNode, socket: String, timeout: Duration) {
        (self.name, self.node, self.socket, self.timeout) = (name, node, socket, timeout)
        watch = StatusWatch(client: APIClient(socket: socket), console: Console())
    }

    /// - Returns: the exit code.
    package func run(isDryRun: Bool, _ answers: Answers) async -> Int32 {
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
            let crash: CrashReport? = try await crashReport(of: member)
            if let crash { console.say(crash.text) }
            if !member.online {
                for warning in OverwrittenCopies.warnings(about: name, in: try await node.cluster.read()) {
                    console.say(warning)
                }
            }
            guard !isDryRun else {
                console.say("Dry run: nothing was done.")
                return 0
            }
            guard crash?.state != .fault || answers.isRepaired || console.confirms("Has \(name) been repaired?") else {
                throw OperationsError("\(name) was not powered on. Once it is repaired, add --repaired.")
            }
            if !member.online { try await powerOn() }
            try await restartFenceDevices()
            let remaining: [String] = try await follow(member, discardsData: answers.discardsData)
            for step in remaining { console.say(step, label: "To do: ") }
            console.say(Protection(try await watch.client.status()).headline)
            guard remaining.isEmpty else { return 1 }
            try await ReturnMove(home: name, watch: watch, cluster: node.cluster).offer(isConfirmed: answers.movesBack)
            return 0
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
        if let cause: String = member.lastFencing?.cause { console.say("\(cause).") }
        if let record: FencingRecord = member.lastFencing,
            let cause: String = await FencingCause.find(of: name, completed: record.completed)
        {
            console.say(cause, label: "Pacemaker's log: ")
        }
        console.list("What this node knows of it:", PeerExplainText.lines(known).dropLast().map(\.self))
    }

    /// The log is read here if no survivor has been able to.
    private func crashReport(of member: NodeDocument) async throws -> CrashReport? {
        guard let fencing: FencingRecord = member.lastFencing, fencing.succeeded, !member.online else { return nil }
        var report: CrashReport?
        _ = try? await watch.wait(min(timeout, .seconds(20)), remedy: "") { _ in
            report = try await node.cluster.read().crashReport(of: name, fencedAt: fencing.completed)
            return report?.state == .pending ? "the event log of \(name) has not been read" : nil
        }
        if let report, ![.pending, .unknown].contains(report.state) { return report }
        return await CrashExamination.report(of: name, fencedAt: fencing.completed)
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
    private func follow(_ before: NodeDocument, discardsData: Bool) async throws -> [String] {
        if before.isDrained, !before.online, !before.wasFencedWhileDrained, before.crash?.state != .restarting {
            return ["Run forewarn rejoin on \(name): it is drained."]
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
        let now: CIBReading = try await node.cluster.read()
        let peer: PeerDocument? = try await watch.client.status().peer.first { $0.node == name }
        if peer?.health == .red || now.isMarked(name) {
            return [
                "\(name) is unhealthy\(peer?.reason.map { " (\($0))" } ?? ""). Repair it, then run forewarn clear there."
            ]
        }
        if before.standby, before.standbyOwner == nil { return ["End its standby: crm_standby -N \(name) -D"] }
        if before.isDrained, try await NodeUndrain.run(name, socket: socket, cluster: node.cluster) != 0 {
            return ["Run forewarn rejoin on \(name): it is drained."]
        }
        var steps: [String] = []
        var databases: RemoteRejoin = RemoteRejoin(console: console, discardsData: discardsData, cluster: node.cluster)
        try await watch.wait(timeout, remedy: "Run the command again to keep waiting. \(DatabaseRejoin.advice)") {
            status in
            let cib: CIBReading = try await node.cluster.read()
            if let isRejoining: String = try await databases.advance(cib) { return isRejoining }
            let rejoinable: [String] = CopyNeeds(cib).on(name).map(\.resource) + PostgresLayout.all(in: cib).map(\.id)
            let failed: [String] = cib.primitives.filter { !$0.agent.isFenceDevice }.map(\.id)
                .filter {
                    cib.transientAttributes(of: name)["fail-count-\($0)#start_0"] != nil && !rejoinable.contains($0)
                }
            steps = databases.steps.values.sorted() + failed.map { "\($0) did not start on \(name). See crm_mon -1rf." }
            return steps.isEmpty ? MaintenanceCheck.pendingReturn(of: name, in: status) : nil
        }
        guard steps.isEmpty else { return steps }
        console.say("\(name) is online, and no replica is behind.")
        // The node's first fencing test is still to come.
        _ = try? await watch.wait(min(timeout, .seconds(90)), remedy: "") { status in
            if let isRejoining: String = try await databases.advance(node.cluster.read()) { return isRejoining }
            steps = databases.steps.values.sorted()
            guard steps.isEmpty else { return nil }
            steps = Protection(status).reasons.filter { !$0.isPlanned }.map(\.message)
            return steps.isEmpty ? nil : Protection(status).summary
        }
        return steps
    }
}
