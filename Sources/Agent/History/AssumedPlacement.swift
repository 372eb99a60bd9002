internal import HealthModel
internal import HealthPolicy

/// Where everything would go, where nobody asked `crm_simulate`.
enum AssumedPlacement {
    /// An evacuating value moves the workload of its node to the first other node that may run something; a standby stops
    /// what its node runs; anything else moves nothing.
    static func preview(_ request: PreviewRequest, _ view: ClusterView, at now: MonotonicInstant) -> PlacementPreview {
        let before = view.resources.flatMap { resource in
            (resource.nodes.isEmpty ? [nil] : resource.nodes.map(Optional.some)).map { node in
                Placement(
                    resource: resource.id, role: resource.role, node: node, isFenceDevice: resource.isFenceDevice,
                    isCloneInstance: resource.clone != nil, runsEverywhere: resource.runsEverywhere)
            }
        }
        let target: String? = TargetSet.assumedTarget(of: request, in: view)
        let after = before.map { placement in
            var placement = placement
            switch request {
            case .health where placement.node == request.source, .limitedMove where placement.node == request.source:
                if placement.isWorkload { placement.node = target ?? placement.node }
            case _ where request.isStandby && placement.node == request.node:
                placement.node = placement.isWorkload ? target : nil
                if placement.node == nil { placement.role = "Stopped" }
            default: break
            }
            return placement
        }
        return PlacementPreview(request: request, observedAt: now, before: before, after: after)
    }
}
