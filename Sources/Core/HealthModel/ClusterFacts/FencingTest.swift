/// What came of trying every way to switch one node off, without switching it off: each of its fence devices was asked by
/// the fencer of this node.
package struct FencingTest: Codable, Equatable, Sendable {
    /// One fence device.
    package struct Way: Codable, Hashable, Sendable {
        /// Not a device of anybody's: the node ends itself, by sbd (Pacemaker Explained, "fence_watchdog").
        package static let watchdog = "watchdog"

        package var device: String
        /// In the cluster's fencing topology, from 1. All devices of one level are needed, the next level is used when one
        /// fails (Pacemaker Explained, "Fencing Topologies"). nil without a topology: each device is enough by itself.
        package var level: Int?
        /// Why it does not work, one sentence; nil if it does.
        package var failure: String?
        /// It is ours and has no GUID enrolled: the BMC that answered may be another server's. nil is no.
        package var lacksIdentity: Bool?
        /// `failure` only says that the device could not be tested. nil is no.
        package var isUnverified: Bool?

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

    /// The `probe` of the reports that the daemon makes of these tests. No probe may call itself so.
    package static let probe = "fencing"

    /// As the rules read it.
    package var measurement: Measurement {
        Measurement(
            component: component, states: [!works ? .fencingLost : failures.isEmpty ? .working : .fenceDeviceLost],
            notes: failures.map { "\($0.device): \($0.failure ?? "")" })
    }

    /// What this is a reading of.
    package var component: Component { Component(kind: .fencing, id: target, name: "fencing of \(target)") }

    /// The ways that are enough by themselves, each with the devices that it needs.
    package var levels: [[Way]] { ways.fencingLevels(\.level) }

    /// Whether the target could be switched off now.
    package var works: Bool { levels.contains { $0.allSatisfy { $0.failure == nil } } }
    /// No level is known to work, but one may: its devices could not be tested.
    package var isInconclusive: Bool {
        !works && levels.contains { $0.allSatisfy { $0.failure == nil || $0.isUnverified == true } }
    }
    package var failures: [Way] { ways.filter { $0.failure != nil } }
}

extension StateName {
    /// No way to switch the peer off works.
    package static let fencingLost = StateName("fencing-lost")
    /// A fence device fails beside a way that works.
    package static let fenceDeviceLost = StateName("fence-device-lost")
}

extension Sequence {
    /// Fence devices as the ways that are enough by themselves, in the order of their use: all devices of one level are needed,
    /// and one without a level is a way of its own (Pacemaker Explained, "Fencing Topologies").
    package func fencingLevels(_ level: (Element) -> Int?) -> [[Element]] {
        // Asked at each decision. No key path here: one into a generic type is put together anew at every call.
        let levels = Set(compactMap(level)).sorted()
        return levels.map { number in filter { level($0) == number } } + filter { level($0) == nil }.map { [$0] }
    }
}
