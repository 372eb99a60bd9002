/// How a resource's data is replicated. The raw values are identifiers in the actuator protocol and in recorded history.
package enum ReplicationKind: String, Sendable {
    case promotableClone = "promotable clone"
    case database = "replicated database"
    case device = "replicated device"
    case fileSystem = "file system on a replicated device"
}

extension ReplicatedResource {
    /// nil for a kind that this version does not know.
    package var kind: ReplicationKind? { ReplicationKind(rawValue: why) }

    package init(
        id: String, kind: ReplicationKind, agent: String? = nil, primitive: String? = nil, device: String? = nil,
        fullScore: Int? = nil
    ) {
        self.init(id: id, why: kind.rawValue, agent: agent, primitive: primitive, device: device, fullScore: fullScore)
    }
}

/// A node attribute by which, the operator says, a replica is in sync.
package struct SyncCondition: Equatable, Sendable {
    /// The meta attribute of a resource that holds one.
    package static let metaAttribute: String = "forewarn-in-sync"

    package let attribute: String
    /// nil for any of Pacemaker's words for true.
    package let value: String?

    package init(_ text: String) {
        let name: Substring = text.prefix { $0 != "=" }
        attribute = String(name)
        value = name.count < text.count ? String(text.dropFirst(name.count + 1)) : nil
    }

    package func accepts(_ actual: String) -> Bool {
        value.map { $0 == actual } ?? ["true", "on", "yes", "y", "1"].contains(actual.lowercased())
    }
}
