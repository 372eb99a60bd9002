internal import ClusterModel
internal import HealthModel

/// Pacemaker in time: one DC a partition, fencing before takeover, stop before start. `ClusterModel` says what goes where.
extension Simulation {
    // MARK: - Where

    /// What `node` knows, as if it had quorum and no maintenance.
    func model(asSeenBy node: Int) -> ClusterModel {
        let side: ClusterSide = sides[node]
        let nodes: [ClusterModel.Node] = (0..<nodeCount).map { index in
            var member: ClusterModel.Node = ClusterModel.Node(name(index))
            (member.online, member.unclean) = (side.members.contains(index), side.unclean.contains(index))
            (member.standby, member.standbyMark) = (side.cib.standby[index] != nil, side.cib.standby[index]?.mark)
            (member.transient, member.permanent) = (side.attributes[index].health, side.cib.permanent[index])
            member.otherHealth = side.cib.otherHealth[index]
            return member
        }
        var model: ClusterModel = ClusterModel(nodes: nodes)
        model.preferences = side.cib.preferences
        model.services = resources.enumerated().map { index, resource in
            let active: [String] = (0..<nodeCount).filter {
                side.members.contains($0) && resource.states[$0] != .stopped
            }.map(name)
            var service: ClusterModel.Service = ClusterModel.Service(
                resource.name, on: resource.everywhere ? nil : active.first)
            if resource.everywhere { (service.kind, service.instances) = (.clone, active) }
            service.stickiness = index == 0 && scenario.sticks ? ClusterModel.infinity : scenario.stickiness
            for ban in side.cib.bans where ban.resource == index { service.bans[name(ban.node)] = "cli-ban" }
            for bind in side.cib.binds where bind.resource == index { service.prefers[name(bind.node)] = "cli-prefer" }
            return service
        }
        return model
    }

    /// The node of each primitive once all has settled, by what `node` knows; -1 for none.
    /// - Parameter preferences: in place of those in the CIB.
    func placement(asSeenBy node: Int, change: PreviewRequest? = nil, _ preferences: [ClusterModel.Preference]? = nil)
        -> [Int]
    {
        var model: ClusterModel = model(asSeenBy: node)
        if let preferences { model.preferences = preferences }
        return zip(resources, model.placement(change)).filter { !$0.0.everywhere }.map {
            $1.at.flatMap(Scenario.index) ?? -1
        }
    }

    /// Members that are clean, not in standby and not pushed below zero.
    func mayRun(asSeenBy node: Int, change: PreviewRequest? = nil) -> NodeSet {
        let present: ClusterModel = model(asSeenBy: node)
        let model: ClusterModel = change.map(present.applying) ?? present
        var set = NodeSet()
        for candidate in 0..<nodeCount where model.isAvailable(name(candidate)) { set.insert(candidate) }
        return set
    }

    // MARK: - The DC

    func wantsSchedule(_ dc: Int) {
        guard machines[dc].isUp, !sides[dc].scheduled else { return }
        sides[dc].scheduled = true
        queue.add(.schedule(node: dc), at: now + random.milliseconds(40...160))
    }

    func schedule(_ dc: Int) -> Bool {
        sides[dc].scheduled = false
        guard machines[dc].isUp, sides[dc].members.first == dc else { return false }
        let members = sides[dc].members
        guard sides[dc].quorate else {
            for index in resources.indices { stop(index, on: resources[index].active, of: members) }
            return true
        }
        var failed = NodeSet()
        for resource in resources {
            for node in 0..<nodeCount where members.contains(node) && resource.states[node] == .failed {
                failed.insert(node)
            }
        }
        for node in 0..<nodeCount where sides[dc].unclean.contains(node) || failed.contains(node) {
            guard !fences.contains(where: { $0.isRunning && $0.target == node && members.contains($0.by) }) else {
                continue
            }
            startFence(of: node, by: members.removing(node).first ?? dc, requester: nil)
        }
        guard !sides[dc].cib.maintenance else { return true }
        place(dc, members: members, blocked: !sides[dc].unclean.isEmpty || !failed.isEmpty)
        return true
    }

    private func place(_ dc: Int, members: NodeSet, blocked: Bool) {
        let targets = placement(asSeenBy: dc)
        let available = mayRun(asSeenBy: dc)
        for index in resources.indices {
            if resources[index].everywhere {
                stop(index, on: resources[index].active.subtracting(available), of: members)
                for node in 0..<nodeCount where available.contains(node) && resources[index].states[node] == .stopped {
                    if !blocked { start(index, on: node) }
                }
                continue
            }
            let target = targets[index]
            let active = resources[index].active
            if active.isEmpty {
                if target >= 0, !blocked, machines[target].isUp { start(index, on: target) }
            } else {
                stop(index, on: target >= 0 ? active.removing(target) : active, of: members)
            }
        }
    }

    private func start(_ index: Int, on node: Int) {
        resources[index].states[node] = .starting
        resources[index].recorded.insert(node)
        resources[index].tokens[node] += 1
        note("\(resources[index].name) starts on \(name(node))")
        changed()
        queue.add(
            .resource(index, node: node, token: resources[index].tokens[node]),
            at: now + random.milliseconds(50...900))
    }

    private func stop(_ index: Int, on nodes: NodeSet, of members: NodeSet) {
        for node in 0..<nodeCount
        where nodes.contains(node) && members.contains(node) && resources[index].states[node] == .started {
            resources[index].states[node] = .stopping
            resources[index].tokens[node] += 1
            note("\(resources[index].name) stops on \(name(node))")
            if !resources[index].everywhere { checker.leaves(node) }
            changed()
            queue.add(
                .resource(index, node: node, token: resources[index].tokens[node]),
                at: now + random.milliseconds(50...1500))
        }
    }

    func resourceEnds(_ index: Int, _ node: Int, _ token: Int) -> Bool {
        guard resources[index].tokens[node] == token else { return false }
        switch resources[index].states[node] {
        case .starting: resources[index].states[node] = .started
        case .stopping:
            if machines[node].stopsFail {
                resources[index].states[node] = .failed
                note("\(resources[index].name) does not stop on \(name(node))")
            } else {
                resources[index].states[node] = .stopped
                resources[index].recorded.remove(node)
            }
        case .stopped, .started, .failed: return false
        }
        changed()
        wantsSchedule(sides[node].members.first ?? node)
        return true
    }

    /// What the DC of this partition would say of itself.
    func transition(asSeenBy node: Int) -> TransitionState {
        let members = sides[node].members
        guard let dc = members.first else { return .unknown }
        if sides[dc].scheduled { return .active }
        if fences.contains(where: { $0.isRunning && $0.requester == nil && members.contains($0.by) }) { return .active }
        for resource in resources {
            for member in 0..<nodeCount where members.contains(member) {
                let state = resource.states[member]
                if state == .starting || state == .stopping { return .active }
            }
        }
        return .idle
    }
}
