internal import AgentConfiguration
internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Creates a cluster with pcs or crmsh. It never forces them, so an existing cluster is never overwritten.
struct ClusterCreation {
    let peers: [String]
    private(set) var commands: [[String]] = []
    private let tool: SetupRequest.Tool
    private var addresses: [String: [String]]

    init(_ request: SetupRequest, console: Console) async throws {
        tool = request.tool ?? (SystemProgram.path(of: "pcs") != nil ? .pcs : .crmsh)
        guard SystemProgram.path(of: tool == .pcs ? "pcs" : "crm") != nil else {
            throw OperationsError(
                "This node has no cluster, and creating one needs \(request.tool?.rawValue ?? "pcs or crmsh"). Install it "
                    + "on all nodes.")
        }
        addresses = request.pair.nodes.mapValues(\.addresses)
        let names = Set(addresses.count >= 2 ? Array(addresses.keys) : console.ask("Host names of all nodes")).sorted()
        try ClusterSize.requireSupported(names.count)
        guard let local = names.first(where: HostName().names),
            let peer = names.first(where: { $0 != local })
        else {
            throw OperationsError(
                "This node has no cluster. To create one, give --node NAME=ADDRESS for this node (as uname -n prints it) "
                    + "and for each other one, or use --from pair.toml.")
        }
        peers = names.filter { $0 != local }
        for name in names where addresses[name, default: []].isEmpty {
            addresses[name] = console.ask("Cluster addresses of \(name), one for each ring")
        }
        guard let own = addresses[local], !own.isEmpty,
            Set(addresses.filter { names.contains($0.key) }.values.map(\.count)).count == 1
        else {
            throw OperationsError("All nodes need one address for each ring. Add --node NAME=ADDRESS[,ADDRESS].")
        }
        let clusterName = request.pair.clusterName ?? (names.count == 2 ? "pair" : "cluster")
        for word in names + [clusterName] + addresses.values.joined() where !Self.isName(word) {
            throw OperationsError("'\(word)' is not a valid name or address. Use letters, digits, dots and hyphens.")
        }
        var interfaces: [String] = []
        for address in own { interfaces += ["-i", try await interface(with: address)] }
        switch tool {
        case .pcs:
            let members = names.flatMap { name in [name] + addresses[name, default: []].map { "addr=\($0)" } }
            let totem = request.tokenMilliseconds.map { ["totem", "token=\($0)"] } ?? []
            commands = [
                ["pcs", "cluster", "setup", clusterName] + members + totem + ["--enable"],
                ["pcs", "cluster", "start", "--all", "--request-timeout=300"],
            ]
        case .crmsh:
            guard names.count == 2 else {
                throw OperationsError(
                    "With crmsh, setup creates only pairs. Use pcs, or create the cluster with crm cluster init and join first."
                )
            }
            guard request.tokenMilliseconds == nil else {
                throw OperationsError("--token needs pcs. For crmsh, set the token in /etc/crm/profiles.yml.")
            }
            // For two rings crmsh 4.4 writes nodes without names, and Corosync 3 then does not start.
            guard own.count == 1 else {
                throw OperationsError(
                    "With crmsh, setup creates only one ring. Give one address for each node, or use pcs.")
            }
            let verb = local < peer ? ["init", "-n", clusterName] : ["join", "-c", peer]
            commands = [["crm", "cluster"] + verb + ["-y"] + interfaces]
        }
    }

    /// Explains an existing corosync.conf that setup cannot work with.
    static func obstacle(in file: CorosyncSection, wanted: [String], isRunning: Bool) -> OperationsError? {
        let nodes = file.sections("nodelist", "node")
        let name = file.sections("totem").last?["cluster_name"] ?? "without a name"
        if name == "debian", nodes.map({ $0["ring0_addr"] }) == ["127.0.0.1"] {
            let removal =
                SystemProgram.path(of: "pcs") != nil
                ? "pcs cluster destroy"
                : "systemctl stop pacemaker corosync && rm \(CorosyncSection.standardPath) /var/lib/pacemaker/cib/*"
            return OperationsError(
                "This node has the one-node example cluster of Debian's corosync package. If you do not use it, remove it "
                    + "on all nodes and run setup again: \(removal)")
        }
        let members = nodes.compactMap { $0["name"] }
        if members.count > 1, let stranger = wanted.first(where: { !members.contains($0) }) {
            return OperationsError(
                "This node is already in the cluster \(name) of \(members.listed), which has no node \(stranger). Correct "
                    + "the names, or remove this node from that cluster first.")
        }
        guard !isRunning else { return nil }
        return OperationsError(
            "The cluster \(name) is configured, but Pacemaker is not running on this node. Run "
                + "`systemctl start pacemaker` on all nodes, then run setup again.")
    }

    /// - Returns: the CIB, once the nodes that were started have joined.
    func run(on node: LocalNode, console: Console) async throws -> CIBReading {
        if tool == .pcs { try await authenticate(console: console) }
        for command in commands {
            console.say("Running \(command.prefix(3).joined(separator: " ")) ...")
            try await succeed(command)
        }
        console.say("Waiting for the cluster to form ...")
        for _ in 0..<100 {
            if let cib = try await node.readCIB(), !cib.nodeNames.isEmpty,
                cib.tree.descendants("node_state").count(where: { $0["join"] == "member" }) == cib.nodeNames.count
            {
                return cib
            }
            try await Task.sleep(for: .seconds(3))
        }
        throw OperationsError(
            "The cluster was created, but its nodes have not joined. Check the firewall (UDP 5405) and "
                + "`corosync-cfgtool -s`, then run setup again.")
    }

    private func authenticate(console: Console) async throws {
        let names = addresses.keys.sorted()
        guard await !SystemProgram.run(["pcs", "status", "pcsd"] + names).succeeded else { return }
        let command =
            ["pcs", "host", "auth"] + names.flatMap { [$0, "addr=\(addresses[$0]?.first ?? $0)"] } + [
                "-u", "hacluster",
            ]
        guard let password = console.askPassword("Password of the user hacluster on all nodes") else {
            throw OperationsError("pcs is not logged in to all nodes. Run: \(command.joined(separator: " "))")
        }
        try await succeed(command, input: password.withUnsafeBytes { Array($0) } + [UInt8(ascii: "\n")])
    }

    private func succeed(_ command: [String], input: [UInt8]? = nil) async throws(OperationsError) {
        let result = await SystemProgram.run(command, input: input, deadline: .seconds(900))
        guard !result.succeeded else { return }
        let needs =
            tool == .pcs
            ? "All nodes need pcsd running and the same password for hacluster, and none may be in another cluster."
            : "On Debian 12 use pcs. crmsh needs csync2 and SSH keys for root, and setup must run on \(addresses.keys.min() ?? "") first."
        throw OperationsError(
            "\(command.prefix(3).joined(separator: " ")) failed (\(result.complaint)). \(needs) "
                + "Correct this and run setup again.")
    }

    private func interface(with address: String) async throws(OperationsError) -> String {
        let result = await SystemProgram.run([
            "ip", "-o", "address", "show", "to", InternetAddress.find(address) ?? address,
        ])
        let words = String(decoding: result.output, as: UTF8.self).split(separator: " ")
        guard words.count > 1 else {
            throw OperationsError("This node does not have the address \(address). Compare with `ip address`.")
        }
        return String(words[1])
    }

    static func isName(_ word: String) -> Bool {
        !word.isEmpty && word.first != "-"
            && word.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_.:".contains($0)) }
    }
}
