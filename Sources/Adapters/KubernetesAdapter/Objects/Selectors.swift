internal import HealthModel

/// Requirements on labels, all of which must hold.
struct LabelSelector: Equatable, Sendable {
    private struct Requirement: Equatable {
        let key: String
        let operation: String
        let values: [String]

        func holds(_ value: String?) -> Bool {
            let numbers: (Int?, Int?) = (value.flatMap { Int($0) }, values.first.flatMap { Int($0) })
            return switch (operation, numbers) {
            case ("In", _): value.map(values.contains) == true
            case ("NotIn", _): value.map(values.contains) != true
            case ("Exists", _): value != nil
            case ("DoesNotExist", _): value == nil
            case ("Gt", (let number?, let bound?)): number > bound
            case ("Lt", (let number?, let bound?)): number < bound
            default: false
            }
        }
    }

    private let requirements: [Requirement]

    init(labels: [String: String] = [:], expressions: JSONValue? = nil) {
        requirements =
            labels.sorted(by: <).map { Requirement(key: $0.key, operation: "In", values: [$0.value]) }
            + (expressions?.array ?? []).map {
                Requirement(
                    key: $0["key"]?.string ?? "", operation: $0["operator"]?.string ?? "",
                    values: $0["values"]?.strings ?? [])
            }
    }

    var isEmpty: Bool { requirements.isEmpty }

    func matches(_ labels: [String: String]) -> Bool { requirements.allSatisfy { $0.holds(labels[$0.key]) } }
}

/// The required node affinity of a pod or a volume: one of its terms must hold.
struct NodeAffinity: Equatable, Sendable {
    private struct Term: Equatable {
        let labels: LabelSelector
        let fields: LabelSelector
    }

    /// nil allows every node.
    private let terms: [Term]?

    init(_ selector: JSONValue?) {
        terms = selector?["nodeSelectorTerms"]?.array.map {
            Term(
                labels: LabelSelector(expressions: $0["matchExpressions"]),
                fields: LabelSelector(expressions: $0["matchFields"]))
        }
    }

    func allows(_ node: KubeNode) -> Bool {
        terms?.contains {
            !($0.labels.isEmpty && $0.fields.isEmpty) && $0.labels.matches(node.labels)
                && $0.fields.matches(["metadata.name": node.name])
        } != false
    }
}

/// A rule about other pods in the same zone or on the same node: affinity, anti-affinity or a spread constraint.
struct TopologyTerm: Equatable, Sendable {
    let topologyKey: String
    /// These four apply to spread constraints only.
    let maxSkew: Int
    let minDomains: Int
    let honoursAffinity: Bool
    let honoursTaints: Bool
    /// nil selects no pod.
    private let selector: LabelSelector?
    /// nil for all.
    private let namespaces: [String]?

    /// - Parameter repels: namespaces' labels are not read, so a selector of them is taken in the way that evicts less.
    init(_ term: JSONValue, namespace: String, labels: [String: String], repels: Bool) {
        topologyKey = term["topologyKey"]?.string ?? ""
        (maxSkew, minDomains) = (term["maxSkew"]?.integer ?? 1, term["minDomains"]?.integer ?? 1)
        (honoursAffinity, honoursTaints) = (term["nodeAffinityPolicy"] != "Ignore", term["nodeTaintsPolicy"] == "Honor")
        let shared: [String: String] = labels.filter { term["matchLabelKeys"]?.strings?.contains($0.key) == true }
        selector = term["labelSelector"].map {
            LabelSelector(
                labels: ($0["matchLabels"]?.stringMembers ?? [:]).merging(shared) { own, _ in own },
                expressions: $0["matchExpressions"])
        }
        let isUnbounded: Bool = term["namespaceSelector"].map { repels || $0 == .object([:]) } == true
        namespaces = isUnbounded ? nil : term["namespaces"]?.strings ?? [namespace]
    }

    func selects(_ pod: KubePod) -> Bool {
        namespaces?.contains(pod.namespace) != false && selector?.matches(pod.labels) == true
    }
}
