internal import AgentConfiguration
internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// The outlets that setup is asked to add.
struct OutletRequest {
    static let secretOptions: [String] = ["password", "snmp_priv_passwd", "community"]

    private(set) var outlets: [Outlet] = []

    init() {}

    init(_ pair: PairFile) throws {
        var given: [String: String] = pair.outlets
        let agent: String = given.removeValue(forKey: "agent") ?? "fence_apc_snmp"
        guard FenceAgentKind.outletAgents.contains(agent) else {
            throw OperationsError(
                "\(Printable.clean(agent, limit: 64)) is not a known agent for outlets. Use one of: \(FenceAgentKind.outletAgents.sorted().joined(separator: ", "))."
            )
        }
        var options: [String: String] = try Self.checked(given)
        if SNMPSecrets.areUsed(by: agent) { options = try SNMPSecrets.hidden(in: options) }
        for (name, node) in pair.nodes.sorted(by: { $0.key < $1.key }) {
            outlets += try node.outlets.map {
                Outlet(node: name, agent: agent, options: try Self.place($0).merging(options) { $1 })
            }
        }
        guard pair.outlets.isEmpty || !outlets.isEmpty else {
            throw OperationsError(
                "There are outlet options, but no outlets. Add --outlet NODE=ADDRESS:PLUG for each power supply.")
        }
    }

    /// Each outlet must be distinct, also from those that other nodes have already, and read ON.
    func verify(in fencing: FencingConfiguration) async throws {
        guard let first = outlets.first else { return }
        let others: [Outlet] = fencing.nodes.filter { node in !outlets.contains { $0.node == node } }.flatMap {
            Outlet.all(of: $0, in: fencing)
        }
        try Self.requireDistinct(outlets + others)
        // An agent only warns of an unknown option.
        let metadata: XMLTree? = try? XMLTree(
            parsing: try await Outlet(node: "", agent: first.agent, options: [:]).run("metadata").output)
        if let known = metadata?.descendants("parameter").map({ $0["name"] }),
            let unknown = first.options.keys.sorted().first(where: { !known.contains($0) })
        {
            throw OperationsError("\(first.agent) has no option \(unknown). See man \(first.agent).")
        }
        for (outlet, state) in zip(outlets, await Outlet.states(of: outlets)) where try !state.get() {
            throw OperationsError(OutletCheck.readsOff(outlet))
        }
    }

    /// - Returns: notes on what could not be checked.
    func requireOneForEachSupply(isUnproven: Bool, supplies: (String) throws -> Int) throws(OperationsError) -> [String]
    {
        var notes: [String] = []
        for node in outlets.map(\.node).removingDuplicates {
            let given: Int = outlets.count { $0.node == node }
            switch Result(catching: { try supplies(node) }) {
            case .success(let count):
                guard count > given else { continue }
                throw OperationsError(
                    OutletCheck.tooFew(given, supplies: count, of: node)
                        + " Give --outlet \(node)=ADDRESS:PLUG for each supply.")
            case .failure(let error):
                let text: String = "The power supplies of \(node) cannot be counted. \(error)"
                guard given > 1 || isUnproven else {
                    throw OperationsError("\(text) If it has only one, add --unproven.")
                }
                notes.append("\(text) Check that it has no more than \(given).")
            }
        }
        return notes
    }

    private static func requireDistinct(_ outlets: [Outlet]) throws(OperationsError) {
        var seen: [String: Outlet] = [:]
        var numbered: [String: Bool] = [:]
        for outlet in outlets {
            if let other = seen.updateValue(outlet, forKey: outlet.identity(resolving: true)) {
                throw OperationsError(OutletCheck.shared(other, outlet))
            }
            let isNumber: Bool = Int(outlet.plug) != nil
            guard numbered.updateValue(isNumber, forKey: outlet.strip(resolving: true)) == !isNumber else { continue }
            throw OperationsError(
                "The outlets of \(outlet.options["ip"] ?? "") are given by name and by number, so two could be the same. Use numbers."
            )
        }
    }

    private static func place(_ text: String) throws(OperationsError) -> [String: String] {
        let colon: String.Index = text.lastIndex(of: ":") ?? text.endIndex
        let isBracketed: Bool = text.hasPrefix("[") && text[..<colon].hasSuffix("]")
        let host: String = String(isBracketed ? text[..<colon].dropFirst().dropLast() : text[..<colon])
        let plug: String = String(text[colon...].dropFirst())
        guard InternetAddress.isHost(host), isBracketed || !host.contains(":"), ClusterCreation.isName(plug) else {
            throw OperationsError(
                "'\(Printable.clean(text, limit: 80))' is not one outlet. Write ADDRESS:PLUG, as in 10.0.9.5:3, once for each supply. A port is the outlet option ipport."
            )
        }
        return ["ip": host, "plug": plug]
    }

    private static func checked(_ given: [String: String]) throws -> [String: String] {
        var options: [String: String] = [:]
        for (key, value) in given.sorted(by: <) {
            let name: String =
                ConfiguredDevice.renamedOptions[key] ?? Printable.clean(key, limit: 64).replacing("-", with: "_")
            guard !["ip", "plug", "action", "delay"].contains(name), !name.hasPrefix("pcmk_") else {
                throw OperationsError("Setup chooses \(name) itself. Leave out that outlet option.")
            }
            // The factory's communities are no secrets.
            guard !secretOptions.contains(name) || name == "community" && ["private", "public"].contains(value) else {
                throw OperationsError(
                    "Setup does not take the secret \(name) as an option. Use "
                        + (name == "community" ? "community_file=FILE." : "\(name)_script=PROGRAM, which prints it."))
            }
            guard !value.contains(where: \.isNewline) else {
                throw OperationsError("The value of \(name) has a line break. Write it on one line.")
            }
            guard value.hasPrefix("/") || !name.hasSuffix("_script") && !name.hasSuffix("_file") else {
                throw OperationsError("\(name) is relative. Give an absolute path.")
            }
            options[name] = value
        }
        return options
    }
}
