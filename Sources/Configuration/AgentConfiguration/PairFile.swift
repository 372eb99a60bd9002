import LinuxAccess

/// The description of a cluster for `forewarn setup`: the content of pair.toml, or the same from flags.
package struct PairFile: Equatable, Sendable {
    package struct Node: Equatable, Sendable {
        /// One for each Corosync ring.
        package var addresses: [String] = []
        /// Options of fence_forewarn for this node's BMC.
        package var bmc: [String: String] = [:]
        /// `ADDRESS:PLUG`, one for each power supply.
        package var outlets: [String] = []

        package init() {}
    }

    package struct Problem: Error, CustomStringConvertible {
        package let description: String
    }

    package var clusterName: String?
    package var nodes: [String: Node] = [:]
    /// Options of fence_forewarn for all BMCs.
    package var bmc: [String: String] = [:]
    /// `agent`, and its options for all outlets.
    package var outlets: [String: String] = [:]
    /// A shared disk, or "watchdog".
    package var sbd: String?
    package var quorumDevice: String?

    package init() {}

    package init(path: String) throws {
        try self.init(TextFile.read(path, limit: 64 << 10), path: path)
    }

    init(_ bytes: [UInt8], path: String) throws {
        guard !bytes.contains(0) else { throw Problem(description: "\(path) is not UTF-8 text. Save it as UTF-8.") }
        switch TOMLDocument.parse(String(decoding: bytes, as: UTF8.self)) {
        case .failure(let problem): throw ConfigurationError(file: path, problems: [problem])
        case .success(let document):
            do { try read(.table(document.table)) } catch { throw Problem(description: "\(path): \(error)") }
        }
    }

    private mutating func read(_ file: ConfigurationValue) throws {
        let top = try Self.table(
            file, "the file", keys: ["cluster_name", "bmc", "nodes", "outlets", "sbd", "quorum_device"])
        outlets = try Self.options(top["outlets"], "outlets")
        sbd = try top["sbd"].map { try Self.text($0, "sbd") }
        quorumDevice = try top["quorum_device"].map { try Self.text($0, "quorum_device") }
        clusterName = try top["cluster_name"].map { try Self.text($0, "cluster_name") }
        bmc = try Self.options(top["bmc"], "bmc")
        for (name, value) in try Self.table(top["nodes"], "nodes") {
            let entries = try Self.table(value, "nodes.\(name)", keys: ["addresses", "bmc", "outlets"])
            var node = Node()
            node.bmc = try Self.options(entries["bmc"], "nodes.\(name).bmc")
            node.addresses = try Self.texts(entries["addresses"], "nodes.\(name).addresses")
            node.outlets = try Self.texts(entries["outlets"], "nodes.\(name).outlets")
            nodes[name] = node
        }
        guard !nodes.isEmpty else { throw Problem(description: "No node is described. Add [nodes.NAME] for each.") }
    }

    private static func table(
        _ value: ConfigurationValue?, _ name: String, keys: [String]? = nil
    ) throws -> [String: ConfigurationValue] {
        guard let value else { return [:] }
        guard case .table(let table) = value else {
            throw Problem(description: "\(name) is \(value.typeName). Write it as a table: [\(name)].")
        }
        if let keys, let unknown = table.keys.sorted().first(where: { !keys.contains($0) }) {
            let advice =
                NearestName.of(unknown, among: keys).map { "Did you mean \($0)?" }
                ?? "The keys are \(keys.joined(separator: ", ")); a node name with dots needs quotes."
            throw Problem(description: "Unknown key \(Printable.clean(unknown)) in \(name). \(advice)")
        }
        return table
    }

    private static func options(_ value: ConfigurationValue?, _ name: String) throws -> [String: String] {
        try table(value, name).reduce(into: [:]) { $0[$1.key] = try text($1.value, "\(name).\($1.key)") }
    }

    private static func texts(_ value: ConfigurationValue?, _ name: String) throws -> [String] {
        guard let value else { return [] }
        let list: [ConfigurationValue] = if case .list(let list) = value { list } else { [value] }
        return try list.map { try text($0, name) }
    }

    private static func text(_ value: ConfigurationValue, _ name: String) throws -> String {
        switch value {
        case .text(let text): text
        case .integer(let number): String(number)
        case .real(let number): String(number)
        case .boolean(let isOn): isOn ? "1" : "0"
        default: throw Problem(description: "\(name) is \(value.typeName). Write it as a string in quotes.")
        }
    }
}
