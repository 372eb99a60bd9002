import HealthModel
import HealthTestKit
import LinuxAccess
import Testing

@testable import PowerControl

@Suite struct RedfishFenceTests {
    @Test(arguments: ["", "busy=3", "cut_takes=1.5", "cached=On cached_for=2.5", "quirk=slash", "quirk=sessions"])
    func powersOffAndOn(script: String) async throws {
        try await RedfishServer.with(script) { bmc throws in
            #expect(
                try await bmc.fence("action=off bmc_identity=\(RedfishServer.identity)") == (
                    0, "Success: Powered OFF\n"
                ))
            #expect(bmc.power == "Off")
            #expect(try await bmc.fence("action=status") == (2, "Status: OFF\n"))
            #expect(try await bmc.fence("action=on") == (0, "Success: Powered ON\n"))
            #expect(bmc.power == "On")
            #expect(bmc.requests.count { $0.hasSuffix("/Sessions") } == bmc.requests.count { $0.hasPrefix("DELETE") })
        }
    }

    @Test func takesTheOptionsOfFenceRedfish() async throws {
        try await RedfishServer.with("systems=2") { bmc throws in
            let options =
                "transport= tls_pin= ipport= ip=127.0.0.1:\(bmc.port) ssl-insecure systems-uri=/redfish/v1/Systems/1"
            #expect(try await bmc.fence("action=reboot \(options)") == (0, "Success: Rebooted\n"))
            #expect(bmc.commands == ["POST ForceOff", "POST On"])
        }
    }

    @Test(arguments: [204, 400, 409]) func aSystemThatIsOffStillGetsTheCommand(status: Int) async throws {
        try await RedfishServer.with("power=Off already_off=\(status)") { bmc throws in
            #expect(try await bmc.fence("action=off power_cache_time=0.5") == (0, "Success: Already OFF\n"))
            #expect(bmc.commands == ["POST ForceOff"])
        }
    }

    @Test(arguments: ["cached_for=3", "already_off=204 cut_takes=3"]) func i4AStaleOffIsNotBelieved(script: String)
        async throws
    {
        try await RedfishServer.with("cached=Off \(script)") { bmc throws in
            #expect(try await bmc.fence("action=off").code == 0)
            #expect(bmc.power == "Off")
        }
    }

    @Test(arguments: ["restart=1", "restart=0.001 lost=500", "restart=0.001 lost=409"])
    func i4TheDefaultStateOfARestartedBMCIsNotBelieved(script: String) async throws {
        try await RedfishServer.with(script) { bmc throws in
            #expect(try await bmc.fence("action=off") == (0, "Success: Powered OFF\n"))
            #expect(bmc.power == "Off")
        }
    }

    @Test func i4AShortTimeoutDoesNotShortenTheWaitForTheCache() async throws {
        try await RedfishServer.with("cached=Off cached_for=5") { bmc throws in
            #expect(try await bmc.fence("action=off power_timeout=4") == (0, "Success: Powered OFF\n"))
            #expect(bmc.power == "Off")
        }
    }

    /// The cache time is shortened to keep this quick. `SlowRedfishTests` has the defaults, on a virtual clock.
    @Test(arguments: ["power=On", "power=On busy_at=6", "power=Off", "power=Off busy_at=7"])
    func aSlowBMCGetsMoreTime(script: String) async throws {
        try await RedfishServer.with("latency=0.7 \(script)") { bmc throws in
            let result: (code: Int32, text: String) = try await bmc.fence(
                "action=off power_timeout=5 power_cache_time=3")
            #expect(result.code == 0 && bmc.power == "Off", "\(result)")
        }
    }

    @Test func monitorAllowsForASlowBMC() async throws {
        try await RedfishServer.with("latency=0.7 power=Off busy_at=3") { bmc throws in
            #expect(try await bmc.fence("action=monitor login_timeout=3") == (0, ""))
        }
    }

    @Test(arguments: 1...4) func enrolmentSurvivesOne503(request: Int) async throws {
        try await RedfishServer.with("power=Off busy_at=\(request)") { bmc throws in
            let reading: FenceDevice.Reading = try FenceDevice(options: bmc.options("tls_pin=\(bmc.pin)")).read()
            #expect(reading.power == .off && reading.enrolment["systems_uri"] == "/redfish/v1/Systems/1")
        }
    }

    @Test(arguments: [["ssl": "0"], ["ssl_insecure": "false"], ["ssl": "1", "lanplus": "1"]])
    func aStrayTLSOptionKeepsIPMI(options: [String: String]) {
        #expect(TransportKind(options: options) == .ipmi)
    }

    @Test(arguments: [
        ("reset=409", "Not in this state"), ("reset=204", "last read on"), ("reset=403", "Operator role"),
        ("cached=Off reset=503", "HTTP 503"), ("busy=9999", "busy or starting"), ("cut_takes=999", "PoweringOff"),
        ("chassis=On", "chassis_check"), ("quirk=silent", "no answer in time"), ("quirk=drip", "no answer in time"),
        ("quirk=oversized", "larger than"), ("quirk=html", "not a JSON object"), ("quirk=loop", "redirects more than"),
        ("quirk=elsewhere", "was not followed"), ("systems=2", "/Systems/1, /redfish/v1/Systems/2"),
        ("systems=99", "more than 32 pages"),
    ])
    func i4FailsWithTheCause(script: String, cause: String) async throws {
        try await RedfishServer.with(script) { bmc in
            let result = try await bmc.fence("action=off power_timeout=4")
            #expect(result.code == 1 && result.text.contains(cause), "\(result)")
            #expect(!bmc.requests.contains("GET /followed"))
            if script.hasPrefix("systems") { #expect(bmc.commands.isEmpty) }
        }
    }

    @Test func anUnverifiedServerGetsNoRequest() async throws {
        try await RedfishServer.with { bmc throws in
            let changed = try await bmc.fence("action=monitor ssl_insecure tls_pin=\(RedfishServer.otherPin)")
            #expect(changed.code == 1 && changed.text.contains(bmc.pin) && changed.text.contains("--replace"))
            #expect(try await bmc.fence("action=off tls_pin=").text.contains("untrusted TLS certificate"))
            let authority = "action=status tls_pin= ssl_ca_file=\(bmc.files.root)/cert.pem"
            #expect(try await bmc.fence("\(authority) ip=localhost").text.contains("untrusted TLS certificate"))
            #expect(bmc.requests.isEmpty)
            #expect(try await bmc.fence(authority) == (0, "Status: ON\n"))
        }
    }

    @Test func i8AWrongPasswordIsNeitherRetriedNorLogged() async throws {
        try await RedfishServer.with { bmc in
            let log = bmc.files.root + "/debug"
            let result = try await bmc.fence("action=off password_file= password=Tr0ub4dor debug_file=\(log)")
            #expect(result.code == 1 && result.text.contains("user name or password"))
            #expect(bmc.requests == ["GET /redfish/v1", "POST /redfish/v1/SessionService/Sessions"])
            let logged = String(decoding: try KernelFile.read(log), as: UTF8.self)
            #expect(logged.contains("HTTP 401") && !logged.contains("Tr0ub4dor"))
        }
    }

    @Test func i4TheWrongMachineGetsNoCommand() async throws {
        try await RedfishServer.with { bmc in
            let result = try await bmc.fence("action=off bmc_identity=ff\(RedfishServer.identity.dropFirst(2))")
            #expect(result.code == 1 && result.text.contains("not the one that was enrolled"))
            #expect(try await bmc.fence("action=monitor login_timeout=1 systems_uri=/redfish/v1/Chassis/1").code == 1)
            let device = try FenceDevice(options: bmc.options("tls_pin=\(bmc.pin)"))
            let own = OwnMachineGuard(
                try #require(SystemUUID(RedfishServer.uuid)), device.target.transport(), device: "bmc",
                clock: SystemPowerClock(), timeout: .seconds(20))
            let error = #expect(throws: PowerError.self) { _ = try own.openSession(budget: .seconds(20)) }
            #expect(error?.code == .ownMachine && bmc.commands.isEmpty)
        }
    }
}
