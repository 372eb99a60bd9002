package import HealthModel

/// Whether this node could switch another one off, as it last tried without doing it.
package struct FencingTestDocument: Codable, Equatable, Sendable {
    package struct Way: Codable, Equatable, Sendable {
        package var device: String
        /// Of the fencing topology; nil without one.
        package var level: Int?
        package var works: Bool
        /// Why it does not, one sentence.
        package var failure: String?
        /// No GUID is enrolled, so that the test did not prove whose BMC answered. nil is no.
        package var lacksIdentity: Bool?
        /// `failure` only says that the device could not be tested. nil is no.
        package var isUnverified: Bool?
    }

    package var component: Component
    package var target: String
    package var works: Bool
    package var ageMilliseconds: Int64
    /// In the order in which Pacemaker would use them.
    package var ways: [Way]
    /// How many of them, each with all the devices that it needs, are enough by themselves.
    package var levels: Int

    package init(_ test: FencingTest, at now: MonotonicInstant) {
        component = test.component
        target = test.target
        works = test.works
        ageMilliseconds = test.testedAt.age(at: now).wholeMilliseconds
        ways = test.ways.map {
            Way(
                device: $0.device, level: $0.level, works: $0.failure == nil, failure: $0.failure,
                lacksIdentity: $0.lacksIdentity, isUnverified: $0.isUnverified)
        }
        levels = test.levels.count
    }

    /// The results, without the time.
    var test: FencingTest {
        let results: [FencingTest.Way] = ways.map { way in
            var result: FencingTest.Way = FencingTest.Way(device: way.device, level: way.level, failure: way.failure)
            result.isUnverified = way.isUnverified
            return result
        }
        return FencingTest(target: target, testedAt: MonotonicInstant(nanoseconds: 0), ways: results)
    }
}

package enum FencingTestText {
    /// The question that an operator has, and its answer.
    package static func line(_ test: FencingTestDocument) -> String {
        let ago = AgeText.ago(test.ageMilliseconds)
        let broken = test.ways.filter { !$0.works }
            .map { "\($0.device) does not work: \($0.failure ?? "no reason given")" }.joined(separator: " ")
        guard test.works else {
            let why = test.ways.isEmpty ? "no fence device targets it" : broken
            return "fencing   test of \(test.target) FAILED (\(why))\(ago)"
        }
        let sound = test.ways.filter(\.works)
            .map { $0.device == FencingTest.Way.watchdog ? "the watchdog, as configured and not tried" : $0.device }
            .joined(separator: ", ")
        let rest = broken.isEmpty ? (test.levels > 1 ? "" : "; no fallback device") : "; \(broken)"
        let doubt =
            test.ways.contains { $0.works && $0.lacksIdentity == true }
            ? "; the BMC's identity is NOT verified: run forewarn bmc enrol \(test.target)" : ""
        return "fencing   test of \(test.target) passed (\(sound)\(rest))\(ago)\(doubt)"
    }
}
