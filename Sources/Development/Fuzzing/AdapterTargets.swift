internal import HealthModel

@testable import KubernetesAdapter
@testable import SlurmAdapter

/// What the adapters read from Kubernetes and Slurm. Any user of a cluster can write a pod.
enum AdapterTargets {
    static let all: [FuzzTarget] = [
        FuzzTarget("kubernetes", seeds: [Array(objects.utf8)]) {
            guard let json: JSONValue = try? JSONValue($0) else { return }
            let nodes: [KubeNode] = (json["nodes"]?.array ?? []).map(KubeNode.init)
            let facts: DrainFacts = DrainFacts(
                nodes: nodes, draining: Array(nodes.prefix(1)), pods: (json["pods"]?.array ?? []).map(KubePod.init),
                volumes: ["d/c": KubeVolume(json["volume"] ?? [:])], budgets: [DisruptionBudget(json["volume"] ?? [:])])
            _ = (CordonPlan(nodes, budget: .standard, at: 0), EvictionPlan(facts, at: 0))
        },
        FuzzTarget("kubernetes-values", texts: ["2026-03-04T09:10:01Z", "1.5Gi", "10%"]) {
            _ = (KubeTime.seconds(.string($0)), Resources(["cpu": .string($0)]), DrainBudget($0)?.limit(among: 5000))
        },
        FuzzTarget("kubernetes-secret", texts: ["bmc_identity=none/1/2/3\nsystem_uuid=ab\n"]) {
            let binding: BMCBinding = BMCBinding(options: Array($0.utf8))
            _ = binding.refusal(for: KubeNode([:]), twins: [("b", binding)])
        },
        FuzzTarget("slurm", texts: ["a|p|mixed+drain|forewarn: Fan 1\nb|p|idle|none\n"]) {
            _ = SlurmNode.all(in: $0).map { ($0.isDrainedByForewarn, $0.isTakenOut) }
        },
    ]

    private static func node(_ name: String, failing: String, reason: String) -> String {
        """
        {"metadata":{"name":"\(name)","labels":{"z":"\(name)"}},"spec":{"taints":[{"key":"t","effect":"NoSchedule"}]},
        "status":{"allocatable":{"cpu":"2","pods":"9"},"conditions":[{"type":"Ready","status":"True"},
        {"type":"HardwareFailing","status":"\(failing)","reason":"\(reason)","lastHeartbeatTime":"1970-01-01T00:00:00Z"}]}}
        """
    }

    private static let objects: String = """
        {"nodes":[\(node("a", failing: "True", reason: "Failing")),\(node("b", failing: "False", reason: "Healthy"))],
        "pods":[{"metadata":{"name":"p","namespace":"d","uid":"1","labels":{"l":"1"},
        "ownerReferences":[{"controller":true,"kind":"ReplicaSet","uid":"2"}]},
        "spec":{"nodeName":"a","tolerations":[{"operator":"Exists"}],"volumes":[{"persistentVolumeClaim":{"claimName":"c"}}],
        "containers":[{"ports":[{"hostPort":80}],"resources":{"requests":{"cpu":"100m"}}}],
        "topologySpreadConstraints":[{"whenUnsatisfiable":"DoNotSchedule","topologyKey":"z","maxSkew":1,
        "labelSelector":{"matchExpressions":[{"key":"l","operator":"In","values":["1"]}]}}]}}],"volume":{"spec":{}}}
        """
}
