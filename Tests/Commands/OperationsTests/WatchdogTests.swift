import HealthTestKit
import Testing

@testable import Operations

struct WatchdogTests {
    @Test(arguments: [
        ([], []), (["misc/watchdog"], ["watchdog"]),
        (["misc/watchdog", "watchdog/watchdog0"], ["watchdog", "watchdog0"]),
        (["misc/watchdog", "watchdog/watchdog1"], ["watchdog", "watchdog1"]),
    ])
    func theIPMIWatchdogHasNoNumber(entries: [String], usable: [String]) throws {
        let tree = try FixtureTree()
        for entry in entries { try tree.write("", to: entry + "/dev") }
        let found = withExtendedLifetime(tree) { SBDSettings.watchdogs(classes: tree.root) }
        #expect(
            ["watchdog", "watchdog0", "watchdog1"].filter {
                SBDSettings("SBD_WATCHDOG_DEV=/dev/\($0)").feeds(oneOf: found)
            } == usable)
    }
}
