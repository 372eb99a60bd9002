internal import HealthModel

/// The fencer's requests about a node's pods and volumes.
struct NodeWork: Sendable {
    let api: KubeAPI
    let node: String

    /// A volume whose pod was deleted by force counts as a pod, because Kubernetes does not detach it.
    func countPods(hasVolumesInUse: Bool) throws -> FenceTask.Outcome {
        let pods: [KubePod] = try api.pods(on: node).filter { !$0.belongsToNode && !$0.isDeleted }
        let releasable: Int = pods.count(where: FenceRecord.releases)
        let orphans: Int = releasable == 0 && hasVolumesInUse ? try countAttachments { !FenceRecord.releases($0) } : 0
        return .pods(releasable: releasable + orphans, all: pods.count + orphans)
    }

    /// Reads the pods of one candidate at a time, until one has room.
    func findPlace(among candidates: [KubeNode], hasVolumesInUse: Bool) throws -> FenceTask.Outcome {
        let pods: [KubePod] = try api.pods(on: node).filter { FenceRecord.releases($0) && !$0.isDeleted }
        var volumes: [String: KubeVolume] = [:]
        for pod in pods {
            for claim in pod.claims {
                volumes["\(pod.namespace)/\(claim)"] = try api.volume(ofClaim: claim, in: pod.namespace)
            }
        }
        for candidate in candidates where Placement.takes(anyOf: pods, on: candidate, beside: [], volumes: volumes) {
            let neighbours: [KubePod] = try api.pods(on: candidate.name)
            if Placement.takes(anyOf: pods, on: candidate, beside: neighbours, volumes: volumes) { return .count(1) }
        }
        return .count(hasVolumesInUse ? try countAttachments { !$0.isDeleted } : 0)
    }

    /// A pod that cannot be deleted keeps no other. VolumeAttachments are left to Kubernetes.
    func deletePods(fencedAt: Int64) throws -> FenceTask.Outcome {
        let pods: [KubePod] = try api.pods(on: node).filter {
            FenceRecord.releases($0, fencedAt: fencedAt) && !$0.isDeleted
        }
        var failure: String?
        for pod in pods.sorted(by: { $0.claims.count > $1.claims.count }) {
            // A StatefulSet's replacement has the same name.
            let options: JSONValue = ["gracePeriodSeconds": 0, "preconditions": ["uid": .string(pod.uid)]]
            do {
                try api.write("DELETE", "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name)", options)
            } catch let error as KubeError {
                if !error.isConflict { failure = failure ?? "pod \(pod.title) cannot be deleted: \(error)" }
            }
        }
        return failure.map { .failed($0) } ?? .deleted(pods.count, pinned: pods.filter(\.returnsToItsNode).map(\.title))
    }

    /// Without those of the pods that stay, which are never detached.
    func countAttachments(staying stays: (KubePod) -> Bool) throws -> Int {
        var kept: Set<String?> = []
        for pod in try api.pods(on: node) where stays(pod) {
            for claim in pod.claims + pod.ephemeralClaims {
                kept.insert(try api.volumeName(ofClaim: claim, in: pod.namespace))
            }
        }
        let attachments: [Bool] = try api.list("/apis/storage.k8s.io/v1/volumeattachments") {
            $0["spec", "nodeName"]?.string == node
                && !kept.contains($0["spec", "source"]?["persistentVolumeName"]?.string)
        }.items
        return attachments.count { $0 }
    }
}
