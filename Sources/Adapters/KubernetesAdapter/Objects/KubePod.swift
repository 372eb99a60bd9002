internal import HealthModel

/// What the controller needs of a Pod that has not finished.
struct KubePod: Equatable, Sendable {
    struct Owner: Hashable, Sendable {
        let uid: String
        let kind: String
        /// Where the API gives its number of replicas, if it has one.
        let scalePath: String

        init(_ json: JSONValue, namespace: String) {
            (uid, kind) = (json["uid"]?.string ?? "", json["kind"]?.string ?? "")
            let version: String = json["apiVersion"]?.string ?? ""
            scalePath =
                "/\(version == "v1" ? "api" : "apis")/\(version)/namespaces/\(namespace)/\(kind.lowercased())s/\(json["name"]?.string ?? "")/scale"
        }
    }

    /// The Cluster Autoscaler's annotation, which many charts already set.
    static let safeToEvictKey: String = "cluster-autoscaler.kubernetes.io/safe-to-evict"

    let namespace: String
    let name: String
    let uid: String
    let labels: [String: String]
    let createdAt: Int64
    /// nil until it is scheduled.
    let node: String?
    let owner: Owner?
    let isReady: Bool
    let isTerminating: Bool
    let isUnschedulable: Bool
    /// It is a static pod or a DaemonSet's.
    let belongsToNode: Bool
    let runsToCompletion: Bool
    let safeToEvict: Bool?
    /// The volumes whose content an eviction would delete or leave behind.
    let localVolumes: [String]
    let claims: [String]
    let needs: PodNeeds

    init(_ json: JSONValue) {
        let (metadata, spec): (JSONValue, JSONValue) = (json["metadata"] ?? [:], json["spec"] ?? [:])
        let annotations: [String: String] = metadata["annotations"]?.stringMembers ?? [:]
        let controller: JSONValue? = metadata["ownerReferences"]?.array.first { $0["controller"] == true }
        func status(_ type: JSONValue) -> JSONValue? {
            json["status", "conditions"]?.array.first { $0["type"] == type }?["status"]
        }
        (namespace, name) = (metadata["namespace"]?.string ?? "", metadata["name"]?.string ?? "")
        (uid, labels) = (metadata["uid"]?.string ?? "", metadata["labels"]?.stringMembers ?? [:])
        createdAt = KubeTime.seconds(metadata["creationTimestamp"]) ?? 0
        node = spec["nodeName"]?.string
        owner = controller.map { Owner($0, namespace: metadata["namespace"]?.string ?? "") }
        runsToCompletion = ["Never", "OnFailure"].contains(spec["restartPolicy"]?.string)
        (isReady, isUnschedulable) = (status("Ready") == "True", status("PodScheduled") == "False")
        isTerminating = metadata["deletionTimestamp"] != nil
        belongsToNode = owner?.kind == "DaemonSet" || annotations["kubernetes.io/config.mirror"] != nil
        safeToEvict = annotations[Self.safeToEvictKey].flatMap { Bool($0) }
        let released: [Substring] =
            annotations[Self.safeToEvictKey + "-local-volumes"]?.split { ", ".contains($0) } ?? []
        localVolumes = Self.localVolumes(spec).filter { !released.contains($0[...]) }
        claims = (spec["volumes"]?.array ?? []).compactMap { $0["persistentVolumeClaim", "claimName"]?.string }
        needs = PodNeeds(spec, namespace: namespace, labels: labels)
    }

    var title: String { "\(namespace)/\(name)" }

    private static func localVolumes(_ spec: JSONValue) -> [String] {
        let mounts: [JSONValue] = ["containers", "initContainers"].flatMap { spec[$0]?.array ?? [] }
            .flatMap { $0["volumeMounts"]?.array ?? [] }
        return (spec["volumes"]?.array ?? []).filter { volume in
            if volume["hostPath"] != nil {
                return mounts.contains { $0["name"] == volume["name"] && $0["readOnly"] != true }
            }
            return volume["ephemeral"] != nil || volume["emptyDir"].map { $0["medium"] == nil } == true
        }.compactMap { $0["name"]?.string }
    }
}

/// The PersistentVolume behind a claim.
struct KubeVolume: Equatable, Sendable {
    let isLocal: Bool
    let affinity: NodeAffinity

    init(_ json: JSONValue) {
        isLocal = json["spec", "local"] != nil || json["spec", "hostPath"] != nil
        affinity = NodeAffinity(json["spec", "nodeAffinity"]?["required"])
    }
}
