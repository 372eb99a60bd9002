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
            try await GuestLock.copies.holding {
                let cib: CIBReading = try await Self.read(node.cluster, onceJoined: local)
                let plan: GuestPlan =
                    undoes
                    ? try await GuestRelease(request: self, cib: cib, local: local, cluster: node.cluster).plan()
                    : try await GuestProtection(
                        request: self, cib: cib, local: local, cluster: node.cluster, corosync: node.corosync
                    ).plan()
                try await plan.offer(on: console, applies: applies)
            }
            return console.output.end(0, program: "forewarn")
        } catch {
            StandardStream.error.line("forewarn: \(error)".withoutControls)
            return 1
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
        guard addresses.isEmpty || !devices.isEmpty else { throw OperationsError("--drbd-address needs --drbd.") }
    }
}
