import HealthModel

/// What is not known for minutes is an alarm before the day on which it is needed.
extension DecisionEngine {
    /// More than a restart of the services and the first passes of all senses take.
    package static let silencePatience = Duration.seconds(300)

    mutating func trackSilence(_ input: DecisionInput) {
        guard case .view(let view) = input.cluster else { return }
        var silent: [String: MonotonicInstant] = [:]
        // By index: a node's view is large, and this is asked at every step.
        for index in view.nodes.indices {
            let name = view.nodes[index].name
            let isSilent =
                name == view.localNode
                ? input.assessment.health == .unknown
                : view.nodes[index].online
                    && peers[name]?.isFresh(at: input.now, timeToLive: configuration.peerTimeToLive) != true
            if isSilent { silent[name] = unknownSince?[name] ?? input.now }
        }
        unknownSince = silent.isEmpty ? nil : silent
        unprovedSince =
            canBeFenced(input, view) || !view.stonithEnabled || !Self.isServed(without: view.localNode, in: view)
            ? nil : unprovedSince ?? input.now
    }

    /// The gate is asked only where a device or a peer gives a reason for doubt.
    private func canBeFenced(_ input: DecisionInput, _ view: ClusterView) -> Bool {
        let node = view.localNode
        if view.fencePaths.contains(where: { $0.target == node }),
            view.fencePaths.allSatisfy({ $0.proved || $0.target != node }), !anyPeerSays({ $0.cannotFence != nil })
        {
            return true
        }
        return gateKeeper(input, view, source: node).fencePathProved(to: node).verdict == .yes
    }

    /// Fresh or not.
    @inline(__always) func anyPeerSays(_ condition: (PeerStatement) -> Bool) -> Bool {
        peers.values.contains { $0.says(condition) }
    }

    /// The gate would be shut on the day on which this node fails.
    func fencePathAlarm(_ input: DecisionInput, _ view: ClusterView) -> [String] {
        guard let since = unprovedSince, since.age(at: input.now) >= Self.silencePatience else { return [] }
        let path = gateKeeper(input, view, source: view.localNode).fencePathProved(to: view.localNode)
        return ["Nothing would be moved off \(view.localNode), because fencing it is not proved: \(path.evidence)"]
    }

    func silenceAlarms(_ input: DecisionInput, _ view: ClusterView) -> [String] {
        guard let unknownSince else { return [] }
        return unknownSince.sorted { $0.key < $1.key }.compactMap { node, since in
            let age = since.age(at: input.now)
            guard age >= Self.silencePatience else { return nil }
            let minutes = age.wholeMilliseconds / 60_000
            guard node == view.localNode else {
                return "The agent on \(node) has not been heard for \(minutes) min, so that nothing is moved there "
                    + "and it would not switch this node off; on \(node), see systemctl status forewarnd forewarn-actuator"
            }
            let why = input.assessment.senses.filter { $0.freshness != .fresh && $0.freshness != .nothingToSay }
                .compactMap { $0.message.map { $0.hasSuffix(".") ? String($0.dropLast()) : $0 } }
            return "The health of \(node) has been unknown for \(minutes) min, so that nothing is moved to or from it: "
                + (why.isEmpty ? "forewarn status says what is in doubt" : why.joined(separator: "; "))
                + "; see journalctl -u 'forewarn-probe@*'"
        }
    }
}
