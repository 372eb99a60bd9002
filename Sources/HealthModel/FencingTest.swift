/// What came of trying every way to switch one node off, without switching it off: each of its fence devices was asked by
/// the fencer of this node.
package struct FencingTest: Codable, Equatable, Sendable {
    /// One fence device.
    package struct Way: Codable, Hashable, Sendable {
        package var device: String
        /// In the cluster's fencing topology, from 1. All devices of one level are needed, the next level is used when one
        /// fails (Pacemaker Explained, "Fencing Topologies"). nil without a topology: each device is enough by itself.
        package var level: Int?
        /// Why it does not work, one sentence; nil if it does.
        package var failure: String?

        package init(device: String, level: Int?, failure: String?) {
            self.device = device
            self.level = level
            self.failure = failure
        }
    }

    package var target: String
    /// When the first device was asked.
    package var testedAt: MonotonicInstant
    /// In the order in which Pacemaker would use them.
    package var ways: [Way]

    package init(target: String, testedAt: MonotonicInstant, ways: [Way]) {
        self.target = target
        self.testedAt = testedAt
        self.ways = ways
    }

    /// What this is a reading of. It takes nothing from the score: a node that cannot fence its peer is no worse a place.
    package var component: Component { Component(kind: .fencing, id: target, name: "fencing of \(target)") }

    /// The ways that are enough by themselves, each with the devices that it needs.
    package var levels: [[Way]] { ways.fencingLevels(\.level) }

    /// Whether the target could be switched off now.
    package var works: Bool { levels.contains { $0.allSatisfy { $0.failure == nil } } }
    package var failures: [Way] { ways.filter { $0.failure != nil } }
}

extension Sequence {
    /// Fence devices as the ways that are enough by themselves, in the order of their use: all devices of one level are needed,
    /// and one without a level is a way of its own (Pacemaker Explained, "Fencing Topologies").
    package func fencingLevels(_ level: (Element) -> Int?) -> [[Element]] {
        Dictionary(grouping: filter { level($0) != nil }) { level($0) ?? 0 }.sorted { $0.key < $1.key }.map(\.value)
            + filter { level($0) == nil }.map { [$0] }
    }
}
