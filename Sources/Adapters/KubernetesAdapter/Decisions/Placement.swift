/// Where pods run, and an estimate of where the scheduler would accept another one. It follows the default scheduler's
/// filters and its preemption for resources, without limits on attached volumes.
struct Placement {
    private let nodes: [KubeNode]
    /// By `namespace/claim`.
    private let volumes: [String: KubeVolume]
    private var pods: [String: [KubePod]] = [:]
    /// By node and priority.
    private var used: [String: [Int: Resources]] = [:]
    /// The pods with an anti-affinity, by node.
    private var repelling: [String: [KubePod]] = [:]

    init(nodes: [KubeNode], pods: [KubePod], volumes: [String: KubeVolume]) {
        (self.nodes, self.volumes) = (nodes, volumes)
        for pod in pods { if let node = pod.node { add(pod, to: node) } }
    }

    /// Whether one node would take the replacement of any of these pods. Rules that depend on the pods of further nodes count
    /// as met.
    static func takes(anyOf pods: [KubePod], on node: KubeNode, beside others: [KubePod], volumes: [String: KubeVolume])
        -> Bool
    {
        let placement: Placement = Placement(nodes: [node], pods: others, volumes: volumes)
        return pods.contains {
            $0.tie(among: volumes) == nil && placement.obstacle(for: $0, on: node) == nil
                && placement.repulsion($0)(node)
        }
    }

    mutating func add(_ pod: KubePod, to node: String) {
        pods[node, default: []].append(pod)
        // Room that would cost running work does not count.
        let priority: Int = pod.runsToCompletion || pod.owner == nil ? .max : pod.needs.priority
        used[node, default: [:]][priority] = (used[node]?[priority] ?? Resources()) + pod.needs.requests
        if !pod.needs.antiAffinity.isEmpty { repelling[node, default: []].append(pod) }
    }

    mutating func move(_ pod: KubePod, to node: String) {
        if let source: String = pod.node {
            let others: [KubePod] = (pods[source] ?? []).filter { $0.uid != pod.uid }
            (pods[source], used[source], repelling[source]) = (nil, nil, nil)
            for other in others { add(other, to: source) }
        }
        add(pod, to: node)
    }

    /// For each candidate, why the pod's replacement could not run there; nil if it could.
    func obstacles(for pod: KubePod, on candidates: [KubeNode]) -> [String?] {
        let rules: [(String, (KubeNode) -> Bool)] =
            pod.needs.affinity.map { ("its pod affinity is not met", attraction($0, pod)) }
            + [("a pod anti-affinity forbids it", repulsion(pod))]
            + pod.needs.spread.map { ("its topology spread constraint forbids it", spread($0, pod)) }
        return candidates.map { node in obstacle(for: pod, on: node) ?? rules.first { !$0.1(node) }?.0 }
    }

    private func obstacle(for pod: KubePod, on node: KubeNode) -> String? {
        guard pod.needs.selects(node) else { return "its node selector or affinity does not match" }
        if let taint: Taint = pod.needs.untoleratedTaint(of: node) {
            return "it does not tolerate the taint \(taint.key)"
        }
        if let claim: String = pod.claims.first(where: {
            volumes["\(pod.namespace)/\($0)"]?.affinity.allows(node) != true
        }) {
            return "the volume of its claim \(claim) is not available there"
        }
        let firm: Resources = (used[node.name] ?? [:]).reduce(Resources()) { sum, entry in
            pod.needs.preempts && entry.key < pod.needs.priority ? sum : sum + entry.value
        }
        if let name: String = pod.needs.requests.shortage(beside: firm, in: node.allocatable) {
            return "not enough \(name)"
        }
        let isTaken: Bool =
            !pod.needs.hostPorts.isEmpty
            && pods[node.name]?.contains { !$0.needs.hostPorts.isDisjoint(with: pod.needs.hostPorts) } == true
        return isTaken ? "its host port is in use" : nil
    }

    private func neighbours(of pod: KubePod, on node: KubeNode) -> [KubePod] {
        (pods[node.name] ?? []).filter { $0.uid != pod.uid }
    }

    /// The number of other pods that a term selects, by the value of its topology label.
    private func counts(_ term: TopologyTerm, _ pod: KubePod, among nodes: [KubeNode]) -> [String: Int] {
        nodes.reduce(into: [:]) { counts, node in
            guard let domain: String = node.labels[term.topologyKey] else { return }
            counts[domain, default: 0] += neighbours(of: pod, on: node).count(where: term.selects)
        }
    }

    private func attraction(_ term: TopologyTerm, _ pod: KubePod) -> (KubeNode) -> Bool {
        let counts: [String: Int] = counts(term, pod, among: nodes)
        // The first pod of a group that wants to stay together may go anywhere.
        let isFirst: Bool = term.selects(pod) && counts.values.allSatisfy { $0 == 0 }
        return { node in node.labels[term.topologyKey].map { isFirst || counts[$0, default: 0] > 0 } == true }
    }

    /// Anti-affinity applies in both directions.
    private func repulsion(_ pod: KubePod) -> (KubeNode) -> Bool {
        var forbidden: [String: Set<String>] = [:]
        for node in nodes {
            for other in (pod.needs.antiAffinity.isEmpty ? repelling : pods)[node.name] ?? [] where other.uid != pod.uid
            {
                let terms: [TopologyTerm] =
                    pod.needs.antiAffinity.filter { $0.selects(other) }
                    + other.needs.antiAffinity.filter { $0.selects(pod) }
                for term in terms {
                    if let domain = node.labels[term.topologyKey] {
                        forbidden[term.topologyKey, default: []].insert(domain)
                    }
                }
            }
        }
        return { node in !forbidden.contains { node.labels[$0.key].map($0.value.contains) == true } }
    }

    /// By default a cordoned node still counts as an empty domain, which often leaves no place for its pod.
    private func spread(_ term: TopologyTerm, _ pod: KubePod) -> (KubeNode) -> Bool {
        let eligible: [KubeNode] = nodes.filter { node in
            (!term.honoursAffinity || pod.needs.selects(node))
                && !(term.honoursTaints && (node.name == pod.node || pod.needs.untoleratedTaint(of: node) != nil))
        }
        let counts: [String: Int] = counts(term, pod, among: eligible)
        let least: Int = counts.count < term.minDomains ? 0 : counts.values.min() ?? 0
        let own: Int = term.selects(pod) ? 1 : 0
        return { node in
            node.labels[term.topologyKey].map { counts[$0, default: 0] + own - least <= term.maxSkew } == true
        }
    }
}
