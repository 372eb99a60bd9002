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
