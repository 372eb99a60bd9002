// swift-tools-version: 6.2
import FoundationEssentials
import PackageDescription

// docs/design/architecture.md describes the targets; the architecture tests check which may import which.

let strict: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .treatAllWarnings(as: .error),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("InternalImportsByDefault"),
]
let strictC: [CSetting] = [.treatAllWarnings(as: .error)]

let argumentParser: Target.Dependency = .product(name: "ArgumentParser", package: "swift-argument-parser")

let package = Package(
    name: "forewarn",
    products: [
        .executable(name: "forewarnd", targets: ["forewarnd"]),
        .executable(name: "forewarn", targets: ["forewarn"]),
        .executable(name: "forewarn-probe", targets: ["forewarn-probe"]),
        .executable(name: "forewarn-actuator", targets: ["forewarn-actuator"]),
        .executable(name: "forewarn-stall", targets: ["forewarn-stall"]),
        .executable(name: "forewarn-monitor", targets: ["forewarn-monitor"]),
        .executable(name: "forewarn-kubernetes", targets: ["forewarn-kubernetes"]),
        .executable(name: "fence_forewarn", targets: ["fence_forewarn"]),
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.13.0"),
        .package(url: "https://github.com/swiftlang/swift-subprocess", from: "1.0.2", traits: []),
        .package(url: "https://github.com/apple/swift-system", from: "1.8.1"),
    ],
    targets: [
        // C: each module has one Swift importer, except that the memory probe and the sensor history both use SQLite.
        .systemLibrary(
            name: "CIPMIMonitoring", pkgConfig: "libipmimonitoring", providers: [.apt(["libipmimonitoring-dev"])]),
        .systemLibrary(name: "CUdev", pkgConfig: "libudev", providers: [.apt(["libudev-dev"])]),
        .systemLibrary(name: "CSQLite", pkgConfig: "sqlite3", providers: [.apt(["libsqlite3-dev"])]),
        .systemLibrary(name: "CXML", pkgConfig: "libxml-2.0", providers: [.apt(["libxml2-dev"])]),
        .target(name: "CFreeIPMIRead", cSettings: strictC, linkerSettings: [.linkedLibrary("freeipmi")]),
        .target(name: "CFreeIPMI", cSettings: strictC, linkerSettings: [.linkedLibrary("freeipmi")]),
        .target(name: "CArchive", cSettings: strictC),
        .target(name: "CCorosync", cSettings: strictC),
        .target(name: "CCurl", cSettings: strictC),
        .target(name: "CLinuxHardware", cSettings: strictC),
        .target(name: "CPacemaker", cSettings: strictC),
        .target(name: "CServiceMemory", cSettings: strictC),
        .target(name: "CSteadyTime", cSettings: strictC),
        .target(name: "CSensors", cSettings: strictC),
        .target(name: "CTOML", cxxSettings: [.treatAllWarnings(as: .error)]),

        // Pure: no I/O and no clock.
        .target(name: "HealthModel"),
        .target(name: "StallWatch"),
        .target(name: "HealthAssessment", dependencies: ["HealthModel"]),
        .target(name: "HealthPolicy", dependencies: ["HealthAssessment", "HealthModel"]),
        .target(name: "AgentCore", dependencies: ["HealthModel", "HealthPolicy"]),

        // Readings and decisions, kept for `forewarn replay`.
        .target(name: "History", dependencies: ["HealthModel", "HealthPolicy", "LinuxAccess", "Migrations"]),

        .target(name: "ClusterModel", dependencies: ["HealthModel"]),
        .target(
            name: "Simulation", dependencies: ["AgentAPI", "AgentCore", "ClusterModel", "HealthModel", "HealthPolicy"]),

        // Hands and eyes.
        .target(name: "TerminalText"),
        .target(name: "LinuxAccess", dependencies: ["CLinuxHardware", "HealthModel"]),
        .target(name: "ProcessGroup", dependencies: ["CCorosync"]),
        .target(name: "Curl", dependencies: ["CCurl", "HealthModel", "LinuxAccess"]),
        .target(
            name: "WebServing",
            dependencies: [
                "LinuxAccess", .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOHTTP1", package: "swift-nio"), .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        .target(name: "RedfishClient", dependencies: ["Curl", "HealthModel", "LinuxAccess"]),
        .target(
            name: "RedfishProbe",
            dependencies: [
                "Curl", "HealthModel", "LinuxAccess", "Migrations", "ProbeRuntime", "RedfishClient", "ReportFormats",
            ]),
        .target(name: "AgentConfiguration", dependencies: ["CTOML", "HealthModel", "LinuxAccess", "Migrations"]),
        .target(name: "PolicyConfiguration", dependencies: ["AgentConfiguration", "HealthPolicy"]),
        .target(
            name: "BMCProbe",
            dependencies: [
                "HealthModel", "LinuxAccess", "Migrations", "ProbeRuntime", "CIPMIMonitoring", "CFreeIPMIRead",
            ]),
        .target(
            name: "Cluster",
            dependencies: [
                "HealthModel", "LinuxAccess", "Migrations", "CPacemaker", "CXML", "ProcessGroup", "StallWatch",
                .product(name: "Subprocess", package: "swift-subprocess"),
                .product(name: "SystemPackage", package: "swift-system"),
                .product(name: "Logging", package: "swift-log"),
            ]),
        .target(
            name: "PowerControl", dependencies: ["CFreeIPMI", "Curl", "HealthModel", "LinuxAccess", "RedfishClient"]),
        // What a person does with BMCs and fence devices.
        .target(
            name: "Operations",
            dependencies: [
                "AgentAPI", "AgentConfiguration", "Cluster", "HealthModel", "HealthPolicy", "HealthStore",
                "LinuxAccess",
                "PowerControl", "ReportFormats", "TerminalText",
            ]),
        .target(name: "HealthStore", dependencies: ["HealthAssessment", "HealthModel", "LinuxAccess", "Migrations"]),

        .target(name: "ActuatorClient", dependencies: ["HealthModel", "LinuxAccess"]),

        // Parsers of other tools' output, shared by the probes and `assess`.
        .target(name: "ReportFormats", dependencies: ["DriveData", "HealthModel", "LinuxAccess"]),

        // Stored files, and all knowledge of what earlier releases wrote.
        .target(name: "Migrations", dependencies: ["HealthModel", "LinuxAccess"]),

        // The senses: siblings that never import each other.
        .target(name: "DriveData", dependencies: ["HealthModel"]),
        .target(name: "DeviceEvents", dependencies: ["HealthModel", "LinuxAccess", "CUdev"]),
        .target(name: "ProbeRuntime", dependencies: ["HealthModel", "LinuxAccess", "TerminalText"]),
        .target(
            name: "DiskProbe",
            dependencies: [
                "DeviceEvents", "DriveData", "HealthModel", "LinuxAccess", "Migrations", "ProbeRuntime",
                "ReportFormats", "StallWatch",
            ]),
        .target(name: "StallService", dependencies: ["ProcessGroup", "StallWatch"]),
        .target(
            name: "KernelProbe",
            dependencies: ["HealthModel", "LinuxAccess", "Migrations", "ProbeRuntime", "ReportFormats"]),
        .target(name: "UPSProbe", dependencies: ["HealthModel", "LinuxAccess", "ProbeRuntime"]),
        .target(name: "RAIDProbe", dependencies: ["HealthModel", "LinuxAccess", "ProbeRuntime", "ReportFormats"]),
        .target(
            name: "SensorProbe",
            dependencies: ["CSensors", "DeviceEvents", "HealthModel", "LinuxAccess", "ProbeRuntime"]),
        .target(
            name: "NICProbe",
            dependencies: ["DeviceEvents", "HealthModel", "LinuxAccess", "ProbeRuntime", "ReportFormats"]),
        .target(
            name: "MemoryProbe",
            dependencies: ["CSQLite", "DeviceEvents", "HealthModel", "LinuxAccess", "ProbeRuntime", "ReportFormats"]),
        .target(name: "SystemProbe", dependencies: ["DeviceEvents", "HealthModel", "LinuxAccess", "ProbeRuntime"]),

        // What somebody sent: foreign formats, and the rules measured against labelled files.
        .target(
            name: "Assessing",
            dependencies: [
                "CArchive", "DriveData", "HealthAssessment", "HealthModel", "LinuxAccess", "ReportFormats",
                "TerminalText",
            ]),
        .target(
            name: "Replay",
            dependencies: [
                "AgentConfiguration", "HealthModel", "HealthPolicy", "History", "LinuxAccess", "PolicyConfiguration",
            ]),
        .target(
            name: "Measuring",
            dependencies: [
                "Assessing", "HealthAssessment", "HealthModel", "HealthPolicy", "ReportFormats", "TerminalText",
            ]),

        // Tell.
        .target(
            name: "AgentAPI",
            dependencies: [
                "HealthModel", "LinuxAccess", "TerminalText", .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"), .product(name: "NIOHTTP1", package: "swift-nio"),
            ]),
        .target(name: "PartRecords", dependencies: ["AgentAPI", "HealthAssessment", "HealthModel"]),
        .target(
            name: "HealthAgent",
            dependencies: [
                "PartRecords",
                "ActuatorClient", "AgentAPI", "AgentConfiguration", "AgentCore", "HealthModel", "HealthPolicy",
                "HealthStore",
                "History",
                "LinuxAccess", "PolicyConfiguration", "WebServing",
                .product(name: "ServiceLifecycle", package: "swift-service-lifecycle"),
                .product(name: "UnixSignals", package: "swift-service-lifecycle"),
                .product(name: "Logging", package: "swift-log"),
                .product(name: "NIOHTTP1", package: "swift-nio"),
            ]),

        .target(
            name: "Notifications",
            dependencies: ["AgentAPI", "AgentConfiguration", "Curl", "HealthModel", "LinuxAccess"]),
        .target(
            name: "MonitorService",
            dependencies: ["AgentAPI", "AgentConfiguration", "LinuxAccess", "Notifications", "StatusServer"]),
        .target(name: "SensorHistory", dependencies: ["AgentAPI", "CSQLite", "HealthModel", "LinuxAccess"]),
        .target(
            name: "StatusServer",
            dependencies: [
                "AgentAPI", "LinuxAccess", "SensorHistory", "WebServing",
                .product(name: "NIOCore", package: "swift-nio"), .product(name: "NIOHTTP1", package: "swift-nio"),
            ],
            resources: ["index.html", "icon.svg", "page.css", "common.js", "page.js", "parts.js", "plots.js"]
                .map { .embedInCode("Page/\($0)") }),

        // Other cluster managers.
        .target(
            name: "KubernetesAdapter",
            dependencies: [
                "Curl", "HealthModel", "LinuxAccess", "WebServing", .product(name: "NIOHTTP1", package: "swift-nio"),
            ]),
        .target(name: "SlurmAdapter", dependencies: ["AgentAPI", "HealthModel", "LinuxAccess"]),

        // Executables: no logic.
        .executableTarget(name: "forewarn-kubernetes", dependencies: ["KubernetesAdapter", argumentParser]),
        .executableTarget(
            name: "forewarn-monitor", dependencies: ["CServiceMemory", "LinuxAccess", "MonitorService", argumentParser]),
        .executableTarget(
            name: "forewarnd", dependencies: ["CServiceMemory", "HealthAgent", "LinuxAccess", argumentParser]),
        .executableTarget(
            name: "forewarn",
            dependencies: [
                "AgentAPI", "Assessing", "Notifications", "Operations", "Replay", "SensorHistory", "SlurmAdapter",
                argumentParser,
            ]),
        .executableTarget(
            name: "forewarn-probe",
            dependencies: [
                "AgentConfiguration", "BMCProbe", "DeviceEvents", "DiskProbe", "KernelProbe", "LinuxAccess",
                "CServiceMemory", "CSteadyTime", "MemoryProbe",
                "NICProbe", "ProbeRuntime", "RAIDProbe", "RedfishProbe", "SensorProbe", "SystemProbe", "UPSProbe",
                argumentParser,
            ]),
        .executableTarget(name: "forewarn-measure", dependencies: ["Measuring", "Simulation", argumentParser]),
        .executableTarget(
            name: "forewarn-actuator",
            dependencies: ["CServiceMemory", "Cluster", "AgentConfiguration", "LinuxAccess", argumentParser]),
        // It links CLinuxHardware for the symbols of older C libraries.
        .executableTarget(name: "forewarn-stall", dependencies: ["CLinuxHardware", "StallService"]),
        .executableTarget(name: "fence_forewarn", dependencies: ["PowerControl"]),

        // Test doubles and tests.
        .target(name: "HealthTestKit", dependencies: ["ClusterModel", "HealthModel", "HealthPolicy", "LinuxAccess"]),
        .testTarget(name: "AdapterTests", dependencies: ["HealthModel", "KubernetesAdapter", "SlurmAdapter"]),
        .testTarget(name: "ArchitectureTests"),
        .testTarget(name: "CommandLineTests", dependencies: ["AgentAPI", "Assessing", "HealthModel", "TerminalText"]),
        .testTarget(name: "HealthModelTests", dependencies: ["HealthModel"]),
        .testTarget(
            name: "HealthPolicyTests", dependencies: ["HealthModel", "HealthPolicy", "HealthTestKit", "Migrations"]),
        .testTarget(name: "LinuxAccessTests", dependencies: ["HealthModel", "LinuxAccess"]),
        .testTarget(
            name: "AgentConfigurationTests", dependencies: ["AgentConfiguration", "HealthModel", "LinuxAccess"]),
        .testTarget(
            name: "HealthStoreTests", dependencies: ["HealthModel", "HealthPolicy", "HealthStore", "LinuxAccess"]),
        .testTarget(
            name: "BMCProbeTests",
            dependencies: ["BMCProbe", "HealthModel", "HealthTestKit", "LinuxAccess", "ProbeRuntime"]),
        .testTarget(
            name: "NotificationsTests",
            dependencies: [
                "AgentAPI", "AgentConfiguration", "HealthModel", "HealthPolicy", "HealthTestKit", "LinuxAccess",
                "Notifications", "PartRecords",
            ]),
        .testTarget(name: "DriveDataTests", dependencies: ["DriveData", "HealthModel"]),
        .testTarget(
            name: "DeviceEventsTests", dependencies: ["DeviceEvents", "HealthModel", "HealthTestKit", "LinuxAccess"]),
        .testTarget(
            name: "ProbeRuntimeTests", dependencies: ["HealthModel", "HealthTestKit", "LinuxAccess", "ProbeRuntime"]),
        .testTarget(
            name: "DiskProbeTests",
            dependencies: [
                "DiskProbe", "DriveData", "HealthModel", "HealthPolicy", "HealthTestKit", "LinuxAccess", "ProbeRuntime",
                "StallWatch",
            ]),
        .testTarget(name: "KernelProbeTests", dependencies: ["HealthModel", "HealthTestKit", "KernelProbe"]),
        .testTarget(name: "UPSProbeTests", dependencies: ["HealthModel", "UPSProbe"]),
        .testTarget(
            name: "RAIDProbeTests",
            dependencies: ["DriveData", "HealthModel", "HealthTestKit", "LinuxAccess", "ProbeRuntime", "RAIDProbe"]),
        .testTarget(
            name: "SensorProbeTests",
            dependencies: [
                "DeviceEvents", "HealthModel", "HealthTestKit", "LinuxAccess", "ProbeRuntime", "SensorProbe",
            ]),
        .testTarget(
            name: "NICProbeTests",
            dependencies: [
                "HealthAssessment", "HealthModel", "HealthTestKit", "LinuxAccess", "NICProbe", "ProbeRuntime",
            ]),
        .testTarget(
            name: "MemoryProbeTests",
            dependencies: [
                "CSQLite", "DeviceEvents", "HealthModel", "HealthTestKit", "LinuxAccess", "MemoryProbe", "ProbeRuntime",
            ]),
        .testTarget(
            name: "SystemProbeTests",
            dependencies: ["HealthModel", "HealthTestKit", "LinuxAccess", "ProbeRuntime", "SystemProbe"]),
        .testTarget(
            name: "AssessingTests",
            dependencies: [
                "Assessing", "DriveData", "HealthModel", "HealthPolicy", "HealthTestKit", "KernelProbe", "LinuxAccess",
            ]),
        .testTarget(name: "MeasuringTests", dependencies: ["HealthModel", "HealthPolicy", "Measuring"]),
        .testTarget(
            name: "ObservationTests",
            dependencies: ["AgentAPI", "HealthModel", "HealthTestKit", "SensorHistory", "StatusServer", "WebServing"]),
        .testTarget(
            name: "CompatibilityTests",
            dependencies: [
                "AgentAPI", "AgentConfiguration", "AgentCore", "Assessing", "Cluster", "DiskProbe", "HealthStore",
                "KernelProbe", "KubernetesAdapter", "Notifications", "Operations", "PartRecords", "Replay",
                "SensorHistory", "SlurmAdapter",
            ],
            exclude: ["Fixtures"]),
        .testTarget(
            name: "RedfishServerTests",
            dependencies: [
                "HealthModel", "HealthPolicy", "HealthTestKit", "LinuxAccess", "Operations", "PowerControl",
                "ProbeRuntime", "RedfishProbe",
            ]),
        .testTarget(
            name: "FaultSequenceTests",
            dependencies: [
                "AgentConfiguration", "BMCProbe", "HealthModel", "HealthPolicy", "HealthTestKit", "LinuxAccess",
                "PartRecords", "PolicyConfiguration",
            ]),
        .testTarget(name: "SimulationTests", dependencies: ["HealthModel", "Simulation"]),
        .testTarget(
            name: "PowerControlTests", dependencies: ["HealthModel", "HealthTestKit", "LinuxAccess", "PowerControl"]),
        .testTarget(
            name: "OperationsTests",
            dependencies: ["ClusterModel", "HealthTestKit", "LinuxAccess", "Operations", "PowerControl"]),
        .testTarget(
            name: "ClusterTests",
            dependencies: [
                "ActuatorClient", "Cluster", "HealthModel", "HealthPolicy", "HealthTestKit", "LinuxAccess",
                "StallWatch",
                .product(name: "Logging", package: "swift-log"),
            ],
            exclude: ["Fixtures"]),
        .testTarget(
            name: "HealthAgentTests",
            dependencies: [
                "AgentAPI", "AgentConfiguration", "AgentCore", "ClusterModel", "HealthAgent", "HealthModel",
                "HealthPolicy",
                "HealthStore",
                "HealthTestKit", "History", "PolicyConfiguration", "Replay", "LinuxAccess",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "Logging", package: "swift-log"),
                .product(name: "ServiceLifecycle", package: "swift-service-lifecycle"),
            ]),
        .testTarget(
            name: "ScenarioTests",
            dependencies: [
                "AgentAPI", "AgentConfiguration", "AgentCore", "ClusterModel", "HealthAgent", "HealthModel",
                "HealthPolicy",
                "HealthTestKit", "History", "Notifications", "PolicyConfiguration",
                .product(name: "Logging", package: "swift-log"),
            ],
            exclude: ["Cases"]),
    ]
)

let swiftTargets: [Target] = package.targets.filter {
    $0.type != .system && $0.cSettings == nil && $0.cxxSettings == nil
}
for target in swiftTargets { target.swiftSettings = strict }

// What is tested is optimised as it ships. The tests themselves are not: that takes minutes and saves seconds.
// The scenarios are the exception, because they spend minutes in their own model of a cluster.
for target in package.targets where target.type == .test && target.name != "ScenarioTests" {
    target.swiftSettings = strict + [.unsafeFlags(["-Onone"])]
}

// These read long files or run simulations. In the others, the size of the code matters more than its speed.
let optimisedForSpeed: Set<String> = ["Assessing", "ClusterModel", "HealthStore", "ReportFormats", "Simulation"]

// One optimised build serves tests, drills and packages. `--static-swift-stdlib` cannot build tests, so only the programs
// link the runtime statically. Equal functions are folded and no symbol is exported: every page counts as memory.
for target in swiftTargets {
    let release: BuildSettingCondition = .when(configuration: .release)
    if target.type == .regular { target.swiftSettings? += [.unsafeFlags(["-enable-testing"], release)] }
    if !optimisedForSpeed.contains(target.name), target.type != .test {
        target.swiftSettings? += [.unsafeFlags(["-Osize"], release)]
    }
    guard target.type == .executable else { continue }
    let linker: [String] = ["-zrelro", "-znow", "--icf=safe", "--no-export-dynamic"].flatMap { ["-Xlinker", $0] }
    target.linkerSettings =
        [.unsafeFlags(["-static-stdlib"] + linker, release)]
        + ["_FoundationCShims", "_FoundationCollections", "swiftSynchronization"].map { .linkedLibrary($0, release) }
}

// `make check TARGETS=...` only: the named targets and what they depend on, so that an edit rebuilds nothing else.
if let names: String = Context.environment["FOREWARN_TARGETS"], !names.isEmpty {
    var wanted: Set<String> = []
    var pending: [String] = names.split(separator: ",").map(String.init)
    while let name: String = pending.popLast() {
        guard wanted.insert(name).inserted else { continue }
        for case .byNameItem(let dependency, _) in package.targets.first(where: { $0.name == name })?.dependencies ?? []
        {
            pending.append(dependency)
        }
    }
    package.targets.removeAll { !wanted.contains($0.name) }
    package.products.removeAll { !wanted.contains($0.name) }
}

// `make fuzz` only (lab/fuzz): no ordinary build knows of the fuzzers.
if Context.environment["FOREWARN_FUZZ"] != nil {
    let decoders = [
        "Assessing", "BMCProbe", "DeviceEvents", "DiskProbe", "DriveData", "HealthAssessment", "HealthModel",
        "HealthPolicy", "History",
        "KernelProbe", "LinuxAccess", "NICProbe", "ProbeRuntime", "ReportFormats", "SystemProbe", "TerminalText",
        "Operations", "RAIDProbe", "RedfishProbe", "UPSProbe", "KubernetesAdapter", "SlurmAdapter",
    ]
    package.targets.append(
        .target(name: "Fuzzing", dependencies: decoders.map { .byName(name: $0) }, swiftSettings: strict))
}

// Targets are grouped by role: Sources/ROLE/TARGET and Tests/ROLE/TARGET.
let roles: [String] = [
    "Core", "Formats", "Probes", "Agent", "Configuration", "Actuation", "Commands", "Monitoring", "Platform",
    "Adapters", "Executables", "Development",
]
for target in package.targets {
    target.path = roles.map { "\(target.type == .test ? "Tests" : "Sources")/\($0)/\(target.name)" }
        .first { FileManager.default.fileExists(atPath: "\(Context.packageDirectory)/\($0)") }
}
