import HealthModel

/// The workloads that constraints keep on a node, each with its reason. `crm_simulate` decides what moves; this explains
/// what does not.
struct PinnedWorkload: Sendable {
    private var reasons: [String: String] = [:]

    init(on source: String, in view: ClusterView) {
        guard !view.constraints.isEmpty else { return }
        let here: [ResourceView] = view.workload(on: source)
        let targets: [String] = view.nodes.filter { $0.name != source && !$0.standby }.map(\.name)
        for resource in here { reasons[resource.id] = Self.exclusion(of: resource, from: targets, in: view) }
        // A standby overcomes a location or a stickiness. It is not used where it would stop a pinned resource, nor against
        // a location where data is replicated or the guest does not fit elsewhere.
        for resource in here where reasons[resource.id] == nil {
            guard !view.replicated.isEmpty || Self.fitsNowhere(resource, in: view) else { continue }
            reasons[resource.id] = view.constraints.first {
                $0.kind == .prefer && $0.binds(resource.id, to: source)
            }?.explanation(for: resource.id)
        }
        for resource in here where !reasons.isEmpty && reasons[resource.id] == nil {
            reasons[resource.id] = view.constraints.first { $0.binds(resource.id, to: source) }?.explanation(
                for: resource.id)
        }
        spread(among: here, by: view.constraints.filter { $0.kind == .together })
    }

    /// nil for a resource that no constraint pins.
    func reason(for resource: String) -> String? { reasons[resource] }

    private static func fitsNowhere(_ resource: ResourceView, in view: ClusterView) -> Bool {
        let readiness: [String: GuestView.Readiness] =
            view.guests?.first { $0.resource == resource.id }?.readiness ?? [:]
        return !readiness.isEmpty && !readiness.values.contains(.ready)
    }

    private static func exclusion(of resource: ResourceView, from targets: [String], in view: ClusterView) -> String? {
        let own: [ConstraintView] = view.constraints.filter { $0.applies(to: resource.id) }
        let excluding: [ConstraintView] = targets.compactMap { target in
            own.first { constraint in
                constraint.kind == .ban && constraint.node == target
                    || constraint.kind == .apart
                        && view.resources.contains { $0.isPart(of: constraint.other) && $0.nodes.contains(target) }
            }
        }
        return excluding.count == targets.count ? excluding.first?.explanation(for: resource.id) : nil
    }

    /// A pinned resource holds its group and everything that is colocated with it.
    private mutating func spread(among resources: [ResourceView], by colocations: [ConstraintView]) {
        var pending: [(resource: ResourceView, root: String)] = resources.compactMap { resource in
            reasons[resource.id].map { (resource, "\(resource.id), which is pinned (\($0))") }
        }
        while let (pinned, root) = pending.popLast() {
            let ties: [ConstraintView] = colocations.filter { $0.applies(to: pinned.id) || pinned.isPart(of: $0.other) }
            for other in resources where reasons[other.id] == nil {
                let colocation: ConstraintView? = ties.first {
                    $0.applies(to: pinned.id) ? other.isPart(of: $0.other) : $0.applies(to: other.id)
                }
                let group: String? = other.group == pinned.group ? other.group : nil
                guard let tie = colocation?.id ?? group.map({ "group \($0)" }) else { continue }
                reasons[other.id] = "\(tie) ties it to \(root)"
                pending.append((other, root))
            }
        }
    }
}

extension ResourceView {
    fileprivate func isPart(of name: String?) -> Bool { name != nil && [id, group, clone].contains(name) }
}

extension ConstraintView {
    func applies(to resource: String) -> Bool { resources.contains(resource) || resources == ["*"] }

    /// Whether it keeps `resource` on `source` whatever the health of the nodes is.
    func binds(_ resource: String, to source: String) -> Bool {
        applies(to: resource) && (kind == .stickiness || kind == .prefer && node == source)
    }

    /// How the constraint keeps `resource` in place, with the command that removes one left by crm_resource(8).
    func explanation(for resource: String) -> String {
        // Cleared by the name it was made for, which may be a group's.
        let remedy: String =
            id.hasPrefix("cli-") ? "; remove it with crm_resource --clear -r \(resources.first ?? resource)" : ""
        return switch kind {
        case .ban: "\(id) bans it from \(node ?? "")\(remedy)"
        case .prefer: "\(id) binds it to \(node ?? "")\(remedy)"
        case .stickiness: "\(id) has stickiness INFINITY, so only a standby can move it"
        case .apart: "\(id) keeps it apart from \(other ?? "another resource")"
        case .together: "\(id) keeps it with \(other ?? "another resource")"
        }
    }
}
