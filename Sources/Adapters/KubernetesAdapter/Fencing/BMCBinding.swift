/// What a node's key in the Secret says about whose BMC it names.
///
/// Without an identity, the fence agent compares the BMC with the Node's UUID. An identity replaces that comparison, so it
/// holds only for the server for which it was written down.
struct BMCBinding: Equatable, Sendable {
    private(set) var identity: String?
    private var uuid: String?

    /// - Parameter options: the fence agent's, one on each line. The last value of each counts.
    init(options: [UInt8]) {
        for line in options.split(whereSeparator: { $0 == UInt8(ascii: "\n") || $0 == UInt8(ascii: "\r") }) {
            // The other lines may hold a password, which must not become a String.
            let name: ArraySlice<UInt8> = line.prefix { $0 != UInt8(ascii: "=") }
            func isNamed(_ wanted: String) -> Bool {
                name.lazy.filter { $0 > 0x20 }.map { $0 == UInt8(ascii: "-") ? UInt8(ascii: "_") : $0 }
                    .elementsEqual(wanted.utf8)
            }
            func value() -> String? {
                let bytes: [UInt8] = line.dropFirst(name.count + 1).filter { $0 > 0x20 }
                return bytes.isEmpty ? nil : String(decoding: bytes, as: UTF8.self).lowercased()
            }
            if isNamed("bmc_identity") { identity = value() }
            if isNamed("system_uuid") { uuid = value() }
        }
    }

    /// Why the BMC must not be used for the node; nil if the fence agent's own check is enough.
    /// - Parameter twins: the other Nodes with its UUID. One may be the same server under a new name.
    func refusal(for node: KubeNode, twins: [(name: String, binding: BMCBinding?)]) -> String? {
        if let twin = twins.first(where: { !isDistinct(from: $0.binding) }) {
            return
                "the Node \(twin.name) has the same system UUID. If it is the same server, delete its old Node. "
                + "Otherwise give each its own bmc_identity, with the line \(Self.line(for: node))"
        }
        guard identity != nil, uuid ?? "" != node.machine.uuid.lowercased() else { return nil }
        return
            (uuid.map { "its bmc_identity was recorded for the server \($0), which has been replaced. Correct its key" }
            ?? "its bmc_identity does not say for which server it was recorded")
            + ". If that BMC is the present server's, write \(Self.line(for: node)) beside it"
    }

    static func line(for node: KubeNode) -> String { "system_uuid=\(node.machine.uuid)" }

    /// A firmware update may change the model's numbers, and a BMC without a GUID has nothing else.
    private func isDistinct(from other: BMCBinding?) -> Bool {
        let guids: [Substring] = [identity, other?.identity].compactMap { $0?.prefix { $0 != "/" } }
        return guids.count == 2 && (guids[0] != guids[1] || guids[0] == "none" && identity != other?.identity)
    }
}
