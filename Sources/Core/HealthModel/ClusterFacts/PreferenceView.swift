/// One location constraint that Forewarn wrote.
package struct PreferenceView: Codable, Hashable, Sendable {
    package static let idPrefix: String = "forewarn-move-"

    package var id: String
    /// The node that it keeps resources away from. That node's agent removes it.
    package var from: String
    package var to: String
    /// Top-level resources; empty for those that are created later.
    package var resources: [String]

    package init(id: String, from: String, to: String, resources: [String]) {
        (self.id, self.from, self.to, self.resources) = (id, from, to, resources)
    }
}

/// What the policy knows about the targets of a move, and Pacemaker does not.
package struct MoveLimits: Codable, Hashable, Sendable {
    /// Less healthy nodes, the best first. They get only what no healthier node can take.
    package var avoided: [String]
    /// By resource: the nodes that cannot take it.
    package var barred: [String: [String]]
    /// Nodes that get nothing; nil for none.
    package var excluded: [String]?

    package init(avoided: [String] = [], barred: [String: [String]] = [:], excluded: [String] = []) {
        (self.avoided, self.barred, self.excluded) = (avoided, barred, excluded.isEmpty ? nil : excluded)
    }
}
