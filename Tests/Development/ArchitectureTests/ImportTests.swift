import FoundationEssentials
import Testing

/// Who may import whom. The arrows go one way; a new arrow is a decision and is made here.
@Suite struct ImportTests {
    static let own = Set(allowed.keys)
    static let system: Set<String> = [
        "CFreeIPMI", "CFreeIPMIRead", "CIPMIMonitoring", "CLinuxHardware", "CSensors", "CSQLite", "CUdev",
        "CXML", "CArchive", "CCurl",
    ]

    /// Our own modules that each target may import.
    static let allowed: [String: Set<String>] = [
        "HealthModel": [],
        // Not among `own`: every target that prints may import it.
        "TerminalText": [],
        "AgentCore": ["HealthModel", "HealthPolicy"],
        "Curl": ["CCurl", "HealthModel", "LinuxAccess"],
        "Notifications": ["AgentAPI", "AgentConfiguration", "Curl", "HealthModel", "LinuxAccess"],
        "MonitorService": ["StatusServer", "AgentAPI", "AgentConfiguration", "LinuxAccess", "Notifications"],
        "forewarn-monitor": ["MonitorService"], "SensorHistory": ["AgentAPI", "CSQLite", "HealthModel", "LinuxAccess"],
        "StatusServer": ["AgentAPI", "LinuxAccess", "SensorHistory"],
        "RedfishClient": ["Curl", "HealthModel", "LinuxAccess"],
        "RedfishProbe": ["Assessing", "Curl", "HealthModel", "LinuxAccess", "ProbeRuntime", "RedfishClient"],
        "HealthPolicy": ["HealthModel"],
        "LinuxAccess": ["HealthModel", "CLinuxHardware"],
        "AgentConfiguration": ["HealthModel", "LinuxAccess"],
        "BMCProbe": ["HealthModel", "LinuxAccess", "ProbeRuntime", "CIPMIMonitoring", "CFreeIPMIRead"],
        "DriveData": ["HealthModel"],
        "DeviceEvents": ["HealthModel", "LinuxAccess", "CUdev"],
        "ProbeRuntime": ["TerminalText", "HealthModel", "LinuxAccess"],
        "DiskProbe": ["DeviceEvents", "DriveData", "HealthModel", "LinuxAccess", "ProbeRuntime"],
        "UPSProbe": ["HealthModel", "LinuxAccess", "ProbeRuntime"],
        "RAIDProbe": ["Assessing", "HealthModel", "LinuxAccess", "ProbeRuntime"],
        "SensorProbe": ["CSensors", "DeviceEvents", "HealthModel", "LinuxAccess", "ProbeRuntime"],
        "NICProbe": ["DeviceEvents", "HealthModel", "LinuxAccess", "ProbeRuntime"],
        "MemoryProbe": ["CSQLite", "DeviceEvents", "HealthModel", "LinuxAccess", "ProbeRuntime"],
        "SystemProbe": ["DeviceEvents", "HealthModel", "LinuxAccess", "ProbeRuntime"],
        "Assessing": ["TerminalText", "CArchive", "DriveData", "HealthModel", "HealthPolicy", "LinuxAccess"],
        "History": ["HealthModel", "HealthPolicy", "LinuxAccess"],
        "PolicyConfiguration": ["AgentConfiguration", "HealthPolicy"],
        "Simulation": ["AgentCore", "HealthModel", "HealthPolicy"],
        "Measuring": ["TerminalText", "Assessing", "HealthModel", "HealthPolicy"],
        "Cluster": ["HealthModel", "LinuxAccess", "CXML"],
        "PowerControl": ["Curl", "RedfishClient", "HealthModel", "LinuxAccess", "CFreeIPMI"],
        "Operations": [
            "AgentAPI", "AgentConfiguration", "Cluster", "HealthModel", "HealthPolicy", "HealthStore", "LinuxAccess",
            "PowerControl",
            "TerminalText",
        ],
        "HealthStore": ["HealthModel", "HealthPolicy", "LinuxAccess"],
        "AgentAPI": ["TerminalText", "HealthModel"],
        "PartRecords": ["AgentAPI", "HealthModel", "HealthPolicy"],
        "HealthAgent": [
            "AgentCore", "PartRecords",
            "AgentAPI", "AgentConfiguration", "Cluster", "HealthModel", "HealthPolicy", "HealthStore", "History",
            "LinuxAccess", "PolicyConfiguration",
        ],
        "HealthTestKit": ["HealthModel", "HealthPolicy", "LinuxAccess"],
        // In the package for `make fuzz` only.
        "Fuzzing": [
            "Assessing", "BMCProbe", "DeviceEvents", "DiskProbe", "DriveData", "HealthModel", "HealthPolicy",
            "History", "LinuxAccess", "NICProbe", "ProbeRuntime", "SystemProbe",
        ],
        "forewarnd": ["HealthAgent", "AgentConfiguration"],
        "Replay": [
            "AgentConfiguration", "HealthModel", "HealthPolicy", "History", "LinuxAccess", "PolicyConfiguration",
        ],
        "forewarn": ["Notifications", "SensorHistory", "AgentAPI", "Assessing", "Operations", "Replay"],
        "forewarn-measure": ["Measuring", "Simulation"],
        "forewarn-probe": [
            "RedfishProbe",
            "AgentConfiguration", "BMCProbe", "DeviceEvents", "DiskProbe", "LinuxAccess", "MemoryProbe", "NICProbe",
            "ProbeRuntime", "RAIDProbe", "SensorProbe", "SystemProbe", "UPSProbe",
        ],
        "forewarn-actuator": ["Cluster", "AgentConfiguration", "LinuxAccess"],
        "fence_forewarn": ["PowerControl"],
    ]

    @Test func everyTargetKeepsToItsArrows() throws {
        let tree = try SourceTree.read("Sources")
        let targets = Set(tree.files.map(\.target))
        #expect(targets == Set(Self.allowed.keys), "a target without arrows, or arrows without a target")
        for target in targets.sorted() {
            let imported = tree.imports(of: target).intersection(Self.own.union(Self.system))
            let extra = imported.subtracting(Self.allowed[target] ?? [])
            #expect(extra.isEmpty, "\(target) imports \(extra.sorted())")
        }
    }

    @Test func modelAndPolicyImportTheStandardLibraryOnly() throws {
        let tree = try SourceTree.read("Sources")
        #expect(tree.imports(of: "HealthModel").isEmpty)
        #expect(tree.imports(of: "HealthPolicy") == ["HealthModel", "RealModule"])
        #expect(tree.imports(of: "AgentCore") == ["HealthModel", "HealthPolicy"])
        // Seeds run on several threads; each by itself is alone.
        #expect(
            tree.imports(of: "Simulation") == [
                "AgentCore", "HealthModel", "HealthPolicy", "Dispatch", "Synchronization",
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
            "Hummingbird": ["HealthAgent"],
            "HummingbirdCore": ["HealthAgent"],
            "TOMLKit": ["AgentConfiguration"],
            "Subprocess": ["Cluster"],
            "NIOPosix": ["AgentAPI", "HealthAgent", "StatusServer"],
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
        for target in Set(Self.allowed.keys).union(Self.system).sorted() {
            #expect(text.contains("`\(target)`"), "docs/design/architecture.md does not name \(target)")
        }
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
