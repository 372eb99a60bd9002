internal import HealthModel

/// What Forewarn has written into the cluster to keep workload away from a node.
enum PlacementText {
    /// One for each node that has preferences, and one for each mark.
    static func notes(_ cluster: ClusterDocument) -> [String] {
        let marked: [String] = cluster.nodes.filter { isEvacuation($0.permanentHealth) }.map(\.name)
        let preferences: [String] = Dictionary(grouping: cluster.preferences ?? [], by: \.from).sorted {
            $0.key < $1.key
        }.map { node, own in
            let names: [String] = Set(own.flatMap(\.resources)).sorted()
            let subject: String = names.count > 3 ? "\(names.count) resources" : words(names)
            let level: String = cluster.nodes.first { $0.name == node }?.transientHealth ?? ""
            let hasRecovered: Bool = Int(level) != nil && !isEvacuation(level) && !marked.contains(node)
            let owner: String? = cluster.nodes.first { $0.name == node && $0.standby }?.standbyOwner
            if cluster.nodes.count > 2, owner != nil, owner != StandbyMark.agentOwner, !isEvacuation(level),
                !marked.contains(node)
            {
                return
                    "The constraints \(PreferenceView.idPrefix)\(node)-* keep \(subject) in place while \(node) is drained."
            }
            return "The constraints \(PreferenceView.idPrefix)\(node)-* keep \(subject) off \(node)"
                + (hasRecovered ? ", to prevent a move back. See forewarn doctor." : " until it has recovered.")
        }
        guard cluster.placement == "preferences" else { return preferences }
        return preferences
            + marked.map { "The attribute forewarn-mark makes \($0) a last resort until forewarn clear." }
    }

    static func details(_ cluster: ClusterDocument) -> [String] {
        (cluster.placement.map { ["placement \($0)"] } ?? [])
            + (cluster.preferences ?? []).map { "location  \($0.id): \(words($0.resources)) on \($0.to)" }
    }

    private static func words(_ resources: [String]) -> String {
        resources.isEmpty ? "new resources" : resources.joined(separator: ", ")
    }

    private static func isEvacuation(_ level: String) -> Bool { Int(level).map(HealthLevel.init)?.isEvacuation == true }
}
