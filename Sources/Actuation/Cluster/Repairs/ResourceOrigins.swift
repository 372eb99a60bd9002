package import HealthModel

/// Where this node's resources ran before an evacuation, a drain or a crash brought them here. It is a private attribute,
/// so a change of it starts no transition.
package struct ResourceOrigins {
    private static let attribute: String = "forewarn-came-from"
    private static let byteLimit: Int = 2000

    /// The node of each top-level resource, or of its promoted role, when it last had exactly one.
    private var places: [String: String] = [:]
    private var origins: [String: String] = [:]

    /// "pg-clone=node-a vm1=node-a", with as many as fit.
    var attributeValue: String {
        var room: Int = Self.byteLimit
        return origins.map { "\($0)=\($1)" }.sorted().prefix { pair in
            room -= pair.utf8.count + 1
            return room >= 0
        }.joined(separator: " ")
    }

    mutating func observe(_ view: ClusterView, _ cib: CIBReading) {
        let now: [String: String] = Self.places(in: view, cib)
        for (unit, node) in now where places[unit] != node {
            let source: NodeView? = places[unit].flatMap(view.node(named:))
            let wasForced: Bool =
                source.map {
                    !$0.online || $0.unclean || $0.standby || view.hasDrainBan(on: $0.name)
                        || $0.transientHealth.level?.isEvacuation == true
                        // An evacuation writes them before its level.
                        || view.preferences?.map(\.from).contains($0.name) == true
                } ?? false
            origins[unit] = node == view.localNode && wasForced ? source?.name : nil
        }
        let configured: Set<String> = Set(cib.units.all)
        places = places.merging(now) { $1 }.filter { configured.contains($0.key) }
        origins = origins.filter { configured.contains($0.key) }
    }

    func publish(in cluster: ClusterAccess) async throws(ClusterError) {
        let value: String = attributeValue.isEmpty ? "none" : attributeValue
        try await cluster.runner.succeed(PacemakerCommand(.attrdUpdater, ["-n", Self.attribute, "-U", value, "-p"]))
    }

    /// The top-level resources that came from `home` and are still away, each with its present node.
    package static func away(from home: String, _ view: ClusterView, _ cib: CIBReading, _ cluster: ClusterAccess)
        async throws -> [String: String]
    {
        let query: PacemakerCommand = PacemakerCommand(.attrdUpdater, ["-Q", "-A", "-n", attribute, "--output-as=xml"])
        let published: [String: String] = try StatementReading.parse(await cluster.runner.run(query), named: attribute)
        return places(in: view, cib).filter { unit, node in
            published[node]?.split(separator: " ").contains("\(unit)=\(home)") == true
        }
    }

    package static func places(in view: ClusterView, _ cib: CIBReading) -> [String: String] {
        let units: ResourceUnits = cib.units
        var nodes: [String: Set<String>] = [:]
        for resource in view.resources where resource.isWorkload && ["Started", "Promoted"].contains(resource.role) {
            if let unit: String = units.unit(of: resource.id) { nodes[unit, default: []].formUnion(resource.nodes) }
        }
        return nodes.compactMapValues { $0.count == 1 ? $0.first : nil }
    }
}
