internal import AgentConfiguration
internal import LinuxAccess
internal import PowerControl

/// The command line of `forewarn setup`.
package struct SetupRequest {
    package enum Tool: String, CaseIterable, Sendable {
        case pcs, crmsh
    }

    package var applies: Bool = false
    package var undoes: Bool = false
    package var converts: Bool = false
    package var convertsPlacement: Bool = false
    package var isUnproven: Bool = false
    package var tool: Tool?
    package var tokenMilliseconds: UInt32?
    private(set) var pair: PairFile
    private(set) var outlets: OutletRequest = OutletRequest()

    /// Flags override the file.
    /// - Parameters:
    ///   - nodes: `NODE=ADDRESS[,ADDRESS]`.
    ///   - bmcs: `NODE=ADDRESS`.
    ///   - options: `NAME=VALUE` for all BMCs.
    package init(file: String?, clusterName: String?, nodes: [String], bmcs: [String], options: [String]) throws {
        pair = try file.map(PairFile.init(path:)) ?? PairFile()
        pair.clusterName = clusterName ?? pair.clusterName
        for (node, list) in try Self.pairs(nodes, "--node node-a=10.0.0.1") {
            pair.nodes[node, default: .init()].addresses = list.split(separator: ",").map(String.init)
        }
        let overrides = try Self.checked(Self.pairs(options, "--set cipher=3"))
        pair.bmc = try Self.checked(pair.bmc).merging(overrides) { $1 }
        for (name, node) in pair.nodes { pair.nodes[name]?.bmc = try Self.checked(node.bmc).merging(overrides) { $1 } }
        for (node, address) in try Self.pairs(bmcs, "--bmc node-a=10.0.9.1") {
            pair.nodes[node, default: .init()].bmc["ip"] = address
        }
        try ClusterSize.requireSupported(pair.nodes.count)
    }

    /// Completes the request. A node's outlets replace those that the file gives it.
    /// - Parameter places: `NODE=ADDRESS:PLUG`.
    package mutating func add(
        outlets places: [String], agent: String?, options: [String], sbd: String?, quorumDevice: String?
    ) throws {
        let given: [(key: String, value: String)] = try places.flatMap {
            try Self.pairs([$0], "--outlet node-a=10.0.9.5:3")
        }
        for (node, own) in Dictionary(grouping: given, by: \.key) {
            pair.nodes[node, default: .init()].outlets = own.map(\.value)
        }
        pair.outlets.merge(try Self.pairs(options, "--outlet-option ipport=161")) { $1 }
        if let agent { pair.outlets["agent"] = agent }
        outlets = try OutletRequest(pair)
        pair.sbd = sbd ?? pair.sbd
        pair.quorumDevice = quorumDevice ?? pair.quorumDevice
        if let disk = pair.sbd, disk != "watchdog",
            !disk.hasPrefix("/") || !ClusterCreation.isName(disk.filter { $0 != "/" })
        {
            throw OperationsError(
                "sbd takes the word watchdog, or the absolute path of one shared disk without special characters.")
        }
        if let host = pair.quorumDevice, !InternetAddress.isHost(host) || !ClusterCreation.isName(host) {
            throw OperationsError("The quorum device must be a host name or an address, without a port.")
        }
    }

    func bmcOptions(of node: String) -> [String: String] { pair.bmc.merging(pair.nodes[node]?.bmc ?? [:]) { $1 } }

    private static func pairs(_ words: [String], _ example: String) throws(OperationsError) -> [String: String] {
        var found: [String: String] = [:]
        for word in words {
            let parts = word.split(separator: "=", maxSplits: 1).map(String.init)
            guard parts.count == 2, !word.contains(where: \.isNewline),
                found.updateValue(parts[1], forKey: parts[0]) == nil
            else { throw OperationsError("Give each name once and with a value, as in \(example).") }
        }
        return found
    }

    /// By their present names.
    private static func checked(_ options: [String: String]) throws -> [String: String] {
        try options.reduce(into: [:]) { result, option in
            let name = Printable.clean(option.key, limit: 64)
            guard FenceDevice.knows(name) else {
                throw OperationsError("fence_forewarn has no option \(name). See fence_forewarn --help.")
            }
            guard !FenceDevice.isSecret(name) else {
                throw OperationsError("Setup does not take \(name) as an option. Use password_file, or the prompt.")
            }
            guard !option.value.contains(where: \.isNewline) else {
                throw OperationsError("The value of \(name) has a line break. Write it on one line.")
            }
            guard !name.hasSuffix("_file") || option.value.hasPrefix("/") else {
                throw OperationsError("\(name) is relative, and Pacemaker would not find it. Give an absolute path.")
            }
            result[FenceDevice.present(name)] = option.value
        }
    }
}
