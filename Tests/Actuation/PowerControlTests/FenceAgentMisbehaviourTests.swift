import HealthTestKit
import LinuxAccess
import Testing

/// The built agent against every way in which a BMC misbehaves: each has a result and an exit code (docs/reference/fence-agent.md). What
/// ipmi_sim can be made to do is in FenceAgentTests; here a BMC of our own does the rest, with the default cipher suite.
@Suite struct FenceAgentMisbehaviourTests {
    private func run(_ bmc: WireBMC, _ action: String, _ more: String = "") async throws -> AgentProcess.Result {
        try await AgentProcess.run(
            AgentProcess.agent,
            input: "ip=\(bmc.address)\nusername=fence\npassword=fencepass\naction=\(action)\n\(more)\n")
    }

    private func script(_ change: (inout WireBMC.Script) -> Void) -> WireBMC.Script {
        var script = WireBMC.Script()
        change(&script)
        return script
    }

    private func expect(
        _ bmc: WireBMC, _ action: String, _ more: String, _ words: String, code: Int32 = 0
    ) async throws {
        let result = try await run(bmc, action, more)
        #expect(result.code == code, "\(result.errors)")
        #expect(result.output == words)
    }

    /// Off was done, proven and told, and no session is left.
    private func expectOff(_ result: AgentProcess.Result, _ bmc: WireBMC, _ words: String = "Success: Powered OFF\n") {
        #expect(result.code == 0, "\(result.errors)")
        #expect(result.output == words)
        #expect(!bmc.isOn)
        #expect(bmc.openSessions == 0)
    }

    private func expectFailure(_ result: AgentProcess.Result, _ bmc: WireBMC, _ words: String) {
        #expect(result.code == 1)
        #expect(result.output.isEmpty)
        #expect(result.errors.contains(words), "\(result.errors)")
        #expect(result.duration < 15)
    }

    @Test func thisBMCIsARealOne() async throws {
        for cipher in RMCPCipher.allCases {
            try await WireBMC.with(script { $0.ciphers = [cipher] }) { bmc in
                let more = "cipher=\(cipher.rawValue)"
                try await expect(bmc, "status", more, "Status: ON\n")
                expectOff(try await run(bmc, "off", more), bmc)
                try await expect(bmc, "status", more, "Status: OFF\n", code: 2)
                try await expect(bmc, "on", more, "Success: Powered ON\n")
                let login = "ip=\(bmc.address)\nusername=fence\npassword=wr0ng\n\(more)\naction=off\n"
                let wrong = try await AgentProcess.run(AgentProcess.agent, input: login)
                expectFailure(wrong, bmc, "does not accept the password")
                #expect(bmc.isOn)
            }
        }
    }

    // MARK: - Login

    @Test func cipherSuite3IsUsedOnlyWhereThatIsAllowed() async throws {
        try await WireBMC.with(script { $0.ciphers = [.sha1] }) { bmc in
            expectFailure(try await run(bmc, "off"), bmc, "does not support the cipher suite")
            expectFailure(try await run(bmc, "off", "allow_cipher_downgrade=0"), bmc, "cipher suite 17")
            #expect(bmc.isOn)
            let result = try await run(bmc, "off", "allow_cipher_downgrade=1\nverbose=1")
            expectOff(result, bmc)
            #expect(result.errors.contains("does not take cipher suite 17; going on with 3"))
        }
        // Not below 3, and not where the better one is taken.
        try await WireBMC.with(script { $0.ciphers = [] }) { bmc in
            expectFailure(
                try await run(bmc, "off", "allow_cipher_downgrade=1"), bmc, "does not support the cipher suite")
        }
        try await WireBMC.with { bmc in
            let result = try await run(bmc, "status", "allow_cipher_downgrade=1\nverbose=1")
            #expect(result.code == 0)
            #expect(!result.errors.contains("going on with"))
        }
    }

    @Test func theKeyIsTakenAsTextAndInHexadecimal() async throws {
        try await WireBMC.with(script { $0.key = Array("k g = 1".utf8) }) { bmc in
            try await expect(bmc, "status", "kg=k g = 1", "Status: ON\n")
            try await expect(bmc, "status", "hexadecimal_kg=0x6b2067203d2031", "Status: ON\n")
            for wrong in ["", "kg=k g = 2", "hexadecimal_kg=6b"] {
                expectFailure(try await run(bmc, "off", wrong), bmc, "does not accept the key K_g")
            }
            #expect(bmc.isOn)
        }
    }

    @Test func aBMCThatIsOutOfSessionsIsAskedUntilThereIsOne() async throws {
        try await WireBMC.with(script { $0.refusals = 5 }) { bmc in
            expectOff(try await run(bmc, "off"), bmc)
        }
        try await WireBMC.with(script { $0.refusals = .max }) { bmc in
            expectFailure(try await run(bmc, "off", "power_timeout=2"), bmc, "is busy or has no free session")
            #expect(bmc.isOn)
        }
    }

    // MARK: - The network

    @Test func slowAnswersAreWaitedFor() async throws {
        try await WireBMC.with(script { $0.latency = 150 }) { bmc in
            expectOff(try await run(bmc, "off"), bmc)
        }
    }

    /// FreeIPMI drops every answer but that to its newest question: one that was repeated too soon is never answered.
    @Test func aBMCThatTakesLongForEachAnswerIsFencedInTheDefaultTimes() async throws {
        try await WireBMC.with(script { $0.latency = 600 }) { bmc in
            try await expect(bmc, "status", "login_timeout=10", "Status: ON\n")
            expectOff(try await run(bmc, "off"), bmc)
        }
    }

    /// The answer "on" comes after FreeIPMI has asked again, and is dropped; the answer to the repeated question is "off".
    @Test func anAnswerThatWasDroppedMayHaveBeenOn() async throws {
        let late = script {
            $0.readings = [0, 0, 1, 0, 1]
            $0.readingLatencies = [0, 0, 450, 0]
        }
        try await WireBMC.with(late) { bmc in
            let result = try await run(bmc, "off", "verbose=1")
            expectOff(result, bmc)
            #expect(result.errors.contains("the request was repeated"))
            #expect(bmc.requests.contains(.powerDown))
        }
    }

    @Test func everySecondPacketMayBeLost() async throws {
        for change: (inout WireBMC.Script) -> Void in [{ $0.losesRequests = true }, { $0.losesAnswers = true }] {
            try await WireBMC.with(script(change)) { bmc in
                let result = try await run(bmc, "off", "power_timeout=60")
                #expect(result.code == 0, "\(result.errors)")
                #expect(!bmc.isOn)
            }
        }
    }

    /// A BMC with two addresses: what counts is that an answer is signed with the session's keys.
    @Test func answersFromAnotherAddressCountByTheirKeys() async throws {
        try await WireBMC.with(script { $0.answersFromElsewhere = true }) { bmc in
            expectOff(try await run(bmc, "off"), bmc)
        }
        try await WireBMC.with(
            script {
                $0.obeys = false
                $0.isForgedOff = true
            }
        ) { bmc in
            expectFailure(try await run(bmc, "off", "power_timeout=2"), bmc, "BMC \(bmc.address)")
            #expect(bmc.isOn)
            #expect(bmc.requests.contains(.powerDown))
            try await expect(bmc, "status", "", "Status: ON\n")
        }
    }

    // MARK: - The chassis

    @Test func aBMCThatRestartsInMidCommandIsToldAgain() async throws {
        try await WireBMC.with(script { $0.restartsOnDown = true }) { bmc in
            expectOff(try await run(bmc, "off", "login_timeout=1"), bmc)
            #expect(bmc.requests.contains(.powerDown))
        }
    }

    @Test func aBMCThatAcceptsOffAndStaysOnIsAFailure() async throws {
        try await WireBMC.with(script { $0.obeys = false }) { bmc in
            expectFailure(
                try await run(bmc, "off", "power_timeout=2"), bmc, "did not reach the requested power state")
            #expect(bmc.isOn)
        }
    }

    /// A chassis that bounces: one "off" proves nothing, and what is on again is told again.
    @Test func onOffOnIsNotOff() async throws {
        try await WireBMC.with(script { $0.readings = [1, 0, 1, 1] }) { bmc in
            expectOff(try await run(bmc, "off"), bmc)
            #expect(bmc.requests.filter { $0 == .powerDown }.count >= 2)
        }
        try await WireBMC.with(
            script {
                $0.obeys = false
                $0.readings = [1, 0]
            }
        ) { bmc in
            expectFailure(
                try await run(bmc, "off", "power_timeout=2"), bmc, "did not reach the requested power state")
        }
    }

    /// "Cannot execute in the present state" (D5h) and "node busy" (C0h) while the chassis changes its power.
    @Test func aTransitionalStateIsWaitedForAndIsNeverOff() async throws {
        try await WireBMC.with(script { $0.readings = [1, 0xD5, 0xC0, 0xD5] }) { bmc in
            expectOff(try await run(bmc, "off"), bmc)
        }
        try await WireBMC.with(script { $0.readings = [1] + [UInt8](repeating: 0xD5, count: 10_000) }) { bmc in
            expectFailure(try await run(bmc, "off", "power_timeout=2"), bmc, "completion code D5h")
        }
    }

    /// A chassis that knows a shutdown by its operating system only: that would ask a node that hangs to do it.
    @Test func aBMCThatOnlyKnowsSoftOffIsAFailure() async throws {
        try await WireBMC.with(script { $0.downCode = 0xCC }) { bmc in
            expectFailure(try await run(bmc, "off", "power_timeout=2"), bmc, "completion code CCh")
            #expect(bmc.isOn)
            let commands = Set(bmc.requests.filter { $0.function == 0 && $0.command == 2 })
            #expect(commands == [.powerDown])
        }
    }

    // MARK: - Identity

    @Test func aBMCWithoutAGUIDIsKnownByItsModel() async throws {
        for guid in [nil, [UInt8](repeating: 0, count: 16), [UInt8](repeating: 0xFF, count: 16)] {
            try await WireBMC.with(script { $0.guid = guid }) { bmc in
                let numbered = "bmc_identity=0102030405060708090a0b0c0d0e0f10/674/256/32"
                expectFailure(
                    try await run(bmc, "off", numbered + "\npower_timeout=1"), bmc, "found none/674/256/32")
                #expect(bmc.isOn)
                let result = try await run(bmc, "off", "bmc_identity=none/674/256/32\nverbose=1")
                expectOff(result, bmc)
                #expect(result.errors.contains("identified only by its model"))
            }
        }
    }

    /// What it says of the power before it has started is not believed, and it is fenced as soon as it has.
    @Test func aBMCThatStartsIsAskedUntilItKnowsWhoItIs() async throws {
        let identity = "bmc_identity=0102030405060708090a0b0c0d0e0f10/674/256/32"
        try await WireBMC.with(script { $0.startingSessions = 3 }) { bmc in
            expectOff(try await run(bmc, "off", identity), bmc)
            #expect(bmc.requests.contains(.powerDown))
        }
        try await WireBMC.with(script { $0.startingSessions = .max }) { bmc in
            let result = try await run(bmc, "off", identity + "\npower_timeout=1")
            expectFailure(result, bmc, "found none/674/256/32, starting)")
            #expect(!bmc.requests.contains(.readPower))
            #expect(bmc.isOn)
        }
    }

    /// Busy, in a firmware update, starting, or with no better word: it is asked again, and the node is fenced.
    @Test func aBMCThatRefusesTheFirstQuestionIsAskedAgain() async throws {
        try await WireBMC.with(script { $0.firstAnswers = [0xC0, 0xD1, 0xD2, 0xFF] }) { bmc in
            let result = try await run(bmc, "off")
            #expect(result.code == 0, "\(result.errors)")
            #expect(!bmc.isOn)
        }
        try await WireBMC.with(script { $0.firstAnswers = .init(repeating: 0xC0, count: 10_000) }) { bmc in
            let result = try await run(bmc, "off", "power_timeout=2\nlogin_timeout=1")
            #expect(result.code == 1 && result.errors.contains("refuses the first request"), "\(result.errors)")
        }
    }

    /// What the lock costs: two questions a session, and nothing where it is not used.
    @Test func theIdentityCostsTwoRequestsASession() async throws {
        let identity = "bmc_identity=0102030405060708090a0b0c0d0e0f10/674/256/32"
        // Where the machine has a DMI UUID, another node's unknown BMC is asked whether it is this machine's: not so by its own name.
        let own = "plug=" + (KernelFile.line("/proc/sys/kernel/hostname") ?? "")
        for (action, plain, locked) in [("status", 3, 5), ("off", 11, 15)] {
            for (options, count) in [(own, plain), (identity, locked)] {
                try await WireBMC.with { bmc in
                    let result = try await run(bmc, action, options)
                    #expect(result.code == 0, "\(result.errors)")
                    #expect(bmc.requests.count == count, "\(action) \(options): \(bmc.requests)")
                }
            }
        }
    }
}
