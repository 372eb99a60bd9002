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
        guard !cutsStorage, !isRandom else { return false }
        let times: [Duration] = nodes.map { powerOffTime(of: $0) ?? .zero }
        guard !usesHeadStart else { return closestWaits < FencingDelays.pause + min(times[0], times[1]) }
        return !delays.isSafe(favoured: times[0], other: times[1], skew: FencingDelays.pause)
    }

    package var usesHeadStart: Bool { nodes.flatMap(firstDevices).contains { $0.headStart != nil } }

    package var hasPacemakerDelays: Bool {
        isRandom || fencing.priorityDelay > .zero
            || nodes.contains { node in firstDevices(for: node).contains { $0.baseDelay(for: node) > .zero } }
    }

    /// The least difference between the two nodes' waits, whatever is skipped and whichever has the priority delay.
    package var closestWaits: Duration {
        let waits: [[Duration]] = nodes.map { node in
            let optional: Duration = firstDevices(for: node).first { $0.headStart == "auto" }?.agentDelay ?? .zero
            return [delay(for: node), delay(for: node) - optional].flatMap { [$0, $0 + fencing.priorityDelay] }
        }
        return waits[0].flatMap { first in waits[1].map { max(first - $0, $0 - first) } }.min() ?? .zero
    }

    /// What a margin has to cover.
    package func slowestPowerOff(of node: String, assuming assumed: Duration = FencingDelays.assumedPowerOffTime)
        -> Duration
    {
        max(powerOffTime(of: node) ?? assumed, fallbackTime(of: node) ?? .zero)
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
