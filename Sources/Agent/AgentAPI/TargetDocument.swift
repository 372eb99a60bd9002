/// Whether another node would get this node's workload now.
package struct TargetDocument: Codable, Equatable, Sendable {
    package var node: String
    package var eligible: Bool
    package var reason: String

    package init(node: String, eligible: Bool, reason: String) {
        (self.node, self.eligible, self.reason) = (node, eligible, reason)
    }
}
