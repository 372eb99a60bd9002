internal import HealthModel

/// All Nodes: listed once, then kept current by a watch.
final class NodeCache {
    private static let path: String = "/api/v1/nodes"

    private let api: KubeAPI
    private var byName: [String: KubeNode] = [:]
    /// nil if they have to be listed.
    private var version: String?

    init(_ api: KubeAPI) { self.api = api }

    subscript(name: String) -> KubeNode? { byName[name] }

    func nodes() throws -> [KubeNode] {
        if version == nil {
            let list: (items: [KubeNode], version: String) = try api.list(Self.path, KubeNode.init)
            (byName, version) = (Dictionary(list.items.map { ($0.name, $0) }) { $1 }, list.version)
        }
        return Array(byName.values)
    }

    /// The next decision must see this replica's own writes, and those of an earlier leader.
    func invalidate() { version = nil }

    /// Returns as soon as more than a heartbeat has happened.
    func waitForChange(seconds: Int) throws {
        guard let version else { return }
        try api.watch(Self.path, after: version, seconds: seconds) { !self.apply($0) }
    }

    /// False for a heartbeat.
    private func apply(_ event: JSONValue) -> Bool {
        let node: KubeNode = KubeNode(event["object"] ?? .null)
        version = node.version
        switch event["type"]?.string {
        case "BOOKMARK": return false
        case "ADDED", "MODIFIED": return byName.updateValue(node, forKey: node.name).map(node.differs) != false
        case "DELETED": byName[node.name] = nil
        // Usually the version is too old to resume from.
        default: invalidate()
        }
        return true
    }
}
