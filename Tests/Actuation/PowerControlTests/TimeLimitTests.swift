import PowerControl
import Testing

@Suite struct TimeLimitTests {
    /// The limits of off, reboot and monitor in seconds.
    private func limits(_ options: [String: String]) -> [Int64] {
        ["off", "reboot", "monitor"].map { FenceDevice.timeLimit(ofAction: $0, options: options).components.seconds }
    }

    @Test func theDefaultsDependOnTheTransport() {
        #expect(limits([:]) == [23, 38, 18])
        #expect(limits(["transport": "redfish"]) == [123, 163, 43])
        #expect(limits(["systems_uri": "/redfish/v1/Systems/1"]) == [123, 163, 43])
    }

    @Test func theTimingOptionsCountExceptDelay() {
        #expect(limits(["power_timeout": "60", "login_timeout": "20", "power_wait": "4"]) == [67, 131, 63])
        #expect(limits(["transport": "redfish", "power_timeout": "200"]) == [203, 243, 43])
        #expect(limits(["transport": "redfish", "power_cache_time": "0"]) == [63, 103, 43])
        #expect(limits(["password_script": "/nonexistent", "delay": "30"]) == [28, 43, 23])
    }

    @Test func anUnusableValueCountsAsItsDefault() {
        #expect(limits(["power_timeout": "60", "login_timeout": "soon", "transport": "serial"]) == [63, 78, 18])
        #expect(limits(["power_timeout": "0", "power_wait": "-1"]) == limits([:]))
        #expect(FenceDevice.timeLimit(ofAction: "cycle", options: [:]) == .seconds(38))
    }
}
