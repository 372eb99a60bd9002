import Testing

@testable import PowerControl

/// Configurations that work with fence_ipmilan.
@Suite struct IPMILANReplacementTests {
    private func run(_ bmc: WireBMC, _ options: String) async throws -> AgentProcess.Result {
        try await AgentProcess.run(
            AgentProcess.agent,
            input: "ip=\(bmc.address) username=fence password=fencepass \(options)".replacing(" ", with: "\n"))
    }

    @Test(arguments: ["lanplus=1 auth=password", "lanplus=1 auth=md5", "power_wait=4 power_timeout=4"])
    func fences(options: String) async throws {
        try await WireBMC.with { bmc in
            let result = try await run(bmc, "action=off \(options)")
            #expect(result.output == "Success: Powered OFF\n", "\(result.errors)")
            #expect(!bmc.isOn)
        }
    }

    @Test(arguments: [5, 20, 60]) func powerWaitDoesNotUseUpTheTimeouts(seconds: Int) throws {
        let bmc = ScriptedBMC(.on, .off, .off, .off, .on)
        bmc.timing.powerWait = .seconds(seconds)
        #expect(try bmc.controller.reboot().powerUpFailure == nil)
    }

    @Test func aRebootWithPowerWaitDoesNotWarn() async throws {
        try await WireBMC.with { bmc in
            let result = try await run(bmc, "action=reboot power_wait=5")
            #expect(result.output == "Success: Rebooted\n")
            #expect(result.errors.isEmpty)
            #expect(bmc.isOn && bmc.openSessions == 0)
        }
    }

    @Test(arguments: ["monitor", "status"]) func aSlowBMCIsReadWithTheDefaults(action: String) async throws {
        try await WireBMC.with(WireBMC.Script(latency: 600)) { bmc in
            let result = try await run(bmc, "action=\(action) bmc_identity=\(BMCPin.test)")
            #expect(result.code == 0, "\(result.errors)")
        }
    }
}
