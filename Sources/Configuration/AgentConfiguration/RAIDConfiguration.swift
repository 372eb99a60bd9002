package import LinuxAccess

extension Configuration {
    /// The opt-in probe for hardware RAID controllers.
    package struct RAID: Equatable, Sendable {
        package var tools: [RAIDTool] = []
        package var schedule: Schedule = Schedule(interval: .seconds(60), deadline: .seconds(60))
    }
}

extension Configuration.RAID {
    init(_ reader: inout ConfigurationReader) {
        let paths: [String] = reader.value(RAIDKeys.tools)
        self.init(
            tools: paths.compactMap { RAIDTool(path: $0) },
            schedule: .init(interval: reader.value(RAIDKeys.interval), deadline: reader.value(RAIDKeys.deadline)))
        reader.require(
            Set(tools.map(\.name)).count == paths.count, [RAIDKeys.tools.path],
            "Each path in `tools` must end in a different one of these names: "
                + "\(RAIDTool.families.keys.sorted().joined(separator: ", ")).")
    }
}

enum RAIDKeys {
    static let tools: Key<[String]> = .names(
        "raid", "tools", [], .absolutePath, "The installed storcli, perccli, storcli2, perccli2, ssacli or arcconf.")
    static let interval: Key<Duration> = .duration(
        "raid", "interval", Configuration.RAID().schedule.interval, .seconds(1)...(.seconds(300)),
        "Polling interval.")
    static let deadline: Key<Duration> = .duration(
        "raid", "deadline", Configuration.RAID().schedule.deadline, .seconds(1)...(.seconds(120)),
        "Timeout for one tool.")
}
