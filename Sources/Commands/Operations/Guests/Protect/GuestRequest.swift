internal import AgentAPI
internal import Cluster
internal import HealthModel
internal import LinuxAccess
internal import TerminalText

/// The command line of `forewarn protect vm`.
package struct GuestRequest {
    package var name: String
    package var devices: [String] = []
    /// "NODE=ADDRESS".
    package var addresses: [String] = []
    package var nodes: [String] = []
    package var transport: String?
    /// An empty device.
    package var addedDisk: String?
    /// "DISK=SIZE".
    package var resize: String?

    package init(name: String) { self.name = name }

    /// An XML id cannot start with a digit.
    var resource: String { name.first?.isLetter == true ? name : "vm-\(name)" }
    var command: String { "forewarn protect vm \(name)" }

    /// - Returns: the exit code.
    package func run(on node: LocalNode, undoes: Bool, applies: Bool) async -> Int32 {
        let console: Console = Console()
        do {
            try validate()
            try LocalNode.requireRoot(for: "protect")
            try ProgramRunner().require("virsh", from: "libvirt-clients")
            guard try await node.readCIB() != nil else {
                throw OperationsError(
                    "Pacemaker is not running on this node. Run systemctl start pacemaker; a drained node stays drained. Without a cluster, run forewarn setup."
                )
            }
            let local: String = try await node.cluster.localName()
            var isAccepted: Bool = applies
            // Other guests need the lock meanwhile.
            while let wait = try await GuestLock.copies.holding({
                try await offerPlan(local: local, on: node, undoes: undoes, applies: isAccepted, console)?.wait
            }) {
                try await wait()
                isAccepted = true
            }
            return console.output.end(0, program: "forewarn")
        } catch {
            StandardStream.error.line("forewarn: \(error)".withoutControls)
            return 1
        }
    }

    /// - Returns: nil if it was declined.
    private func offerPlan(local: String, on node: LocalNode, undoes: Bool, applies: Bool, _ console: Console)
        async throws -> GuestPlan?
    {
        let cib: CIBReading = try await Self.read(node.cluster, onceJoined: local)
        var plan: GuestPlan =
            if let swap: GuestPlan = agentPlanAlone(undoes: undoes, cib, node.cluster) {
                swap
            } else if undoes {
                try await GuestRelease(request: self, cib: cib, local: local, cluster: node.cluster).plan()
            } else if addedDisk != nil || resize != nil {
                try await planDiskChange(cib, local: local, on: node)
            } else {
                try await GuestProtection(
                    request: self, cib: cib, local: local, cluster: node.cluster, corosync: node.corosync
                ).plan()
            }
        // During a rolling upgrade, everything else is still possible.
        if !undoes, addedDisk == nil, resize == nil, GuestRecord.all(in: cib).contains(where: { $0.name == name }),
            !AgentSwap(id: resource, undoes: false, cluster: node.cluster).hasBegun(in: cib),
            let swap: GuestPlan = GuestAgent.plan(for: resource, undoes: false, in: cib, node.cluster)
        {
            if let node: String = HostFault.nodesWithoutAgent(for: resource, in: cib).first {
                plan.notes.append("\(name) keeps the stock resource agent. \(AgentSwap.lacksAgent(node))")
            } else {
                plan.add(swap)
            }
        }
        guard try await plan.offer(on: console, applies: applies) else { return nil }
        if plan.changesGuest { try await spreadDefinition(from: local, node.cluster, console) }
        return plan
    }

    /// For a guest that was configured by hand, of which this command changes only the agent, and after an interruption.
    private func agentPlanAlone(undoes: Bool, _ cib: CIBReading, _ cluster: ClusterAccess) -> GuestPlan? {
        let guests: [ManagedGuest] = ManagedGuest.all(in: cib)
        guard let id: String = (guests.first { $0.id == name } ?? guests.first { $0.domainNames.contains(name) })?.id,
            addedDisk == nil, resize == nil,
            !GuestRecord.all(in: cib).contains(where: { $0.resource == id })
                || AgentSwap(id: id, undoes: undoes, cluster: cluster).hasBegun(in: cib)
        else { return nil }
        return GuestAgent.plan(for: id, undoes: undoes, in: cib, cluster)
    }

    private func planDiskChange(_ cib: CIBReading, local: String, on node: LocalNode) async throws -> GuestPlan {
        guard let record: GuestRecord = GuestRecord.all(in: cib).first(where: { $0.name == name }),
            record.awaited.isEmpty,
            GuestResources(record: record, cib: cib).isHandedOver
        else { throw OperationsError("\(name) is not protected. Run \(command) first.") }
        if let absent: String = record.nodes.first(where: { !cib.onlineMembers.contains($0) }) {
            throw OperationsError("\(absent) is not online. Bring it back first.")
        }
        let survey: GuestSurvey = try await GuestSurvey(
            of: name, on: record.nodes, from: local, transport: record.transport)
        guard survey.host != nil else {
            throw OperationsError("\(name) is not running. Start it first: pcs resource enable \(record.resource)")
        }
        guard let addedDisk else {
            return try await DiskGrowth(record: record, survey: survey, local: local, cluster: node.cluster).plan(
                for: resize ?? "")
        }
        return try await DiskAddition(
            request: self, record: record, survey: survey, cib: cib, local: local, cluster: node.cluster,
            corosync: node.corosync
        ).plan(for: addedDisk)
    }

    /// `check-host` records the guest's new disk at the same time, which can outdate a plan.
    private func spreadDefinition(from local: String, _ cluster: ClusterAccess, _ console: Console) async throws {
        for remaining in (0..<4).reversed() {
            do {
                try await GuestProtection(
                    request: GuestRequest(name: name), cib: cluster.read(), local: local, cluster: cluster
                )
                .plan().offer(on: console, applies: true)
                return
            } catch let error as ClusterError where error.code == .busy && remaining > 0 {
                continue
            }
        }
    }

    /// Right after its start, Pacemaker still has the configuration from before, and knows no other node.
    private static func read(_ cluster: ClusterAccess, onceJoined local: String) async throws -> CIBReading {
        for attempt in 0..<60 {
            let cib: CIBReading = try await cluster.read()
            let state: XMLTree? = cib.tree.child("status")?.children.first { $0["uname"] == local }
            if cib.onlineMembers.contains(local), state?["join"] == "member" { return cib }
            if attempt == 0 { Console().say("Waiting for \(local) to join the cluster ...") }
            try await Task.sleep(for: .seconds(2))
        }
        throw OperationsError("\(local) has not joined the cluster. See crm_mon -1, and run the command again.")
    }

    func validate() throws(OperationsError) {
        guard PlainWord.holds(name, limit: 64), !name.contains(where: "@+".contains), name.contains(where: \.isLetter),
            !name.hasPrefix("-"), !name.hasPrefix("."), name != "all"
        else {
            throw OperationsError(
                "\(String(name.prefix(80)).debugDescription) cannot name a cluster resource. Give the domain's name: at most 64 letters, digits and . _ - (virsh domrename changes it)."
            )
        }
        guard [nil, "ssh", "tls", "tcp"].contains(transport) else {
            throw OperationsError("--transport takes ssh, tls or tcp.")
        }
        guard [!devices.isEmpty, addedDisk != nil, resize != nil].count(where: \.self) < 2 else {
            throw OperationsError("Give only one of --drbd, --add-disk and --resize.")
        }
        if let resize { _ = try DiskGrowth.parse(resize) }
        guard addresses.isEmpty || !devices.isEmpty || addedDisk != nil else {
            throw OperationsError("--drbd-address needs --drbd.")
        }
    }
}
