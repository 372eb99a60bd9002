internal import HealthModel

/// What the controller needs of a Pod that has not finished.
struct KubePod: Equatable, KubeObject {
    struct Owner: Hashable, Sendable {
        let uid: String
        let kind: String
        /// Where the API gives its `OwnerSpec`.
        let specPath: String

        init(_ json: JSONValue, namespace: String) {
            (uid, kind) = (json["uid"]?.string ?? "", json["kind"]?.string ?? "")
            let version: String = json["apiVersion"]?.string ?? ""
            let part: String = version == "apps/v1" && kind == "StatefulSet" ? "" : "/scale"
            specPath =
                "/\(version == "v1" ? "api" : "apis")/\(version)/namespaces/\(namespace)/\(kind.lowercased())s/\(json["name"]?.string ?? "")\(part)"
        }
    }

    /// The Cluster Autoscaler's annotation, which many charts already set.
    static let safeToEvictKey: String = "cluster-autoscaler.kubernetes.io/safe-to-evict"

    /// Nothing below these paths of a host is meant to last.
    private static let scratchPaths: [String] = [
        "/run/", "/var/run/", "/proc/", "/sys/", "/tmp/", "/var/log/", "/lib/modules/", "/etc/localtime/",
    ]

    let namespace: String
    let name: String
    let uid: String
    var version: Int
    let labels: [String: String]
    let createdAt: Int64
    /// nil until it is scheduled.
    let node: String?
    let owner: Owner?
    let isReady: Bool
    var isTerminating: Bool
    /// It was deleted without a grace period, and only a finalizer keeps it.
    let isDeleted: Bool
    let isUnschedulable: Bool
    /// It is a static pod or a DaemonSet's.
    let belongsToNode: Bool
    let runsToCompletion: Bool
    let safeToEvict: Bool?
    /// Its creator chose the node, not the scheduler.
    let isPinned: Bool
    /// The volumes whose content an eviction would leave behind.
    let localVolumes: [String]
    let claims: [String]
    /// The claims that Kubernetes makes for its ephemeral volumes.
    let ephemeralClaims: [String]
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
        version = metadata["resourceVersion"]?.string.flatMap { Int($0) } ?? 0
        isPinned = metadata["managedFields"]?.array.contains { $0["fieldsV1", "f:spec"]?["f:nodeName"] != nil } == true
        createdAt = KubeTime.seconds(metadata["creationTimestamp"]) ?? 0
        node = spec["nodeName"]?.string
        owner = controller.map { Owner($0, namespace: metadata["namespace"]?.string ?? "") }
        runsToCompletion = ["Never", "OnFailure"].contains(spec["restartPolicy"]?.string)
        (isReady, isUnschedulable) = (status("Ready") == "True", status("PodScheduled") == "False")
        isTerminating = metadata["deletionTimestamp"] != nil
        isDeleted = metadata["deletionGracePeriodSeconds"] == 0
        belongsToNode = owner?.kind == "DaemonSet" || annotations["kubernetes.io/config.mirror"] != nil
        safeToEvict = annotations[Self.safeToEvictKey].flatMap { Bool($0) }
        let released: [Substring] =
            annotations[Self.safeToEvictKey + "-local-volumes"]?.split { ", ".contains($0) } ?? []
        localVolumes = Self.localVolumes(spec).filter { !released.contains($0[...]) }
        claims = (spec["volumes"]?.array ?? []).compactMap { $0["persistentVolumeClaim", "claimName"]?.string }
        ephemeralClaims = (spec["volumes"]?.array ?? []).filter { $0["ephemeral"] != nil }.map { [name] in
            "\(name)-\($0["name"]?.string ?? "")"
        }
        needs = PodNeeds(spec, namespace: namespace, labels: labels)
    }

    var title: String { "\(namespace)/\(name)" }

    /// It is a KubeVirt launcher, whose eviction starts a live migration.
    var isVirtualMachine: Bool { owner?.kind == "VirtualMachineInstance" }

    var returnsToItsNode: Bool {
        isPinned && ["ReplicaSet", "StatefulSet", "ReplicationController"].contains(owner?.kind)
    }

    /// Why no other node would get its replacement.
    /// - Parameter volumes: by `namespace/claim`.
    func tie(among volumes: [String: KubeVolume]) -> String? {
        if owner == nil { return "it has no controller that would create it again" }
        if returnsToItsNode { return "its template names this node, so it would come back" }
        return claims.first { volumes["\(namespace)/\($0)"]?.isLocal == true }.map {
            "its claim \($0) is on this node's disk"
        }
    }

    func differs(from earlier: KubePod) -> Bool {
        var same: KubePod = self
        same.version = earlier.version
        return same != earlier
    }

    private static func localVolumes(_ spec: JSONValue) -> [String] {
        let mounts: [JSONValue] = ["containers", "initContainers"].flatMap { spec[$0]?.array ?? [] }
            .flatMap { $0["volumeMounts"]?.array ?? [] }
        return (spec["volumes"]?.array ?? []).filter { volume in
            guard let host: JSONValue = volume["hostPath"], !["Socket", "CharDevice"].contains(host["type"]),
                !scratchPaths.contains(where: "\(host["path"]?.string ?? "")/".hasPrefix)
            else { return false }
            return mounts.contains { $0["name"] == volume["name"] && $0["readOnly"] != true }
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
