import PowerControl
import Testing

/// Redfish with the default options, at the speeds of real BMCs, on a virtual clock.
@Suite struct SlowRedfishTests {
    static let latencies: [Double] = [0.3, 1.5, 4]

    /// Runs `check` without a 503, and then with one at each request of that run; with and without `systems_uri`.
    private func withOne503(_ latency: Double, isOn: Bool, _ check: (ScriptedRedfish, Comment) -> Void) {
        for options in [["systems_uri": ScriptedRedfish.system], [:]] {
            var requests: Int = 0
            var busy: Int = 0
            repeat {
                let bmc: ScriptedRedfish = ScriptedRedfish(latency: latency, isOn: isOn)
                bmc.options = options
                bmc.isBusy = { [busy] in $0 == busy }
                check(bmc, "503 at request \(busy), options \(options)")
                if busy == 0 { requests = bmc.requests.count }
                busy += 1
            } while busy <= requests
        }
    }

    @Test(arguments: latencies, [0, 6, 11]) func fencesARunningServer(latency: Double, cutTakes: Int) {
        withOne503(latency, isOn: true) { bmc, which in
            bmc.cutTakes = .seconds(cutTakes)
            #expect((try? bmc.controller().off()) == .poweredOff, which)
            #expect(bmc.isOff && bmc.isWithinLimit(of: "off"), which)
        }
    }

    @Test(arguments: latencies) func fencesAServerThatIsAlreadyOff(latency: Double) {
        withOne503(latency, isOn: false) { bmc, which in
            #expect((try? bmc.controller().off()) == .alreadyOff, which)
            #expect(bmc.isWithinLimit(of: "off"), which)
            // I4: the BMC may have restarted at the 503, so the whole wait follows it.
            #expect(bmc.elapsed >= (bmc.busyAt.last ?? .zero) + .seconds(30), which)
        }
    }

    @Test(arguments: latencies, [true, false]) func reboots(latency: Double, isOn: Bool) {
        withOne503(latency, isOn: isOn) { bmc, which in
            let outcome: PowerController.RebootOutcome? = try? bmc.controller().reboot()
            #expect(outcome != nil && outcome?.powerUpFailure == nil, which)
            #expect(!bmc.isOff && bmc.isWithinLimit(of: "reboot"), which)
        }
    }

    @Test(arguments: latencies, [true, false]) func readsTheStatus(latency: Double, isOn: Bool) {
        withOne503(latency, isOn: isOn) { bmc, which in
            #expect((try? bmc.controller().status()) == (isOn ? .on : .off), which)
            #expect(bmc.isWithinLimit(of: "monitor"), which)
        }
    }

    @Test(arguments: latencies, [true, false]) func fencesWithSessionLogins(latency: Double, isOn: Bool) throws {
        let bmc: ScriptedRedfish = ScriptedRedfish(latency: latency, isOn: isOn)
        bmc.needsSession = true
        _ = try bmc.controller().off()
        #expect(bmc.isOff && bmc.isWithinLimit(of: "off"))
        #expect(bmc.requests.count { $0 == "POST SessionService" } == 2)
    }

    /// The setting that the manual advises for this case.
    @Test func aLongerPowerTimeoutCoversSessionLoginsAndA503() {
        for busy in 1...20 {
            let bmc: ScriptedRedfish = ScriptedRedfish(latency: 4, isOn: false)
            bmc.needsSession = true
            bmc.options = ["power_timeout": "180"]
            bmc.isBusy = { $0 == busy }
            #expect((try? bmc.controller().off()) == .alreadyOff, "503 at request \(busy)")
        }
    }

    @Test(arguments: latencies, ["On", "Off"]) func i4ACachedStateIsWaitedOut(latency: Double, state: String) {
        for seconds in [1, 10, 20, 30] {
            withOne503(latency, isOn: true) { bmc, which in
                bmc.stale = (state, .zero ..< .seconds(seconds))
                bmc.cutTakes = .seconds(5)
                #expect((try? bmc.controller().off()) != nil, "stale for \(seconds) s, \(which)")
                #expect(bmc.isOff && bmc.isWithinLimit(of: "off"), "stale for \(seconds) s, \(which)")
            }
        }
    }

    /// The BMC restarts at the 503, in the middle of the wait, and then reports "off" for another 25 s.
    @Test(arguments: latencies) func i4A503RestartsTheWait(latency: Double) throws {
        let bmc: ScriptedRedfish = ScriptedRedfish(latency: latency, isOn: true)
        bmc.stale = ("Off", .zero ..< .seconds(50))
        bmc.isBusy = { [unowned bmc] _ in bmc.busyAt.isEmpty && bmc.elapsed >= .seconds(25) }
        #expect(try bmc.controller().off() == .poweredOff)
        #expect(bmc.isOff)
    }

    @Test(arguments: [3.9, 8]) func i4NoPauseIsLongEnoughToHideARestart(latency: Double) throws {
        let bmc: ScriptedRedfish = ScriptedRedfish(latency: latency, isOn: false)
        var sentAt: [Duration] = []
        bmc.isBusy = { [unowned bmc] _ in
            sentAt.append(bmc.elapsed)
            return false
        }
        #expect(try bmc.controller().off() == .alreadyOff)
        #expect(zip(sentAt, sentAt.dropFirst()).allSatisfy { $1 - $0 <= bmc.latency + .seconds(5) })
    }

    @Test(arguments: latencies, ["off", "reboot"]) func repeatedFailuresEndAtTheLimit(latency: Double, action: String)
        throws
    {
        let bmc: ScriptedRedfish = ScriptedRedfish(latency: latency, isOn: false)
        bmc.isBusy = { $0.isMultiple(of: 7) }
        let controller: PowerController = try bmc.controller()
        let code: PowerError.Code? =
            action == "off" ? failure { try controller.off() } : failure { try controller.reboot() }
        // The request that the deadline cuts short is not the cause.
        #expect([.busy, .commandRejected, .notConfirmed].contains(code))
        #expect(bmc.isWithinLimit(of: "off"))
    }

    @Test(arguments: [("", 45), ("8", 8), ("200", 200)]) func aDeadBMCFailsAtPowerTimeout(option: String, seconds: Int)
        throws
    {
        let bmc: ScriptedRedfish = ScriptedRedfish(latency: 0.3, isOn: true)
        bmc.silentFrom = .zero
        bmc.options["power_timeout"] = option
        #expect(failure { try bmc.controller().off() } == .timeout)
        #expect(bmc.elapsed == .seconds(seconds))
        #expect(failure { try bmc.controller().status() } == .timeout)
        #expect(bmc.elapsed == .seconds(seconds + 10))
    }

    @Test(arguments: latencies) func aBMCThatFallsSilentDuringTheWaitFails(latency: Double) {
        let bmc: ScriptedRedfish = ScriptedRedfish(latency: latency, isOn: false)
        bmc.silentFrom = .seconds(20)
        #expect(failure { try bmc.controller().off() } == .timeout)
        #expect(bmc.elapsed <= .seconds(50 + 12 * latency))
    }

    @Test func aLongerPowerTimeoutWaitsForASlowChassis() throws {
        let bmc: ScriptedRedfish = ScriptedRedfish(latency: 1.5, isOn: true)
        bmc.cutTakes = .seconds(170)
        #expect(failure { try bmc.controller().off() } == .notConfirmed)
        #expect(bmc.elapsed == .seconds(60))
        bmc.options["power_timeout"] = "130"
        #expect(try bmc.controller().off() == .poweredOff)
    }

    @Test func sendsNoNeedlessRequest() throws {
        let reading: [String] = ["GET Systems", "GET Chassis"]
        for (isOn, readings) in [(true, 3), (false, 5)] {
            let bmc: ScriptedRedfish = ScriptedRedfish(latency: 4, isOn: isOn)
            _ = try bmc.controller().off()
            #expect(bmc.requests == ["GET Systems", "POST Systems"] + repeatElement(reading, count: readings).joined())
        }
    }

    @Test func theTimeUntilOffLeavesOutTheConfirmation() throws {
        let bmc: ScriptedRedfish = ScriptedRedfish(latency: 1.5, isOn: true)
        let off: PowerController.MeasuredOff = try bmc.controller().measureOff()
        #expect(off.untilOff == .seconds(6) && off.untilConfirmed == bmc.elapsed && bmc.elapsed > .seconds(12))
        // An "off" that "on" follows does not count.
        let bouncing: ScriptedBMC = ScriptedBMC(.on, .off, .on, .off, .off)
        #expect(try bouncing.controller.measureOff().untilOff == bouncing.offReadings[1].answeredAt)
    }
}
