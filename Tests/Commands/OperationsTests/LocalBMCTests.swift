import HealthModel
import HealthTestKit
import LinuxAccess
import Testing

@testable import Operations
@testable import PowerControl

@Suite struct LocalBMCTests {
    private func configure(_ bmc: BMCSimulator, _ more: String = "") throws -> String {
        let lines: [String] = [
            "[bmc]", "driver = 'lan'", "address = '\(bmc.address)'", "username = 'monitor'", "cipher_suite = 3",
            "password_file = '\(bmc.directory)/password'", "workaround_flags = ['opensesspriv']", more,
        ]
        try PrivateFile.replace(bmc.directory + "/password", with: Array("monpass".utf8))
        try PrivateFile.replace(bmc.directory + "/agent.toml", with: Array(lines.joined(separator: "\n").utf8))
        return bmc.directory + "/agent.toml"
    }

    @Test func suppliesAreReadOverIPMI() async throws {
        let bmc: BMCSimulator = try BMCSimulator()
        defer { bmc.stop() }
        let local: LocalBMC = LocalBMC(configurationPath: try configure(bmc))
        #expect(try local.open().isReady)
        #expect(try SupplyReader().read(local.open()) == PowerSupplies(count: 2))
        try bmc.setSensor(.powerSupply2, raw: 0x09)
        for _ in 0..<100 where try SupplyReader().read(local.open()).lost.isEmpty {
            try await Task.sleep(for: .milliseconds(100))
        }
        #expect(try SupplyReader().read(local.open()) == PowerSupplies(count: 2, lost: ["sensor 9"]))
        await expectError("another server's") {
            try LocalBMC(configurationPath: configure(bmc, "guid = '0123456789abcdef0123456789abcdef'")).open()
        }
    }

    @Test(arguments: ["Power", "PowerSubsystem"]) func suppliesAreReadOverRedfish(schema: String) throws {
        let parts: [String] = [
            "{'Status':{'Health':'OK'}}", "{'LineInputStatus':'LossOfInput'}", "{'Status':{'State':'Absent'}}",
        ]
        let pages: [String: String] = [
            "system": "{'Links':{'Chassis':[{@:'chassis'}]}}", "chassis": "{'\(schema)':{@:'\(schema)'}}",
            "Power": "{'PowerSupplies':[\(parts.joined(separator: ","))]}",
            "PowerSubsystem": "{'PowerSupplies':{@:'all'}}",
            "all": "{'Members':[{@:'0'},{@:'1'},{@:'2'}]}", "0": parts[0], "1": parts[1], "2": parts[2],
        ]
        func page(_ name: String) throws -> JSONValue {
            try JSONValue(
                Array((pages[name] ?? "").replacing("@", with: "'@odata.id'").replacing("'", with: "\"").utf8))
        }
        #expect(try PowerSupplies(system: page("system"), get: page) == PowerSupplies(count: 2, lost: ["supply 2"]))
    }

    @Test func onlyASilentBMCIsGivenUp() async throws {
        let bmc: BMCSimulator = try BMCSimulator()
        defer { bmc.stop() }
        let target: BMCTarget = BMCTarget(host: bmc.address, username: "", password: Secret(bytes: []))
        try target.requireContact(within: .seconds(30), device: "")
        bmc.freeze()
        await expectError("contact_timeout") { try target.requireContact(within: .seconds(1), device: "") }
    }

    @Test func aRefusedResetNamesItsCause() async throws {
        let bmc: BMCSimulator = try BMCSimulator()
        defer { bmc.stop() }
        for (user, cause) in [("nobody", "--username"), ("monitor", "does not have that command")] {
            let reset: BMCReset = BMCReset(
                configurationPath: try configure(bmc), username: user, passwordFile: bmc.directory + "/password",
                timeout: .seconds(1))
            await expectError(cause) { try await reset.run { _ in } }
        }
    }

    @Test func aResetWaitsUntilTheBMCIsBack() async throws {
        var answers: [Bool] = [true, false, false, true]
        try await BMCReset(
            send: { false }, isReady: { answers.removeFirst() }, timeout: .seconds(600), shutdownTime: .seconds(600),
            interval: .zero
        ).run { _ in }
        #expect(answers.isEmpty)
        await expectError("unplug") {
            try await BMCReset(send: { true }, isReady: { false }, timeout: .zero).run { _ in }
        }
        await expectError("unconfirmed") {
            try await BMCReset(send: { false }, isReady: { true }, timeout: .zero).run { _ in }
        }
    }
}
