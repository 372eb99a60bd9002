internal import HealthModel
internal import HealthPolicy

/// A value of the configuration that is not what it was when the history was recorded.
struct PolicyChange: Codable, Equatable {
    /// The key of docs/reference/configuration.md.
    var key: String
    var then: String
    var now: String

    static func between(_ old: AssessorConfiguration, _ new: AssessorConfiguration) -> [PolicyChange] {
        zip(words(old), words(new)).filter { $0.1 != $1.1 }.map { PolicyChange(key: $0.0, then: $0.1, now: $1.1) }
    }

    private static func words(_ assessor: AssessorConfiguration) -> [(String, String)] {
        [
            ("confirm_readings", "\(assessor.confirmReadings)"), ("confirm_window", "\(assessor.confirmWindow)"),
            ("recovery_readings", "\(assessor.recoveryReadings)"),
            ("reading_time_to_live", text(assessor.readingTimeToLive)),
            ("longest_reading_time_to_live", text(assessor.longestTimeToLive)),
            ("link_debounce", text(assessor.linkDebounce)),
            ("bmc required", "\(assessor.requiredProbes.contains("bmc"))"),
            ("needed_mounts", "\(assessor.neededMounts ?? [])"),
            ("unneeded_mounts", "\(assessor.unneededMounts ?? [])"),
            ("replication", "\(assessor.replicationLinks)"),
            ("overrides", assessor.overrides?.map(\.summary).joined(separator: "; ") ?? "none"),
            ("groups", assessor.groups.map { "\($0.name)=\($0.needed) \($0.parts)" }.joined(separator: ", ")),
        ]
    }

    private static func text(_ duration: Duration) -> String { DurationText.format(duration) }
}
