import HealthModel
import Testing

@testable import UPSProbe

/// The `ups` drill reads a real NUT server.
@Suite struct UPSFeedsTests {
    private func states(_ feeds: inout UPSFeeds, _ statuses: String?..., second: Int64 = 0) -> [[String]] {
        let answers = statuses.map { text -> UPSFeeds.Answer in
            text.flatMap { UPSStatus(Array("ups.status: \($0)\n".utf8)) }.map { .status($0) } ?? .failure("Data stale")
        }
        return feeds.measurements(
            Dictionary(uniqueKeysWithValues: zip(["a", "b"], answers)),
            at: MonotonicInstant(nanoseconds: second * 1_000_000_000)
        ).map {
            $0.states.map(\.rawValue)
        }
    }

    @Test(arguments: [
        ("OL CHRG", ["working"]), ("OL DISCHRG", ["working"]), ("OB LB CAL", ["working"]), ("OL OFF", ["working"]),
        ("OL\nbattery.runtime: 60", ["working"]), ("OL LB", ["low-battery", "working"]),
        ("ALARM OL RB", ["battery-failed", "working"]), ("OB\nbattery.runtime: 301", ["on-battery"]),
        ("OB\nbattery.runtime: 0", ["on-battery"]), ("OB\nbattery.runtime: nan", ["on-battery"]),
        ("OB\nbattery.runtime: 0300.00", ["low-battery", "on-battery"]), ("OB LB", ["low-battery", "on-battery"]),
        ("FSD OB", ["low-battery", "on-battery"]), ("OFF", ["feed-lost"]), ("WAIT", []), ("OB OFF OB", ["on-battery"]),
    ])
    func oneUPS(status: String, expected: [String]) {
        var feeds = UPSFeeds(minimumRuntime: .seconds(300))
        _ = states(&feeds, status)
        #expect(states(&feeds, status, second: 30) == [expected])
    }

    @Test func aSelfTestWithAShortRuntimeIsNoEmptyBattery() {
        var feeds = UPSFeeds(minimumRuntime: .seconds(300))
        for start: Int64 in [0, 100] {
            #expect(states(&feeds, "OB\nbattery.runtime: 280", second: start) == [["on-battery"]])
            #expect(states(&feeds, "OB\nbattery.runtime: 270", second: start + 10) == [["on-battery"]])
            _ = states(&feeds, "OL", second: start + 15)
        }
    }

    @Test func theNodeIsOnBatteryOnlyWhenEveryUPSIs() {
        var feeds = UPSFeeds(minimumRuntime: .seconds(300))
        #expect(states(&feeds, "OB LB", "OL") == [["feed-lost"], ["working"]])
        #expect(states(&feeds, "OB LB", nil) == [["feed-lost"], []], "the silent one may have mains power")
        #expect(states(&feeds, "OB LB", "OB") == [["on-battery"], ["on-battery"]])
        #expect(states(&feeds, nil, "OB LB") == [[], ["low-battery", "on-battery"]], "the first has run empty")
        #expect(states(&feeds, nil, "OL") == [[], ["working"]])
        #expect(states(&feeds, nil, "OB LB") == [[], ["feed-lost"]], "an earlier outage says nothing of this one")
    }
}
