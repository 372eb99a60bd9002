import FoundationEssentials
import Testing

/// What each program may reach through any chain of imports.
@Suite struct ImportTests {
    static let system: Set<String> = [
        "CFreeIPMI", "CFreeIPMIRead", "CIPMIMonitoring", "CLinuxHardware", "CSensors", "CSQLite", "CUdev",
        "CXML", "CArchive", "CCurl", "CPacemaker", "CTOML", "CCorosync",
    ]

    static let actuation: Set<String> = ["ActuatorClient", "Cluster", "PowerControl", "CFreeIPMI", "Operations"]

    static let forbidden: [(String, Set<String>)] = [
        ("forewarn-probe", actuation.union(["HealthAssessment", "AgentCore", "Assessing", "CArchive"])),
        ("forewarnd", ["Cluster", "CXML", "Curl", "PowerControl", "CFreeIPMI", "ProbeRuntime", "ReportFormats"]),
        ("forewarn-monitor", actuation.union(["HealthAssessment", "ProbeRuntime"])),
        ("forewarn-actuator", ["HealthAssessment", "PowerControl", "Curl", "ProbeRuntime"]),
        ("fence_forewarn", ["HealthAssessment", "Cluster", "AgentConfiguration"]),
        ("forewarn", ["HealthAgent", "ProbeRuntime"]),
        ("forewarn-kubernetes", actuation.union(["HealthAssessment", "AgentAPI"])),
        ("SlurmAdapter", actuation.union(["HealthAssessment"])),
        ("Assessing", ["HealthPolicy"]),
    ]

    @Test(arguments: forbidden)
    func aProgramStaysWithinItsRole(program: String, forbidden: Set<String>) throws {
        let reached = try SourceTree.read("Sources").modules(reachedFrom: program)
        #expect(reached.contains("CLinuxHardware"), "indirect imports are followed")
        #expect(reached.intersection(forbidden.union(["ClusterModel", "HealthTestKit", "Simulation"])) == [])
    }

    /// Every page that it uses is locked in memory.
    @Test func theStallReporterStaysSmall() throws {
        let reached = try SourceTree.read("Sources").modules(reachedFrom: "forewarn-stall")
        #expect(reached == ["forewarn-stall", "StallService", "StallWatch", "ProcessGroup", "CCorosync", "Glibc"])
    }

    @Test func noProbeReachesAnother() throws {
        let tree = try SourceTree.read("Sources")
        let probes = Set(tree.files.map(\.target).filter { $0.hasSuffix("Probe") })
        try #require(probes.contains("DiskProbe"))
        for probe in probes { #expect(tree.modules(reachedFrom: probe).intersection(probes) == [probe]) }
    }

    @Test func modelAndPolicyImportTheStandardLibraryOnly() throws {
        let tree = try SourceTree.read("Sources")
        #expect(tree.imports(of: "HealthModel") == ["Glibc"])
        // Single declarations for dates and globs, so that no I/O or clock is within reach.
        let lines: [Substring] = tree.files.filter { $0.target == "HealthModel" }.flatMap(\.lines)
        let imported: [Substring] = lines.filter { !SourceTree.File.imports(in: [$0]).isEmpty }.compactMap {
            $0.split(separator: ".").last
        }
        #expect(
            Set(imported) == [
                "gmtime_r", "strftime", "timegm", "tm", "fnmatch", "FNM_NOESCAPE", "newlocale", "uselocale", "locale_t",
                "LC_CTYPE_MASK",
            ])
        #expect(tree.imports(of: "HealthAssessment") == ["HealthModel"])
        #expect(tree.imports(of: "HealthPolicy") == ["HealthAssessment", "HealthModel"])
        #expect(!tree.modules(reachedFrom: "PartRecords").contains("HealthPolicy"))
        #expect(tree.imports(of: "AgentCore") == ["HealthModel", "HealthPolicy"])
        // Seeds run on several threads; each by itself is alone.
        #expect(
            tree.imports(of: "Simulation") == [
                "AgentAPI", "AgentCore", "ClusterModel", "HealthModel", "HealthPolicy", "Dispatch", "Synchronization",
            ])
    }

    /// SQLite has two: one reads rasdaemon's database, the other keeps the sensor history.
    @Test func aCModuleHasExactlyOneSwiftImporter() throws {
        let tree = try SourceTree.read("Sources")
        for module in Self.system.sorted() {
            let importers = Set(tree.files.filter { $0.imports.contains(module) }.map(\.target))
            #expect(importers.count == (module == "CSQLite" ? 2 : 1), "\(module) is imported by \(importers.sorted())")
        }
    }

    /// Full Foundation brings 44 MB of ICU data into a static executable; HTTP and TOML stay where they belong.
    @Test func heavyModulesStayInTheirRooms() throws {
        let rooms: [String: Set<String>] = [
            "Foundation": [],
            "CTOML": ["AgentConfiguration"],
            "Subprocess": ["Cluster"],
            "NIOPosix": ["AgentAPI", "WebServing"],
        ]
        let tree = try SourceTree.read("Sources")
        for (module, rooms) in rooms {
            let importers = Set(tree.files.filter { $0.imports.contains(module) }.map(\.target))
            #expect(importers.isSubset(of: rooms), "\(module) is imported by \(importers.sorted())")
        }
    }

    @Test func theArchitecturePageNamesEveryTarget() throws {
        let page = try Data(contentsOf: URL(filePath: "\(SourceTree.root)/docs/design/architecture.md"))
        let text = String(decoding: page, as: UTF8.self)
        for target in Set(try SourceTree.read("Sources").files.map(\.target)).union(Self.system).sorted() {
            #expect(text.contains("`\(target)`"), "docs/design/architecture.md does not name \(target)")
        }
    }

    /// On Linux these timeouts are on the wall clock. `Wakeup` has one that is not.
    @Test func nothingWaitsWithATimeoutOfDispatch() throws {
        let waiting = try SourceTree.read("Sources").files.filter {
            $0.lines.contains { $0.contains(".wait(timeout:") }
        }
        #expect(waiting.map(\.path) == [])
    }

    /// The C shim for reading must not be able to spell a power change.
    @Test func theReadingShimHasNoNameForPower() throws {
        for path in ["Sources/Platform/CFreeIPMIRead/shim.c", "Sources/Platform/CFreeIPMIRead/include/CFreeIPMIRead.h"]
        {
            let url = URL(filePath: "\(SourceTree.root)/\(path)")
            let text = String(decoding: try Data(contentsOf: url), as: UTF8.self).lowercased()
            for word in ["chassis_control", "power_down", "hard_reset", "clear_sel", "cmd_raw", "watchdog"] {
                #expect(!text.contains(word), "\(path) contains \(word)")
            }
        }
    }
}
