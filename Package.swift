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
        // C: each module has exactly one Swift importer.
        .systemLibrary(
            name: "CIPMIMonitoring", pkgConfig: "libipmimonitoring", providers: [.apt(["libipmimonitoring-dev"])]),
        .systemLibrary(name: "CUdev", pkgConfig: "libudev", providers: [.apt(["libudev-dev"])]),
        .systemLibrary(name: "CSQLite", pkgConfig: "sqlite3", providers: [.apt(["libsqlite3-dev"])]),
        .systemLibrary(name: "CXML", pkgConfig: "libxml-2.0", providers: [.apt(["libxml2-dev"])]),
        .target(name: "CFreeIPMIRead", cSettings: strictC, linkerSettings: [.linkedLibrary("freeipmi")]),
        .target(name: "CFreeIPMI", cSettings: strictC, linkerSettings: [.linkedLibrary("freeipmi")]),
        .target(name: "CArchive", cSettings: strictC),
        .target(name: "CCurl", cSettings: strictC),
        .target(name: "CLinuxHardware", cSettings: strictC),
        .target(name: "CPacemaker", cSettings: strictC),
        .target(name: "CServiceMemory", cSettings: strictC),
        .target(name: "CSensors", cSettings: strictC),
        .target(name: "CTOML", cxxSettings: [.treatAllWarnings(as: .error)]),

        // Pure: no I/O and no clock.
        .target(name: "HealthModel", swiftSettings: strict),
        .target(name: "HealthAssessment", dependencies: ["HealthModel"], swiftSettings: strict),
        .target(name: "HealthPolicy", dependencies: ["HealthAssessment", "HealthModel"], swiftSettings: strict),
        .target(name: "AgentCore", dependencies: ["HealthModel", "HealthPolicy"], swiftSettings: strict),

        // Readings and decisions, kept for `forewarn replay`.
        .target(
            name: "History", dependencies: ["HealthModel", "HealthPolicy", "LinuxAccess", "Migrations"],
            swiftSettings: strict),

        .target(name: "ClusterModel", dependencies: ["HealthModel"], swiftSettings: strict),
        .target(
            name: "Simulation", dependencies: ["AgentAPI", "AgentCore", "ClusterModel", "HealthModel", "HealthPolicy"],
            swiftSettings: strict),

        // Hands and eyes.
        .target(name: "TerminalText", swiftSettings: strict),
        .target(name: "LinuxAccess", dependencies: ["CLinuxHardware", "HealthModel"], swiftSettings: strict),
        .target(name: "Curl", dependencies: ["CCurl", "HealthModel", "LinuxAccess"], swiftSettings: strict),
        .target(
            name: "WebServing",
            dependencies: [
                "LinuxAccess", .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOHTTP1", package: "swift-nio"), .product(name: "NIOPosix", package: "swift-nio"),
            ],
            swiftSettings: strict),
        .target(name: "RedfishClient", dependencies: ["Curl", "HealthModel", "LinuxAccess"], swiftSettings: strict),
        .target(
            name: "RedfishProbe",
            dependencies: [
                "Curl", "HealthModel", "LinuxAccess", "Migrations", "ProbeRuntime", "RedfishClient", "ReportFormats",
            ],
            swiftSettings: strict),
        .target(
            name: "AgentConfiguration",
            dependencies: ["CTOML", "HealthModel", "LinuxAccess", "Migrations"],
            swiftSettings: strict),
        .target(
            name: "PolicyConfiguration", dependencies: ["AgentConfiguration", "HealthPolicy"], swiftSettings: strict),
        .target(
            name: "BMCProbe",
            dependencies: ["HealthModel", "LinuxAccess", "ProbeRuntime", "CIPMIMonitoring", "CFreeIPMIRead"],
            swiftSettings: strict),
        .target(
            name: "Cluster",
            dependencies: [
                "HealthModel", "LinuxAccess", "Migrations", "CPacemaker", "CXML",
                .product(name: "Subprocess", package: "swift-subprocess"),
                .product(name: "SystemPackage", package: "swift-system"),
                .product(name: "Logging", package: "swift-log"),
            ],
            swiftSettings: strict),
        .target(
            name: "PowerControl", dependencies: ["CFreeIPMI", "Curl", "HealthModel", "LinuxAccess", "RedfishClient"],
            swiftSettings: strict),
        // What a person does with BMCs and fence devices.
        .target(
            name: "Operations",
            dependencies: [
                "AgentAPI", "AgentConfiguration", "Cluster", "HealthModel", "HealthPolicy", "HealthStore",
                "LinuxAccess",
                "PowerControl", "TerminalText",
            ],
            swiftSettings: strict),
        .target(
            name: "HealthStore", dependencies: ["HealthAssessment", "HealthModel", "LinuxAccess", "Migrations"],
            swiftSettings: strict),

        .target(name: "ActuatorClient", dependencies: ["HealthModel", "LinuxAccess"], swiftSettings: strict),

        // Parsers of other tools' output, shared by the probes and `assess`.
        .target(
            name: "ReportFormats", dependencies: ["DriveData", "HealthModel", "LinuxAccess"], swiftSettings: strict),

        // Stored files, and all knowledge of what earlier releases wrote.
        .target(name: "Migrations", dependencies: ["HealthModel", "LinuxAccess"], swiftSettings: strict),

        // The senses: siblings that never import each other.
        .target(name: "DriveData", dependencies: ["HealthModel"], swiftSettings: strict),
        .target(
            name: "DeviceEvents", dependencies: ["HealthModel", "LinuxAccess", "CUdev"], swiftSettings: strict),
        .target(
            name: "ProbeRuntime", dependencies: ["HealthModel", "LinuxAccess", "TerminalText"], swiftSettings: strict),
        .target(
            name: "DiskProbe",
            dependencies: [
                "DeviceEvents", "DriveData", "HealthModel", "LinuxAccess", "Migrations", "ProbeRuntime",
                "ReportFormats",
            ],
            swiftSettings: strict),
        .target(
            name: "KernelProbe",
            dependencies: ["HealthModel", "LinuxAccess", "Migrations", "ProbeRuntime", "ReportFormats"],
            swiftSettings: strict),
        .target(name: "UPSProbe", dependencies: ["HealthModel", "LinuxAccess", "ProbeRuntime"], swiftSettings: strict),
        .target(
            name: "RAIDProbe", dependencies: ["HealthModel", "LinuxAccess", "ProbeRuntime", "ReportFormats"],
            swiftSettings: strict),
        .target(
            name: "SensorProbe",
            dependencies: ["CSensors", "DeviceEvents", "HealthModel", "LinuxAccess", "ProbeRuntime"],
            swiftSettings: strict),
        .target(
            name: "NICProbe",
            dependencies: ["DeviceEvents", "HealthModel", "LinuxAccess", "ProbeRuntime", "ReportFormats"],
            swiftSettings: strict),
        .target(
            name: "MemoryProbe",
            dependencies: ["CSQLite", "DeviceEvents", "HealthModel", "LinuxAccess", "ProbeRuntime", "ReportFormats"],
            swiftSettings: strict),
        .target(
            name: "SystemProbe", dependencies: ["DeviceEvents", "HealthModel", "LinuxAccess", "ProbeRuntime"],
            swiftSettings: strict),

        // What somebody sent: foreign formats, and the rules measured against labelled files.
        .target(
            name: "Assessing",
            dependencies: [
                "CArchive", "DriveData", "HealthAssessment", "HealthModel", "LinuxAccess", "ReportFormats",
                "TerminalText",
            ],
            swiftSettings: strict),
        .target(
            name: "Replay",
            dependencies: [
                "AgentConfiguration", "HealthModel", "HealthPolicy", "History", "LinuxAccess", "PolicyConfiguration",
            ],
            swiftSettings: strict),
        .target(
            name: "Measuring",
            dependencies: [
                "Assessing", "HealthAssessment", "HealthModel", "HealthPolicy", "ReportFormats", "TerminalText",
            ],
            swiftSettings: strict),

        // Tell.
        .target(
            name: "AgentAPI",
            dependencies: [
                "HealthModel", "LinuxAccess", "TerminalText", .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"), .product(name: "NIOHTTP1", package: "swift-nio"),
            ],
            swiftSettings: strict),
        .target(
            name: "PartRecords", dependencies: ["AgentAPI", "HealthAssessment", "HealthModel"], swiftSettings: strict),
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
            ],
            swiftSettings: strict),

        .target(
            name: "Notifications",
            dependencies: ["AgentAPI", "AgentConfiguration", "Curl", "HealthModel", "LinuxAccess"],
            swiftSettings: strict),
        .target(
            name: "MonitorService",
            dependencies: ["AgentAPI", "AgentConfiguration", "LinuxAccess", "Notifications", "StatusServer"],
            swiftSettings: strict),
        .target(
            name: "SensorHistory", dependencies: ["AgentAPI", "CSQLite", "HealthModel", "LinuxAccess"],
            swiftSettings: strict),
        .target(
            name: "StatusServer",
            dependencies: [
                "AgentAPI", "LinuxAccess", "SensorHistory", "WebServing",
                .product(name: "NIOCore", package: "swift-nio"), .product(name: "NIOHTTP1", package: "swift-nio"),
            ],
            resources: ["index.html", "icon.svg", "page.css", "common.js", "page.js", "parts.js", "plots.js"]
                .map { .embedInCode("Page/\($0)") },
            swiftSettings: strict),

        // Other cluster managers.
        .target(
            name: "KubernetesAdapter", dependencies: ["Curl", "HealthModel", "LinuxAccess"], swiftSettings: strict),
        .target(name: "SlurmAdapter", dependencies: ["AgentAPI", "HealthModel", "LinuxAccess"], swiftSettings: strict),

        // Executables: no logic.
        .executableTarget(
            name: "forewarn-kubernetes", dependencies: ["KubernetesAdapter", argumentParser], swiftSettings: strict),
        .executableTarget(
            name: "forewarn-monitor", dependencies: ["CServiceMemory", "MonitorService", argumentParser],
            swiftSettings: strict),
        .executableTarget(
            name: "forewarnd", dependencies: ["CServiceMemory", "HealthAgent", argumentParser], swiftSettings: strict),
        .executableTarget(
            name: "forewarn",
            dependencies: [
                "AgentAPI", "Assessing", "Notifications", "Operations", "Replay", "SensorHistory", "SlurmAdapter",
                argumentParser,
            ],
            swiftSettings: strict),
        .executableTarget(
            name: "forewarn-probe",
            dependencies: [
                "AgentConfiguration", "BMCProbe", "DeviceEvents", "DiskProbe", "KernelProbe", "LinuxAccess",
                "CServiceMemory", "MemoryProbe",
                "NICProbe", "ProbeRuntime", "RAIDProbe", "RedfishProbe", "SensorProbe", "SystemProbe", "UPSProbe",
                argumentParser,
            ],
            swiftSettings: strict),
        .executableTarget(
            name: "forewarn-measure", dependencies: ["Measuring", "Simulation", argumentParser], swiftSettings: strict),
        .executableTarget(
            name: "forewarn-actuator",
            dependencies: ["CServiceMemory", "Cluster", "AgentConfiguration", argumentParser],
            swiftSettings: strict),
        .executableTarget(name: "fence_forewarn", dependencies: ["PowerControl"], swiftSettings: strict),

        // Test doubles and tests.
        .target(
            name: "HealthTestKit", dependencies: ["ClusterModel", "HealthModel", "HealthPolicy", "LinuxAccess"],
            swiftSettings: strict),
        .testTarget(name: "AdapterTests", dependencies: ["KubernetesAdapter", "SlurmAdapter"], swiftSettings: strict),
        .testTarget(name: "ArchitectureTests", swiftSettings: strict),
        .testTarget(
            name: "CommandLineTests", dependencies: ["AgentAPI", "Assessing", "HealthModel", "TerminalText"],
            swiftSettings: strict),
        .testTarget(name: "HealthModelTests", dependencies: ["HealthModel"], swiftSettings: strict),
        .testTarget(
            name: "HealthPolicyTests", dependencies: ["HealthModel", "HealthPolicy", "HealthTestKit", "Migrations"],
            swiftSettings: strict),
        .testTarget(name: "LinuxAccessTests", dependencies: ["HealthModel", "LinuxAccess"], swiftSettings: strict),
        .testTarget(
            name: "AgentConfigurationTests", dependencies: ["AgentConfiguration", "HealthModel", "LinuxAccess"],
            swiftSettings: strict),
        .testTarget(
            name: "HealthStoreTests", dependencies: ["HealthModel", "HealthPolicy", "HealthStore", "LinuxAccess"],
            swiftSettings: strict),
        .testTarget(
            name: "BMCProbeTests",
            dependencies: ["BMCProbe", "HealthModel", "HealthTestKit", "LinuxAccess", "ProbeRuntime"],
            swiftSettings: strict),
        .testTarget(
            name: "NotificationsTests",
            dependencies: [
                "AgentAPI", "AgentConfiguration", "HealthModel", "HealthPolicy", "HealthTestKit", "LinuxAccess",
                "Notifications", "PartRecords",
            ],
            swiftSettings: strict),
        .testTarget(name: "DriveDataTests", dependencies: ["DriveData", "HealthModel"], swiftSettings: strict),
        .testTarget(
            name: "DeviceEventsTests", dependencies: ["DeviceEvents", "HealthModel", "HealthTestKit", "LinuxAccess"],
            swiftSettings: strict),
        .testTarget(
            name: "ProbeRuntimeTests", dependencies: ["HealthModel", "HealthTestKit", "LinuxAccess", "ProbeRuntime"],
            swiftSettings: strict),
        .testTarget(
            name: "DiskProbeTests",
            dependencies: [
                "DiskProbe", "DriveData", "HealthModel", "HealthPolicy", "HealthTestKit", "LinuxAccess", "ProbeRuntime",
            ],
            swiftSettings: strict),
        .testTarget(name: "KernelProbeTests", dependencies: ["HealthTestKit", "KernelProbe"], swiftSettings: strict),
        .testTarget(name: "UPSProbeTests", dependencies: ["HealthModel", "UPSProbe"], swiftSettings: strict),
        .testTarget(
            name: "RAIDProbeTests",
            dependencies: ["DriveData", "HealthModel", "HealthTestKit", "LinuxAccess", "ProbeRuntime", "RAIDProbe"],
            swiftSettings: strict),
        .testTarget(
            name: "SensorProbeTests",
            dependencies: [
                "DeviceEvents", "HealthModel", "HealthTestKit", "LinuxAccess", "ProbeRuntime", "SensorProbe",
            ],
            swiftSettings: strict),
        .testTarget(
            name: "NICProbeTests",
            dependencies: ["HealthModel", "HealthTestKit", "LinuxAccess", "NICProbe", "ProbeRuntime"],
            swiftSettings: strict),
        .testTarget(
            name: "MemoryProbeTests",
            dependencies: [
                "CSQLite", "DeviceEvents", "HealthModel", "HealthTestKit", "LinuxAccess", "MemoryProbe", "ProbeRuntime",
            ],
            swiftSettings: strict),
        .testTarget(
            name: "SystemProbeTests",
            dependencies: ["HealthModel", "HealthTestKit", "LinuxAccess", "ProbeRuntime", "SystemProbe"],
            swiftSettings: strict),
        .testTarget(
            name: "AssessingTests",
            dependencies: ["Assessing", "DriveData", "HealthModel", "HealthPolicy", "HealthTestKit", "LinuxAccess"],
            swiftSettings: strict),
        .testTarget(
            name: "MeasuringTests", dependencies: ["HealthModel", "HealthPolicy", "Measuring"], swiftSettings: strict),
        .testTarget(
            name: "ObservationTests",
            dependencies: ["AgentAPI", "HealthModel", "HealthTestKit", "SensorHistory", "StatusServer", "WebServing"],
            swiftSettings: strict),
        .testTarget(
            name: "CompatibilityTests",
            dependencies: [
                "AgentAPI", "AgentConfiguration", "AgentCore", "Assessing", "Cluster", "DiskProbe", "HealthStore",
                "KernelProbe", "KubernetesAdapter", "Notifications", "Operations", "PartRecords", "Replay",
                "SensorHistory", "SlurmAdapter",
            ],
            exclude: ["Fixtures"], swiftSettings: strict),
        .testTarget(
            name: "RedfishServerTests",
            dependencies: [
                "HealthModel", "HealthPolicy", "HealthTestKit", "LinuxAccess", "Operations", "PowerControl",
                "ProbeRuntime", "RedfishProbe",
            ], swiftSettings: strict),
        .testTarget(
            name: "FaultSequenceTests",
            dependencies: [
                "AgentConfiguration", "BMCProbe", "HealthModel", "HealthPolicy", "HealthTestKit", "LinuxAccess",
                "PartRecords", "PolicyConfiguration",
            ],
            swiftSettings: strict),
        .testTarget(name: "SimulationTests", dependencies: ["Simulation"], swiftSettings: strict),
        .testTarget(
            name: "PowerControlTests", dependencies: ["HealthModel", "HealthTestKit", "LinuxAccess", "PowerControl"],
            swiftSettings: strict),
        .testTarget(
            name: "OperationsTests",
            dependencies: ["ClusterModel", "HealthTestKit", "LinuxAccess", "Operations", "PowerControl"],
            swiftSettings: strict),
        .testTarget(
            name: "ClusterTests",
            dependencies: [
                "ActuatorClient", "Cluster", "HealthModel", "HealthPolicy", "HealthTestKit", "LinuxAccess",
                .product(name: "Logging", package: "swift-log"),
            ],
            exclude: ["Fixtures"], swiftSettings: strict),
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
            ],
            swiftSettings: strict),
        .testTarget(
            name: "ScenarioTests",
            dependencies: [
                "AgentAPI", "AgentConfiguration", "AgentCore", "ClusterModel", "HealthAgent", "HealthModel",
                "HealthPolicy",
                "HealthTestKit", "History", "Notifications", "PolicyConfiguration",
                .product(name: "Logging", package: "swift-log"),
            ],
            exclude: ["Cases"], swiftSettings: strict),
    ]
)

// What is tested is optimised as it ships. The tests themselves are not: that takes minutes and saves seconds.
// The scenarios are the exception, because they spend minutes in their own model of a cluster.
for target in package.targets where target.type == .test && target.name != "ScenarioTests" {
    target.swiftSettings = strict + [.unsafeFlags(["-Onone"])]
}

// One optimised build serves tests, drills and packages. `--static-swift-stdlib` cannot build tests, so only the programs
// link the runtime statically. Equal functions are folded and no symbol is exported: every page counts as memory.
for target in package.targets where target.swiftSettings != nil {
    let release: BuildSettingCondition = .when(configuration: .release)
    if target.type == .regular { target.swiftSettings? += [.unsafeFlags(["-enable-testing"], release)] }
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
