internal import HealthModel

/// The configured race of a pair whose nodes lose contact and try to fence each other.
package struct SplitRace {
    private let fencing: FencingConfiguration
    /// The node whose fencing waits longer comes first.
    package private(set) var nodes: [String]

    /// nil unless it is a pair with a device for each node.
    package init?(_ fencing: FencingConfiguration) {
        self.fencing = fencing
        nodes = fencing.nodes
        guard nodes.count == 2, nodes.allSatisfy({ !firstDevices(for: $0).isEmpty }) else { return nil }
        if delay(for: nodes[1]) > delay(for: nodes[0]) { nodes.reverse() }
    }

    package var delays: FencingDelays {
        FencingDelays(base: delay(for: nodes[0]) - delay(for: nodes[1]), priority: fencing.priorityDelay)
    }

    /// With no-quorum-policy=ignore the side without quorum fences too.
    package var respectsQuorum: Bool { fencing.cib.options["no-quorum-policy"]?.lowercased() != "ignore" }

    /// Whichever node is cut off from the disks first can no longer cut off the other.
    package var cutsStorage: Bool {
        nodes.flatMap(firstDevices).allSatisfy { $0.kind == .storage || $0.needsUnfencing }
    }

    package var isRandom: Bool { nodes.flatMap(firstDevices).contains { $0.randomDelay > .zero } }

    /// The delays are too close together even for a punctual timer and for unmeasured devices that take no time.
    package var isCertainlyUnsafe: Bool {
        !cutsStorage && !isRandom
            && !delays.isSafe(
                favoured: powerOffTime(of: nodes[0]) ?? .zero, other: powerOffTime(of: nodes[1]) ?? .zero,
                skew: FencingDelays.pause)
    }

    /// The devices that Pacemaker tries first: all of the lowest level in turn, or without levels any one.
    package func firstDevices(for node: String) -> [ConfiguredDevice] {
        let levels: [[FencingConfiguration.Way]] = fencing.usableLevels(for: node)
        return (hasLevels(node) ? levels.first ?? [] : levels.flatMap { $0 }).compactMap(\.device)
    }

    package func hasLevels(_ node: String) -> Bool { fencing.attempts(on: node).first?.level != nil }

    package func delay(for node: String) -> Duration {
        let each: [Duration] = firstDevices(for: node).map { $0.delay(for: node) }
        return hasLevels(node) ? each.reduce(.zero, +) : each.min() ?? .zero
    }

    /// Until the next level has stopped a node whose BMC is silent; nil unless the first level gives up quickly.
    ///
    /// The delays are paid once, before the first level, so a margin must cover this too. Otherwise the loser's command to a
    /// working BMC could cross the winner's to the outlets. It assumes 1.5 s for each outlet, and 3 s for sbd to read its message.
    package func fallbackTime(of node: String) -> Duration? {
        guard hasLevels(node), let silence = firstDevices(for: node).first?.seconds("contact_timeout"), silence > .zero,
            let next = fencing.usableLevels(for: node).dropFirst().first
        else { return nil }
        return next.compactMap(\.device).map { $0.delay(for: node) + .milliseconds($0.kind == .sbd ? 3000 : 1500) }
            .reduce(silence, +)
    }

    package func powerOffTime(of node: String) -> Duration? {
        let each: [Duration?] = firstDevices(for: node).map(\.powerOffTime)
        return each.contains(nil) ? nil : each.compactMap { $0 }.reduce(.zero, +)
    }
}
