internal import CFreeIPMIRead
internal import CIPMIMonitoring
internal import Testing

@testable internal import BMCProbe

@Suite("What the libraries' errors mean")
struct ErrorMappingTests {
    private func mapping(_ transport: BMCTarget.Transport) -> BMCErrorMapping {
        BMCErrorMapping(target: BMCTarget(transport: transport, cacheDirectory: "/nowhere"))
    }

    private let lan = BMCTarget.Transport.lan(
        LANSession(host: "192.0.2.7", username: "a", password: nil, cipherSuite: 3))
    private let device = BMCTarget.Transport.openIPMI(device: "/dev/ipmi0")

    /// An ICMP "port unreachable" is a system error to both libraries: no BMC said anything.
    @Test("nobody at the address is unreachable, with what to check", arguments: [false, true])
    func unreachable(isLate: Bool) {
        let number = Int32(bitPattern: IPMI_MONITORING_ERR_SYSTEM_ERROR.rawValue)
        // IPMI_ERR_SYSTEM_ERROR of freeipmi/api/ipmi-api.h.
        for error in [mapping(lan).monitoring(number, isLate: isLate), mapping(lan).freeIPMI(33)] {
            #expect(error.code == .unreachable && error.code.endsPass)
            for part in ["192.0.2.7", "bmc.address", "network", "IPMI over LAN is enabled"] {
                #expect(error.message.contains(part), "\(error.message)")
            }
            #expect(!error.message.contains("reset"))
        }
    }

    /// A name without an address is no missing device, and no kernel module helps.
    @Test("a name that cannot be resolved is told from a device that is not there")
    func unresolved() {
        let number = Int32(bitPattern: IPMI_MONITORING_ERR_HOSTNAME_INVALID.rawValue)
        let error = mapping(lan).monitoring(number, isLate: false)
        #expect(error.code == .unresolved && error.code.endsPass)
        for part in ["192.0.2.7", "bmc.address", "cannot be resolved"] {
            #expect(error.message.contains(part), "\(error.message)")
        }
        #expect(!error.message.contains("ipmi_si"))
        #expect(mapping(device).monitoring(number, isLate: false).code == .noDevice)
    }

    /// There is no network to check in band, and a big server's first pass may take longer than the default.
    @Test("a BMC that is too slow names the deadline, and the network only where there is one")
    func tooSlow() {
        let number = Int32(bitPattern: IPMI_MONITORING_ERR_SESSION_TIMEOUT.rawValue)
        let (near, far) = (mapping(device), mapping(lan))
        #expect(far.monitoring(number, isLate: true).message.contains("check network"))
        #expect(!near.monitoring(number, isLate: true).message.contains("network"))
        #expect([near, far].allSatisfy { $0.monitoring(number, isLate: true).message.contains("bmc.deadline") })
    }

    @Test("a BMC that refuses the first question is not a wrong configuration")
    func refusedFirstQuestion() {
        let number = Int32(bitPattern: IPMI_MONITORING_ERR_PARAMETERS.rawValue)
        #expect(mapping(lan).monitoring(number, isLate: false).code == .bmcError)
        #expect(mapping(device).monitoring(number, isLate: false).code == .configuration)
    }

    @Test("workarounds of the sensors are no flags of the session, and the other way round")
    func workarounds() throws {
        let names = ["opensesspriv", "ignorescanningdisabled", "assumebmcowner"]
        var target = BMCTarget(transport: lan, cacheDirectory: "/nowhere")
        target.workaroundFlags = names
        #expect(
            try WorkaroundFlags.mask(of: target)
                == IPMI_MONITORING_WORKAROUND_FLAGS_PROTOCOL_VERSION_2_0_OPEN_SESSION_PRIVILEGE.rawValue)
        #expect(
            WorkaroundFlags.readingMask(of: target)
                == IPMI_MONITORING_SENSOR_READING_FLAGS_IGNORE_SCANNING_DISABLED.rawValue
                | IPMI_MONITORING_SENSOR_READING_FLAGS_ASSUME_BMC_OWNER.rawValue)
    }

    @Test("in band the same number stays an error of the BMC")
    func inBand() {
        let number = Int32(bitPattern: IPMI_MONITORING_ERR_SYSTEM_ERROR.rawValue)
        #expect(mapping(device).monitoring(number, isLate: false).code == .bmcError)
        #expect(mapping(device).freeIPMI(33).code == .bmcError)
    }
}
