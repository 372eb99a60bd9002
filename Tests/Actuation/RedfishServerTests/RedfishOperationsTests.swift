import HealthTestKit
import Testing

@testable import Operations

@Suite struct RedfishOperationsTests {
    private func choice(_ bmc: RedfishServer, _ more: String = "", peer: String = "ipport=1") throws -> BMCChoice {
        let devices = [("a", more), ("b", peer)].map { name, more in
            let pairs = bmc.options("pcmk_host_list=node-\(name) \(more)").map {
                #"<nvpair id="\#(name)-\#($0)" name="\#($0)" value="\#(String(decoding: $1, as: UTF8.self))"/>"#
            }
            return #"<primitive id="fence-\#(name)" class="stonith" type="fence_forewarn">"#
                + #"<instance_attributes id="\#(name)">\#(pairs.joined())</instance_attributes></primitive>"#
        }
        try bmc.files.write(
            "<cib><configuration><resources>\(devices.joined())</resources></configuration></cib>", to: "cib.xml")
        var choice = BMCChoice(node: "node-a")
        choice.configuration = bmc.files.root + "/cib.xml"
        return choice
    }

    private func output(_ body: (BMCOperations) throws -> Void) -> String {
        var text = ""
        do { try body(BMCOperations(on: LocalNode(), uuidFile: "", machine: "node-b") { text += $0 + "\n" }) } catch {
            text += "\(error)"
        }
        return text
    }

    @Test func enrolmentPinsSystemAndKey() async throws {
        try await RedfishServer.with { bmc throws in
            let options = "bmc_identity=\(RedfishServer.identity) systems_uri=/redfish/v1/Systems/1"
            func enrol(_ more: String, replaces: Bool = false) -> String {
                output { try $0.enrol(choice(bmc, more), replaces: replaces, isUnproven: false) }
            }
            #expect(enrol("ssl_secure=1").contains("untrusted TLS certificate") && bmc.requests.isEmpty)
            #expect(enrol("").hasSuffix("\(options) tls_pin=\(bmc.pin)\n"))
            #expect(enrol("ssl_ca_file=\(bmc.files.root)/cert.pem").hasSuffix("\(options)\n"))
            #expect(enrol("tls_pin=\(RedfishServer.otherPin)").hasSuffix("--replace."))
            #expect(enrol("tls_pin=\(RedfishServer.otherPin)", replaces: true).hasSuffix("tls_pin=\(bmc.pin)\n"))
            #expect(try BMCContact.make(options: bmc.options("ssl_insecure=1")).settings["tls_pin"] == bmc.pin)
            #expect(bmc.commands.isEmpty)
        }
    }

    @Test func onlyTestFenceWithPowerOffSwitches() async throws {
        try await RedfishServer.with { bmc in
            let choice = try choice(bmc, "tls_pin=\(bmc.pin) power_cache_time=1")
            #expect(output { try $0.doctor(choice) }.contains("can be used as it is configured"))
            #expect(output { try $0.status(choice) }.contains("TLS key pinned"))
            #expect(bmc.commands.isEmpty)
            var time: PowerOffTime?
            let text: String = output { time = try $0.testFence(choice, powerOff: "node-a") }
            #expect(bmc.power == "Off" && time?.device == "fence-a")
            let recorded: Int = try #require(time?.milliseconds)
            #expect(text.contains("node-a is off after \(recorded) ms, confirmed after "))
            // The recorded time leaves out the second for which "off" must last.
            let times: [Int] = RedfishServer.words(text).compactMap { Int($0) }.suffix(3)
            #expect(times[0] == recorded && times[1] >= recorded + 500, "\(text)")
            #expect(text.hasSuffix("Fencing node-a while it is already off takes \(times[2]) ms.\n"))
            #expect(times[2] >= 1000 && bmc.commands.count >= 2)
        }
    }

    @Test func testFenceFailsIfANodeThatIsOffCannotBeFenced() async throws {
        try await RedfishServer.with("already_off=403") { bmc in
            let choice: BMCChoice = try choice(bmc, "tls_pin=\(bmc.pin)")
            let text: String = output { try $0.testFence(choice, powerOff: "node-a") }
            #expect(text.contains("node-a cannot be fenced while it is already off") && text.contains("HTTP 403"))
            #expect(text.contains("forewarn-power-off-ms") && bmc.power == "Off")
        }
    }

    @Test func aReadOnlyAccountIsRefused() async throws {
        try await RedfishServer.with("role=ReadOnly") { bmc in
            #expect(output { try $0.testFence(choice(bmc, "ssl_insecure=1"), powerOff: nil) }.contains("Operator role"))
            #expect(throws: (any Error).self) { try BMCContact.make(options: bmc.options("")) }
        }
    }

    @Test func twoNodesMayShareAServiceButNoSystem() async throws {
        try await RedfishServer.with("systems=2") { bmc in
            let system = "systems_uri=/redfish/v1/Systems"
            for (peer, isShared) in [("", true), ("\(system)/1/", true), ("\(system)/2", false)] {
                let text = output {
                    try $0.testFence(choice(bmc, "ssl_insecure=1 \(system)/1", peer: peer), powerOff: nil)
                }
                #expect(text.contains(isShared ? "could switch off node-b" : "could be fenced"))
            }
        }
    }
}
