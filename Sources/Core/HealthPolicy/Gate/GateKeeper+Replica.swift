internal import HealthModel

extension GateKeeper {
    /// Every replicated resource needs a target that is in sync. One that is behind outweighs one that is unknown.
    /// - Parameter staying: resources that do not move, and need none.
    package func replicaInSync(without staying: Set<String> = []) -> GateAnswer {
        let unnamed = unnamedReplicas
        guard !view.replicated.isEmpty || !unnamed.isEmpty else {
            return GateAnswer(
                .replicaInSync, .yes, "the cluster holds no replicated resource", ageMilliseconds: viewAge)
        }
        var yes: [String] = []
        // A file system is as good as the devices below it, and there has to be one that was judged.
        var passedOver: ReplicatedResource?
        var hasJudged = false
        var oldest = viewAge
        var failed: [GateAnswer] = []
        for resource in view.replicated {
            if staying.contains(resource.id) {
                hasJudged = hasJudged || resource.isDRBD
                continue
            }
            // A DRBD device may be up without its resource.
            if isDisabled(resource), !replicas.contains(where: { $0.name == resource.device }) {
                yes.append("\(resource.id) is disabled and runs nowhere")
                continue
            }
            // What another node has in use has its good copy there, and does not move. DRBD may use the copy of its peer.
            if !resource.isDRBD, let user = users(of: resource).first, !users(of: resource).contains(source) {
                yes.append("\(resource.id) is in use on \(user)")
                continue
            }
            if resource.liesOnAnother {
                passedOver = passedOver ?? resource
                continue
            }
            guard ReplicaJudge.judge(for: resource) != nil else {
                failed.append(unanswered(resource))
                continue
            }
            let verdicts: [ReplicaVerdict] = targets.compactMap { replica(of: resource, on: $0.node) }
            if let verdict = verdicts.first(where: { $0.verdict == .yes }) ?? verdicts.first {
                let age = max(viewAge, verdict.age?.wholeMilliseconds ?? 0)
                guard verdict.verdict == .yes else {
                    failed.append(
                        GateAnswer(
                            .replicaInSync, verdict.verdict, "\(resource.id): \(verdict.evidence)", ageMilliseconds: age
                        ))
                    continue
                }
                yes.append("\(resource.id): \(verdict.evidence)")
                hasJudged = hasJudged || resource.isDRBD
                oldest = max(oldest, age)
            }
        }
        for replica in unnamed {
            let verdict = ReplicaJudge.verdict(of: replica, away: source == view.localNode, at: now)
            let evidence =
                replica.isPrimary == nil
                ? verdict.evidence : "\(replica.name), which the cluster does not manage: \(verdict.evidence)"
            oldest = max(oldest, verdict.age?.wholeMilliseconds ?? 0)
            guard verdict.verdict == .yes else {
                failed.append(GateAnswer(.replicaInSync, verdict.verdict, evidence, ageMilliseconds: oldest))
                continue
            }
            yes.append(evidence)
            hasJudged = true
        }
        if let answer = failed.first(where: { $0.verdict == .no }) ?? failed.first { return answer }
        if !hasJudged, let passedOver { return unanswered(passedOver) }
        return GateAnswer(.replicaInSync, .yes, yes.joined(separator: "; "), ageMilliseconds: oldest)
    }

    /// Whether the source could lose its power now, without sending anything more, and no acknowledged write would be lost.
    func hasEveryWrite() -> GateAnswer {
        if let target: ReplicaState = replicas.first(where: { $0.isSource == false }) {
            return GateAnswer(.replicaInSync, .no, target.evidence)
        }
        let affected: [ResourceView] = view.workload(on: source) + view.unserved
        let needed: [ReplicatedResource] = view.replicated.filter { resource in
            users(of: resource).isEmpty || affected.contains { resource.dependents == nil || resource.isNeeded(by: $0) }
        }
        let unproved: ReplicatedResource? = needed.first { resource in
            let users: [String] = users(of: resource)
            return !resource.liesOnAnother && !isDisabled(resource) && (users.isEmpty || users.contains(source))
                && ReplicaJudge.judge(for: resource)?.provesSynchrony != true
        }
        if let unproved {
            return GateAnswer(
                .replicaInSync, .no,
                "\(unproved.id) is not known to replicate synchronously, so its last writes may be lost")
        }
        var cutOff: GateKeeper = self
        (cutOff.hasLostServiceLink, cutOff.replicationLinks) = (true, [])
        return cutOff.replicaInSync(without: Set(view.replicated.map(\.id)).subtracting(needed.map(\.id)))
    }

    /// nil if its resource agent does not report on replication.
    func replica(of resource: ReplicatedResource, on node: String) -> ReplicaVerdict? {
        ReplicaJudge.judge(for: resource)?.judge(
            ReplicaQuestion(
                resource: resource, target: node, isAway: node != view.localNode,
                attributes: view.node(named: node)?.attributes ?? [:], replicas: replicas, now: now,
                mayBeCutOff: hasLostServiceLink && replicationLinks.isEmpty))
    }

    /// What is in sync now stays so only over a link that works. Which link that is, is told by the configuration
    /// (`nic.replication`); where it is not told, the replica's own word has to do: it is in sync with whom it reaches.
    package func replicationLinkHealthy() -> GateAnswer {
        guard view.replicated.contains(where: { !$0.liesOnAnother }) || !unnamedReplicas.isEmpty else {
            return GateAnswer(
                .replicationLinkHealthy, .yes, "the cluster holds no replicated resource", ageMilliseconds: viewAge)
        }
        guard !replicationLinks.isEmpty else {
            let replica = replicaInSync()
            let isProved = replica.verdict == .yes
            return GateAnswer(
                .replicationLinkHealthy, isProved ? .yes : .unknown,
                "no link is configured (nic.replication), and "
                    + (isProved ? "no replica is behind" : "no replica is known to be in sync"),
                ageMilliseconds: replica.ageMilliseconds)
        }
        func age(_ link: ReplicationLink) -> Int64? { link.observedAt?.age(at: now).wholeMilliseconds }
        let worst =
            replicationLinks.first { $0.condition == .fails } ?? replicationLinks.first { $0.condition == .unknown }
        guard let worst else {
            return GateAnswer(
                .replicationLinkHealthy, .yes,
                replicationLinks.map { "\($0.name): \($0.evidence)" }.joined(separator: "; "),
                ageMilliseconds: replicationLinks.compactMap(age).max())
        }
        return GateAnswer(
            .replicationLinkHealthy, worst.condition == .fails ? .no : .unknown, "\(worst.name): \(worst.evidence)",
            ageMilliseconds: age(worst))
    }

    private func isDisabled(_ resource: ReplicatedResource) -> Bool {
        let instances = view.resources.filter { $0.id == resource.id || $0.clone == resource.id }
        return !instances.isEmpty && instances.allSatisfy { $0.isOff == true && $0.nodes.isEmpty }
    }

    /// The nodes that use its data: where a clone is promoted, or anything else is active.
    private func users(of resource: ReplicatedResource) -> [String] {
        let instances = view.resources.filter {
            resource.isPromotable ? $0.clone == resource.id && $0.role == "Promoted" : $0.id == resource.id
        }
        return instances.flatMap(\.nodes).sorted()
    }

    /// A file system by its label, or on a volume group, may lie on a replicated device that the cluster's configuration does not
    /// name: what this node's own senses say of those in use on the source counts. Devices that could not be read may be anything.
    var unnamedReplicas: [ReplicaState] {
        replicas.filter { replica in
            guard let isPrimary = replica.isPrimary else { return true }
            // In a resync the source may have the only good copy, whoever uses it. An old role may have changed.
            return (replica.sync == .unknown || [isPrimary, replica.isSource].contains(source == view.localNode))
                && !view.replicated.contains { $0.device == replica.name }
        }
    }

    func unanswered(_ resource: ReplicatedResource) -> GateAnswer {
        GateAnswer(
            .replicaInSync, .unknown,
            "whether the replica of \(resource.id) (\(resource.why)) is in sync is unknown",
            ageMilliseconds: viewAge)
    }
}
