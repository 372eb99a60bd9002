import Testing

/// What systemd would refuse our services, by the units as they are.
@Suite struct ServiceUnitTests {
    private static let probes = ["bmc", "disk", "host", "extensions", "raid", "redfish", "ups", "kernel"].map {
        "forewarn-probe@\($0)"
    }

    /// Of an instance: those of its template, then those of its drop-in.
    private func lines(of unit: String) throws -> [Substring] {
        let isInstance = Self.probes.contains(unit)
        let files = isInstance ? ["forewarn-probe@.service", "\(unit).service.d/10-rights.conf"] : ["\(unit).service"]
        return try files.flatMap { try SourceTree.text("systemd/\($0)").split(separator: "\n") }
    }

    @Test(arguments: probes)
    func noDropInGivesAProbeUp(_ unit: String) throws {
        let said = try lines(of: unit).filter { $0.hasPrefix("Restart=") || $0.hasPrefix("StartLimitIntervalSec=") }
        #expect(said == ["StartLimitIntervalSec=0", "Restart=always"])
    }

    /// Otherwise the port would refuse every local user. A user namespace would also hide who they are.
    @Test func theMonitorCanIdentifyItsClients() throws {
        let lines = try lines(of: "forewarn-monitor")
        #expect(lines.contains { $0.hasPrefix("RestrictAddressFamilies=") && $0.contains("AF_NETLINK") })
        #expect(!lines.contains { $0.hasPrefix("PrivateUsers=") || $0.hasPrefix("PrivateNetwork=") })
    }

    @Test func theRootProbeIsOptIn() throws {
        for file in ["systemd/forewarn-probes.target", "systemd/forewarnd.service", "debian/forewarn.postinst"] {
            #expect(try !SourceTree.text(file).contains("@raid"))
        }
    }

    /// Every worker thread of libdispatch calls setpriority(2) as it starts (seen with strace(1) in each service). The call is
    /// in the group @resources, and one that a filter refuses kills the process (systemd.exec(5), SystemCallFilter=).
    @Test(arguments: ["forewarnd", "forewarn-actuator", "forewarn-monitor"] + probes)
    func threadsMayStart(_ unit: String) throws {
        let lines = try lines(of: unit)
        var isAllowed = false
        // The last word counts.
        for line in lines where line.hasPrefix("SystemCallFilter=") {
            let words = line.dropFirst("SystemCallFilter=".count)
            let names = words.drop { $0 == "~" }.split(separator: " ")
            if names.contains(where: { ["@system-service", "@resources", "setpriority"].contains($0) }) {
                isAllowed = !words.hasPrefix("~")
            }
        }
        #expect(isAllowed)
    }

    /// The probes' units have a test of their own.
    @Test(arguments: ["forewarnd", "forewarn-actuator", "forewarn-monitor", "forewarn-stall"])
    func isStartedAgainHoweverItEnds(_ unit: String) throws {
        let lines = try SourceTree.text("systemd/\(unit).service").split(separator: "\n")
        #expect(lines.contains("Restart=always") && lines.contains("StartLimitIntervalSec=0"))
    }
}
