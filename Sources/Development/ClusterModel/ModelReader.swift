internal import HealthModel

/// Describes a `ClusterModel` as the actuator would.
struct ModelReader {
    let model: ClusterModel

    func view(of local: String, at now: MonotonicInstant) -> ClusterView {
        let dc: String? = model.nodes.first(where: \.online)?.name
        var view: ClusterView = ClusterView(
            observedAt: now, localNode: local, dc: dc, quorate: model.quorate, maintenanceMode: model.maintenance,
            transition: model.transition, stonithEnabled: model.stonithEnabled, stonithAction: model.stonithAction,
            symmetric: true,
            nodes: model.nodes.map { node in
                NodeView(
                    name: node.name, id: node.name, online: node.online, unclean: node.unclean, standby: node.standby,
                    maintenance: node.maintenance, pending: node.pending, shutdown: false, isDC: node.name == dc,
                    transientHealth: node.transient, permanentHealth: node.permanent,
                    standbyMark: node.standbyMark, statement: node.statement, attributes: attributes(of: node))
            }, resources: resources, fencePaths: fencePaths, replicated: model.replicated, paths: model.paths,
            constraints: model.services.flatMap(constraints), hasQuorumDevice: model.hasQuorumDevice)
        for index in view.nodes.indices { view.nodes[index].outsideGuests = model.nodes[index].outsideGuests }
        let guests: [GuestView] = model.services.compactMap { service in
            var guest: GuestView? = service.guest
            guest?.readiness[service.at ?? ""] = nil
            return guest
        }
        let preferences: [PreferenceView] = model.preferences.map {
            PreferenceView(id: PreferenceView.idPrefix + $0.owner, from: $0.owner, to: $0.node, resources: [$0.service])
        }
        let faults: [Check] = view.serving.count > 1 ? view.serving.compactMap { crashFault(of: $0.name) } : []
        view.preferences = preferences.isEmpty ? nil : preferences
        (view.guests, view.faults) = (guests.isEmpty ? nil : guests, faults.isEmpty ? nil : faults)
        return view
    }

    func preview(_ request: PreviewRequest, at now: MonotonicInstant) -> PlacementPreview {
        let changed: ClusterModel = model.applying(request)
        var preview: PlacementPreview = PlacementPreview(
            request: request, observedAt: now, before: placements(model.services.map(\.places)),
            after: placements(changed.placement()))
        let guests: [String] = model.services.compactMap(\.guest?.resource)
        preview.migrations = guests.isEmpty ? nil : guests
        if changed.preferences != model.preferences { preview.changesPreferences = true }
        if request.isStandby {
            preview.guestsFirst = model.services.filter { $0.needsClone && $0.at == request.node }.map(\.id)
        }
        return preview
    }

    /// As the actuator's `CrashCheck`.
    private func crashFault(of node: String) -> Check? {
        guard model.quorate, !model.maintenance, model.services.contains(where: { $0.at == node }) else { return nil }
        var crashed: ClusterModel = model
        crashed.remove(node)
        let lost: [String] = zip(model.services, crashed.placement()).filter { $0.at == node && $1.at == nil }.map(
            \.0.id)
        guard !lost.isEmpty else { return nil }
        return Check(
            .crash, subject: node, affects: .both, "\(lost.listed) cannot fail over from \(node)",
            remedy: .doctor)
    }

    private func attributes(of node: ClusterModel.Node) -> [String: String] {
        model.services.reduce(into: node.attributes) { all, service in
            if let score = service.promotionScores[node.name] { all["master-\(service.id)"] = "\(score)" }
        }
    }

    private func constraints(of service: ClusterModel.Service) -> [ConstraintView] {
        func locations(_ kind: ConstraintView.Kind, _ ids: [String: String]) -> [ConstraintView] {
            ids.sorted(by: <).map { ConstraintView(kind: kind, id: $0.value, resources: [service.id], node: $0.key) }
        }
        var found: [ConstraintView] = locations(.ban, service.bans) + locations(.prefer, service.prefers)
        if service.stickiness >= ClusterModel.infinity {
            found.append(ConstraintView(kind: .stickiness, id: service.id, resources: [service.id]))
        }
        if let other = service.apart {
            found.append(
                ConstraintView(kind: .apart, id: "apart-\(service.id)-\(other)", resources: [service.id], other: other))
        }
        return found
    }

    private var fencePaths: [FencePath] {
        model.nodes.map { node in
            FencePath(
                target: node.name, device: "fence-\(node.name)", node: model.nodes.first { $0.name != node.name }?.name,
                proved: node.fencingProved, since: nil,
                evidence: "the monitor of fence-\(node.name) \(node.fencingProved ? "succeeds" : "failed")")
        }
    }

    private var resources: [ResourceView] {
        model.services.flatMap { service in
            instances(of: service, service.places).map { role, node in
                ResourceView(
                    id: service.id, agent: "ocf:heartbeat:\(service.id)", role: role, nodes: node.map { [$0] } ?? [],
                    managed: service.isManaged, blocked: false, failed: false,
                    clone: service.kind == .primitive ? nil : "\(service.id)-clone", group: nil)
            }
        }
    }

    private func placements(_ places: [ClusterModel.Places]) -> [Placement] {
        zip(model.services, places).flatMap { service, place in
            instances(of: service, place).map { role, node in
                Placement(
                    resource: service.id, role: role, node: node, isFenceDevice: false,
                    isCloneInstance: service.kind != .primitive)
            }
        }
    }

    private func instances(of service: ClusterModel.Service, _ place: ClusterModel.Places) -> [(
        role: String, node: String?
    )] {
        switch service.kind {
        case .primitive: [(place.at == nil ? "Stopped" : "Started", place.at)]
        case .clone: place.instances.map { ("Started", $0) }
        case .promotable: place.instances.map { ($0 == place.at ? "Promoted" : "Unpromoted", $0) }
        }
    }
}
