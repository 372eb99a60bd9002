package import HealthModel

/// What is known of this node's ability to switch its peers off, and when it has to be tried again. Pure; time is a parameter.
package struct FencingBook: Sendable {
    /// Between two tests while every way works.
    package static let interval = Duration.seconds(300)
    /// While something failed in one of the last tests, or nothing is known yet: a wrong password is found within minutes.
    package static let closeInterval = Duration.seconds(60)
    /// So many failures in a row are an alarm: a BMC that is being reset is none.
    package static let patience = 2

    private struct Entry {
        var test: FencingTest
        /// Tests in a row without any way that works.
        var lost = 0
        /// Tests in a row in which a way failed beside another that works.
        var partial = 0
        /// Tests since something failed.
        var sound = 0
    }

    private var entries: [String: Entry] = [:]

    package init() {}

    /// The newest test of each node, in order of name.
    package var tests: [FencingTest] { entries.values.map(\.test).sorted { $0.target < $1.target } }

    /// Nodes that this one could not switch off by any device that is meant for them, in order of name. One without a device
    /// of its own may have one that Pacemaker finds by asking it, so nothing is said of that.
    package var unable: [String] {
        entries.filter { $0.value.lost >= FencingBook.patience && !$0.value.test.ways.isEmpty }.keys.sorted()
    }

    /// - Returns: false for a test that it has taken before.
    @discardableResult
    package mutating func took(_ test: FencingTest) -> Bool {
        guard entries[test.target]?.test.testedAt != test.testedAt else { return false }
        var entry = entries[test.target] ?? Entry(test: test, sound: FencingBook.patience)
        entry.test = test
        entry.lost = test.works ? 0 : entry.lost + 1
        entry.partial = test.works && !test.failures.isEmpty ? entry.partial + 1 : 0
        entry.sound = test.failures.isEmpty && !test.ways.isEmpty ? entry.sound + 1 : 0
        entries[test.target] = entry
        return true
    }

    /// Nodes that left the cluster's configuration are forgotten.
    /// - Returns: whether any was.
    @discardableResult
    package mutating func keep(_ nodes: [String]) -> Bool {
        let count: Int = entries.count
        entries = entries.filter { nodes.contains($0.key) }
        return entries.count < count
    }

    /// Test results reach the assessor and the history as a probe's readings do.
    static func report(_ tests: [FencingTest], at time: Moment, isSweep: Bool) -> ProbeReport {
        ProbeReport(
            probe: FencingTest.probe, source: "stonith_admin", sequence: 0, observedAt: time.instant,
            wallTime: time.wall, durationMilliseconds: 0, outcome: .complete,
            readings: tests.map { .measurement($0.measurement) }, sweep: isSweep)
    }

    func alarms(of local: String) -> [Alarm] {
        entries.sorted { $0.key < $1.key }.compactMap { node, entry in
            alarm(for: node, of: local).map {
                entry.lost >= FencingBook.patience
                    ? Alarm(
                        .fencingTestFailed, subject: node, .critical, $0,
                        affects: entry.test.isInconclusive ? nil : .both)
                    : Alarm(.fenceDeviceFailed, subject: node, .warning, $0)
            }
        }
    }

    /// When this node has to be tried again.
    package func due(_ node: String, at now: MonotonicInstant) -> MonotonicInstant {
        guard let entry = entries[node] else { return now }
        return entry.test.testedAt.advanced(
            by: entry.sound > FencingBook.patience ? FencingBook.interval : FencingBook.closeInterval)
    }

    /// One sentence: what, where, what to do; nil while it works.
    package func alarm(for node: String, of local: String) -> String? {
        guard let entry = entries[node] else { return nil }
        let failures = entry.test.failures.map { "\($0.device): \($0.failure ?? "")" }.joined(separator: " ")
        guard entry.lost >= FencingBook.patience else {
            // The second way is for the day on which the first one dies with the node.
            return entry.partial >= FencingBook.patience
                ? "\(local) can fence \(node), but not with every configured device: \(failures)" : nil
        }
        if entry.test.isInconclusive {
            return
                "\(local) cannot verify that it can fence \(node), so \(node) is evacuated only for an urgent fault: \(failures)"
        }
        return
            "\(local) cannot fence \(node), so its services would not fail over if it crashed: \(failures)\(failures.hasSuffix(".") ? "" : ".") "
            + "After a crash: \(ManualFencing.steps(for: node))"
    }
}
