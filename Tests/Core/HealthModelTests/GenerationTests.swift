import HealthModel
import Testing

/// A pair whose CIB is restored from a backup or lost, between moves, crashes and returns.
@Suite struct GenerationTests {
    private struct Pair {
        static let nodes = ["a", "b"]

        /// false as under a stock agent, where only the CIB has a record.
        let hasGenerations: Bool
        /// false if only the CIB knows which copies were left behind.
        var storesAbsences = true
        var record = Succession()
        var backups: [Succession] = [Succession()]
        var instances: [String: Succession.Instance] = ["a": .unpromoted, "b": .unpromoted]
        var stored: [String: Generation] = [:]
        var behind: [String: Set<String>] = [:]
        /// The number of the last write in each copy.
        var writes = ["a": 0, "b": 0]
        var written = 0
        /// The last write of which a node has seen the primary. Nothing can tell it of later ones while it is alone.
        var witnessed = ["a": 0, "b": 0]
        var stalePromotions = 0
        var promotions = 0

        var primary: String? { instances.first { $0.value == .promoted }?.key }
        var online: [String] { Self.nodes.filter { instances[$0] != .offline } }

        mutating func report(_ event: Succession.Event, on node: String) {
            guard hasGenerations else { return record.apply(event, on: node, instances: instances, at: 0) }
            var known = storesAbsences ? behind[node] ?? [] : []
            record.apply(
                event, on: node, holding: &stored[node], behind: &known, isMeasured: true, instances: instances, at: 0)
            behind[node] = known
        }

        /// Pacemaker probes and starts, promotes the preferred copy that is allowed, and the lag resources measure.
        mutating func settle(preferring first: String) {
            for node in online { report(.seen, on: node) }
            for node in online { report(.changed, on: node) }
            for node in [first] + Self.nodes where primary == nil && instances[node] == .unpromoted {
                guard record.mayPromote(node), !record.isReplaced(on: node, holding: stored[node]) else { continue }
                if online.contains(where: { writes[node] ?? 0 < witnessed[$0] ?? 0 }) { stalePromotions += 1 }
                (instances[node], promotions) = (.promoted, promotions + 1)
                report(.promoted, on: node)
            }
            guard let primary else { return }
            written += 1
            writes[primary] = written
            var lag: [String: ReplicaLag] = [:]
            for node in online where instances[node] == .unpromoted { (writes[node], lag[node]) = (written, .current) }
            report(.measuredPrimary(lag, hasQuorumDevice: false), on: primary)
            for node in online {
                report(.seen, on: node)
                witnessed[node] = written
            }
        }

        mutating func step(_ choice: Int, on node: String) {
            switch choice {
            case 0, 1: backups.append(record)
            case 2, 3:
                // Transient attributes outlive a replaced configuration.
                var old = backups[written % backups.count]
                (old.followers, old.lag) = (record.followers, record.lag)
                record = old
            case 4 where online.count == 2:
                instances[node] = .offline
                record.followers.remove(node)
                record.lag[node] = nil
            case 5 where instances[node] != .offline: instances[node] = .stopped
            case 6 where instances[node] == .promoted: instances[node] = .unpromoted
            case 7...9 where [.stopped, .offline, .unstartable].contains(instances[node]):
                instances[node] = .unpromoted
                report(.started, on: node)
            case 10 where [.stopped, .offline].contains(instances[node]):
                // Its probe comes first.
                instances[node] = .stopped
                report(.seen, on: node)
                instances[node] = .unstartable
            default: break
            }
            settle(preferring: node == "a" ? "b" : "a")
        }
    }

    private func histories(hasGenerations: Bool, storesAbsences: Bool = true) -> (
        stale: Int, promotions: Int, down: Int
    ) {
        (1...300).reduce(into: (0, 0, 0)) { sums, seed in
            var (pair, state) = (Pair(hasGenerations: hasGenerations, storesAbsences: storesAbsences), UInt64(seed))
            pair.settle(preferring: "a")
            for _ in 0..<40 {
                state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
                pair.step(Int(state >> 40) % 11, on: Pair.nodes[Int(state >> 33) % 2])
            }
            for node in Pair.nodes { pair.step(7, on: node) }
            sums = (sums.0 + pair.stalePromotions, sums.1 + pair.promotions, sums.2 + (pair.primary == nil ? 1 : 0))
        }
    }

    @Test func noRestoredCIBPromotesAnOldCopyOrKeepsTheNewestDown() {
        let result = histories(hasGenerations: true)
        #expect(result.stale == 0 && result.down == 0 && result.promotions > 1000, "\(result)")
    }

    @Test func withoutGenerationsTheSameHistoriesLoseData() {
        #expect(histories(hasGenerations: false).stale > 10)
    }

    @Test func withoutStoredAbsencesAStaleCopyReplacesAPrimaryThatCannotStart() {
        #expect(histories(hasGenerations: true, storesAbsences: false).stale > 0)
    }

    @Test func aReplacedDataDirectoryIsNotTheLastPrimary() {
        var pair = Pair(hasGenerations: true)
        pair.settle(preferring: "a")
        (pair.instances["a"], pair.stored["a"]) = (.stopped, nil)
        pair.report(.seen, on: "a")
        #expect(pair.record.isReplaced(on: "a", holding: pair.stored["a"]))
        pair.report(.overridden, on: "a")
        #expect(!pair.record.isReplaced(on: "a", holding: pair.stored["a"]))
    }

    @Test(arguments: [true, false]) func aBackupOfThePrimaryIsOlderThanItsDirectory(isHot: Bool) {
        var pair = Pair(hasGenerations: true)
        pair.settle(preferring: "a")
        var backup = pair.stored["a"]
        for round in 0..<(isHot ? 1 : 2) {
            if round > 0 {
                (backup, pair.instances["a"]) = (pair.stored["a"], .unpromoted)
                pair.settle(preferring: "a")
            }
            pair.instances["a"] = .stopped
            pair.report(.stopped, on: "a")
            #expect(!pair.record.isReplaced(on: "a", holding: pair.stored["a"]))
        }
        pair.stored["a"] = backup
        #expect(pair.record.isReplaced(on: "a", holding: backup) && !pair.record.isUnknown(pair.stored["b"]))
        pair.report(.overridden, on: "a")
        pair.report(.seen, on: "b")
        #expect(pair.record.isUnknown(pair.stored["b"]), "it has writes that the backup lacks")
        #expect(Generation(text: pair.record.generation?.text) == pair.record.generation)
    }

    @Test func copiesThatWerePromotedApartDoNotIncludeEachOther() {
        let first = Generation(promoting: "a", after: [])
        let (left, right) = (Generation(promoting: "b", after: [first]), Generation(promoting: "a", after: [first]))
        #expect(left.includes(first) && !left.includes(right) && !right.includes(left))
        #expect(Generation(text: left.text + "\n") == left && left.text == "b a=1 b=1")
    }

    @Test(arguments: ["", "a", "a b=1", "a a=-1", "a a=1=2", "a a=99999999999"])
    func damagedTextIsNoGeneration(text: String) { #expect(Generation(text: text) == nil) }
}
