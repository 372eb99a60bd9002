import Glibc
import HealthTestKit
import Operations
import Testing

/// The commands against a real BMC of OpenIPMI and a CIB on disk.
@Suite struct BMCOperationsTests {
    /// A node `node-a` whose fence device is for `bmc`, with what else the device has.
    private func choice(
        _ bmc: BMCSimulator, _ more: [String: String] = [:], neighbour: [String: String] = [:]
    ) throws -> BMCChoice {
        var options = ["ip": bmc.address, "username": "fence", "pcmk_host_list": "node-a"]
        options["password_file"] = bmc.directory + "/password"
        try write("fencepass\n", to: bmc.directory + "/password")
        options.merge(more) { _, later in later }
        options = options.filter { !$0.value.isEmpty }
        let neighbour = neighbour.merging(["pcmk_host_list": "node-b"]) { first, _ in first }
        try write(
            "<cib><configuration><resources>\(device("fence-a", options))\(device("fence-b", neighbour))"
                + "</resources></configuration></cib>", to: bmc.directory + "/cib.xml")
        var choice = BMCChoice(node: "node-a")
        choice.configuration = bmc.directory + "/cib.xml"
        return choice
    }

    private func device(_ id: String, _ options: [String: String]) -> String {
        let pairs = options.map { "<nvpair id=\"\($0.key)\" name=\"\($0.key)\" value=\"\($0.value)\"/>" }.joined()
        return
            "<primitive id=\"\(id)\" class=\"stonith\" type=\"fence_forewarn\"><instance_attributes id=\"i\">\(pairs)"
            + "</instance_attributes></primitive>"
    }

    private let working = ["cipher": "3", "workaround_flags": "opensesspriv"]

    private func write(_ text: String, to path: String) throws {
        let file = try #require(fopen(path, "we"))
        fputs(text, file)
        fclose(file)
        chmod(path, 0o600)
    }

    /// What was told, and the sentence with which it ended if it failed.
    private func run(
        uuid: String = "", on machine: String = "node-b", _ body: (BMCOperations) throws -> Void
    ) -> (lines: [String], failure: String?) {
        var lines: [String] = []
        let operations = BMCOperations(on: LocalNode(), uuidFile: uuid, machine: machine) { lines.append($0) }
        do {
            try body(operations)
            return (lines, nil)
        } catch {
            return (lines, "\(error)")
        }
    }

    @Test func statusTellsWhoItIs() throws {
        try BMCSimulator.withSimulator { bmc in
            let choice = try choice(bmc, working)
            let (lines, failure) = run { try $0.status(choice) }
            #expect(failure == nil)
            #expect(lines.first == "node-a: BMC \(bmc.address), fence device fence-a")
            #expect(lines.contains { $0.contains(bmc.identity) && $0.contains("not enrolled") })
            #expect(lines.last == "  power     on")
        }
    }

    @Test func enrolPrintsTheCommandAndTakesAWordForAnother() throws {
        try BMCSimulator.withSimulator { bmc in
            let fresh = try choice(bmc, working)
            let command =
                "  crm_resource --resource fence-a --set-parameter bmc_identity --parameter-value \(bmc.identity)"
            var result = run { try $0.enrol(fresh, replaces: false, isUnproven: false) }
            #expect(result.failure == nil)
            #expect(result.lines.contains(command))
            let other = "000102030405060708090a0b0c0d0e0f/4753/3842/35"
            let taken = try choice(bmc, working.merging(["bmc_identity": other]) { _, later in later })
            result = run { try $0.enrol(taken, replaces: false, isUnproven: false) }
            #expect(result.failure?.hasPrefix("Another BMC is enrolled for node-a: \(other);") == true)
            #expect(!result.lines.contains(command))
            result = run { try $0.enrol(taken, replaces: true, isUnproven: false) }
            #expect(result.failure == nil)
            #expect(result.lines.contains(command))
            for body: (BMCOperations) throws -> Void in [
                { try $0.status(taken) }, { try $0.testFence(taken, powerOff: nil) },
                { try $0.testFence(taken, powerOff: "node-a") },
            ] {
                #expect(run(body).failure?.contains("(enrolled \(other), found \(bmc.identity))") == true)
            }
            #expect(bmc.isPoweredOn)
        }
    }

    /// The name of the other node's BMC may lead to this one: nothing is switched unless it is known who answers.
    @Test func aBMCThatMayBeAnothersIsNotSwitchedOff() throws {
        try BMCSimulator.withSimulator { bmc in
            let neighbour = ["ip": "bmc-b.invalid"]
            let fresh = try choice(bmc, working, neighbour: neighbour)
            let looked = run { try $0.testFence(fresh, powerOff: nil) }
            #expect(looked.failure == nil)
            #expect(looked.lines.contains { $0.contains("not compared with fence-b") })
            let refused = run { try $0.testFence(fresh, powerOff: "node-a") }
            #expect(refused.failure?.contains("nothing was switched") == true && bmc.isPoweredOn)
            let enrolled = try choice(
                bmc, working.merging(["bmc_identity": bmc.identity]) { $1 }, neighbour: neighbour)
            #expect(run { try $0.testFence(enrolled, powerOff: "node-a") }.failure == nil && !bmc.isPoweredOn)
        }
    }

    /// A cable or an address that was swapped: fencing node-a would switch off node-b, on which this runs.
    @Test func theBMCOfAnotherNodeIsRefused() throws {
        try BMCSimulator.withSimulator { bmc in
            func expectRefusal(_ choice: BMCChoice, uuid: String = "", _ reason: String) {
                for body: (BMCOperations) throws -> Void in [
                    { try $0.enrol(choice, replaces: true, isUnproven: true) },
                    { try $0.testFence(choice, powerOff: nil) }, { try $0.testFence(choice, powerOff: "node-a") },
                ] {
                    let result = run(uuid: uuid, body)
                    #expect(result.failure?.contains("fencing node-a could switch off node-b. \(reason)") == true)
                    #expect(!result.lines.contains { $0.contains("crm_resource") || $0.contains("could be fenced") })
                }
            }
            expectRefusal(
                try choice(bmc, working, neighbour: ["ipaddr": bmc.address]),
                "The fence device fence-b of node-b has the same address.")
            let enrolled = ["ip": "192.0.2.1", "bmc_identity": bmc.identity]
            expectRefusal(try choice(bmc, working, neighbour: enrolled), "It is enrolled for node-b")
            let digits = Array(bmc.identity.prefix(32))
            let text = [0..<8, 8..<12, 12..<16, 16..<20, 20..<32].map { String(digits[$0]) }.joined(separator: "-")
            try write(text + "\n", to: bmc.directory + "/uuid")
            expectRefusal(try choice(bmc, working), uuid: bmc.directory + "/uuid", "It has the UUID of node-b")
            let unnamed = run(uuid: bmc.directory + "/uuid", on: "rack-7") {
                try $0.testFence(try choice(bmc, working), powerOff: "node-a")
            }
            #expect(unnamed.failure?.contains("the UUID of the server on which this runs") == true)
            #expect(bmc.isPoweredOn)
        }
    }

    @Test func aPersonsOptionCountsBeforeTheOlderNameOfTheSame() throws {
        try BMCSimulator.withSimulator { bmc in
            let old = ["ip": "", "ipaddr": "127.0.0.1", "username": "", "login": "nobody"]
            var choice = try choice(bmc, working.merging(old) { _, later in later })
            choice.device = "fence-a"
            choice.settings = ["ip=\(bmc.address)", "username=fence"]
            let result = run { try $0.status(choice) }
            #expect(result.failure == nil)
            #expect(result.lines.first == "node-a: BMC \(bmc.address), fence device fence-a")
        }
    }

    @Test func aPasswordThatIsKeptElsewhereCanBeGiven() throws {
        try BMCSimulator.withSimulator { bmc in
            let kept = ["password_file": "", "passwd": "lrm://"]
            var choice = try choice(bmc, working.merging(kept) { _, later in later })
            #expect(run { try $0.status(choice) }.failure?.contains("--set password_file=FILE") == true)
            choice.settings = ["password_file=\(bmc.directory)/password"]
            #expect(run { try $0.status(choice) }.failure == nil)
        }
    }

    @Test(arguments: ["password", "passwd"])
    func aPasswordThatCibsecretKeepsIsRead(name: String) throws {
        try BMCSimulator.withSimulator { bmc in
            var choice = try choice(bmc, working.merging(["password_file": "", name: "lrm://"]) { _, later in later })
            choice.secrets = bmc.directory
            mkdir("\(bmc.directory)/fence-a", 0o700)
            try write("fencepass\n", to: "\(bmc.directory)/fence-a/\(name)")
            #expect(run { try $0.status(choice) }.failure == nil)
        }
    }

    @Test func noOtherSecretIsRead() throws {
        try BMCSimulator.withSimulator { bmc in
            let choice = try choice(bmc, working.merging(["ip": "lrm://"]) { _, later in later })
            #expect(run { try $0.status(choice) }.failure?.contains("--set ip=VALUE") == true)
        }
    }

    /// The one option bmc_identity cannot be for two BMCs.
    @Test func oneDeviceForBothNodesIsAskedAndNotEnrolled() throws {
        try BMCSimulator.withSimulator { bmc in
            let shared = [
                "ip": "", "pcmk_host_list": "", "port_as_ip": "1",
                "pcmk_host_map": "node-a:\(bmc.address);node-c:192.0.2.1",
            ]
            let choice = try choice(bmc, working.merging(shared) { _, later in later })
            #expect(run { try $0.testFence(choice, powerOff: nil) }.failure == nil)
            let result = run { try $0.enrol(choice, replaces: false, isUnproven: false) }
            #expect(result.failure?.contains("is for node-a, node-c") == true)
        }
    }

    @Test func enrolComparesTheMachine() throws {
        try BMCSimulator.withSimulator { bmc in
            let choice = try choice(bmc, working)
            let digits = Array(bmc.identity.prefix(32))
            let text = [0..<8, 8..<12, 12..<16, 16..<20, 20..<32].map { String(digits[$0]) }.joined(separator: "-")
            let file = bmc.directory + "/uuid"
            try write(text + "\n", to: file)
            var result = run(uuid: file, on: "node-a") { try $0.enrol(choice, replaces: false, isUnproven: false) }
            #expect(result.failure == nil)
            #expect(result.lines.contains("  machine   the UUID of node-a, \(text) (as it is written)"))
            try write("00112233-4455-6677-8899-aabbccddeeff\n", to: file)
            result = run(uuid: file, on: "node-a") { try $0.enrol(choice, replaces: false, isUnproven: false) }
            #expect(result.failure?.hasPrefix("The BMC's GUID is not the UUID of node-a") == true)
            #expect(!result.lines.contains { $0.contains("crm_resource") })
            result = run(uuid: file, on: "node-a") { try $0.enrol(choice, replaces: false, isUnproven: true) }
            #expect(result.failure == nil)
            #expect(result.lines.contains { $0.contains("crm_resource") })
        }
    }

    @Test func doctorFindsWhatThisBMCNeeds() throws {
        try BMCSimulator.withSimulator { bmc in
            let plain = try choice(bmc)
            var result = run { try $0.status(plain) }
            #expect(result.failure?.contains("cipher suite") == true)
            #expect(result.lines.last?.contains("forewarn bmc doctor node-a") == true)
            result = run { try $0.doctor(plain) }
            #expect(result.failure == nil)
            #expect(result.lines.contains("The BMC \(bmc.address) needs cipher=3 workaround_flags=opensesspriv."))
            let configured = try choice(bmc, working)
            result = run { try $0.doctor(configured) }
            #expect(result.lines.contains("The BMC \(bmc.address) can be used as it is configured."))
            #expect(result.lines.contains { $0.hasPrefix("  warn   If node-a loses its power") })
        }
    }

    /// Fencing would fail with both, however well the login works.
    @Test(arguments: [
        (["bmc_identity": "00112233445566778899aabbccddeeff/674/256/32"], "not the one that was enrolled"),
        (["privlvl": "user"], "privlvl=user can read the power"),
    ])
    func doctorRefusesWhatTheAgentRefuses(option: [String: String], words: String) throws {
        try BMCSimulator.withSimulator { bmc in
            let choice = try choice(bmc, working.merging(option) { _, later in later })
            let result = run { try $0.doctor(choice) }
            #expect(result.failure?.contains(words) == true, "\(result)")
            #expect(!result.lines.contains { $0.contains("can be used") })
        }
    }

    /// A mistyped address is that of a machine that the cluster does not know.
    @Test func anAddressOfOnesOwnIsHeldToTheEnrolledIdentity() throws {
        try BMCSimulator.withSimulator { stranger in
            let pin = ["bmc_identity": "00112233445566778899aabbccddeeff/674/256/32"]
            let known = working.merging(pin) { $1 }.merging(["ip": "192.0.2.9"]) { $1 }
            var choice = try choice(stranger, known)
            choice.settings = [
                "ip=\(stranger.address)", "username=fence", "password_file=\(stranger.directory)/password",
            ]
            choice.settings += working.map { "\($0.key)=\($0.value)" }
            let result = run { try $0.testFence(choice, powerOff: "node-a") }
            #expect(result.failure?.contains("not the one that was enrolled") == true, "\(result)")
            #expect(stranger.isPoweredOn)
        }
    }

    @Test func testFenceSwitchesOnlyWhenItIsAskedByName() throws {
        try BMCSimulator.withSimulator { bmc in
            let choice = try choice(bmc, working.merging(["bmc_identity": bmc.identity]) { _, later in later })
            var result = run { try $0.testFence(choice, powerOff: nil) }
            #expect(result.failure == nil)
            #expect(result.lines.last == "node-a could be fenced. Nothing was switched.")
            result = run { try $0.testFence(choice, powerOff: "node-b") }
            #expect(result.failure == "--power-off node-b is not the node node-a; nothing was done.")
            #expect(!bmc.chassisCalls.contains { $0.command.hasPrefix("set") })
            result = run { try $0.testFence(choice, powerOff: "node-a") }
            #expect(result.failure == nil)
            #expect(!bmc.isPoweredOn)
            #expect(result.lines.last?.hasPrefix("Fencing node-a while it is already off takes ") == true)
            result = run { try $0.testFence(choice, powerOff: nil) }
            #expect(result.lines.contains { $0.hasPrefix("If node-a runs, this BMC is another server's") })
        }
    }

    @Test func whatIsMissingIsSaid() throws {
        try BMCSimulator.withSimulator { bmc in
            var choice = try choice(bmc, working)
            choice.node = "node-x"
            #expect(run { try $0.status(choice) }.failure?.contains("there are some for node-a") == true)
            choice.settings = ["ip=\(bmc.address)", "password=fencepass"]
            #expect(run { try $0.status(choice) }.failure?.contains("would show a secret") == true)
            choice.settings = ["ip=\(bmc.address)", "username=fence", "password_file=\(bmc.directory)/password"]
            choice.settings += working.map { "\($0.key)=\($0.value)" }
            #expect(run { try $0.status(choice) }.failure == nil)
            choice.settings = []
            choice.configuration = bmc.directory + "/nowhere.xml"
            #expect(
                run { try $0.status(choice) }.failure?.hasPrefix("The cluster's configuration cannot be read") == true)
        }
    }

    @Test func aDomainInTheKernelsNameHidesNeitherTheNodeNorItsUUID() throws {
        try BMCSimulator.withSimulator { bmc in
            let choice = try choice(bmc, working)
            let (file, name) = (bmc.directory + "/uuid", "node-a.example.com")
            try write("11111111-2222-3333-4444-555555555555\n", to: file)
            let enrolled = run(uuid: file, on: name) { try $0.enrol(choice, replaces: false, isUnproven: false) }
            #expect(enrolled.failure?.hasPrefix("The BMC's GUID is not the UUID of node-a") == true)
            #expect(run(on: name) { try $0.testFence(choice, powerOff: "node-a") }.failure != nil && bmc.isPoweredOn)
        }
    }

    /// The board of a BMC that had no GUID was replaced by one of the same model that has one.
    @Test func aPinWithoutAGUIDIsNotReplacedWithoutTheWord() throws {
        try BMCSimulator.withSimulator { bmc in
            let byModel = "none" + bmc.identity.dropFirst(32)
            let choice = try choice(bmc, working.merging(["bmc_identity": byModel]) { _, later in later })
            let result = run { try $0.enrol(choice, replaces: false, isUnproven: false) }
            #expect(result.failure?.contains("--replace") == true)
        }
    }
}
