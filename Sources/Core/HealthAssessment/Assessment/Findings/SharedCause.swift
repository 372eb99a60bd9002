package import HealthModel

/// What both nodes share, and what can be wrong with it. A node says in its statement which of these it sees, so that one
/// that sees the same does not take it for its own fault.
package enum SharedCause: String, Codable, Sendable, CaseIterable {
    /// The air that comes in is too warm.
    case heat
    /// No supply has mains, or all of them run from a battery.
    case mains

    /// How long a part may stay hot after the air has cooled: heat sinks follow the inlet within a minute or so.
    package static let coolingDown = Duration.seconds(120)

    /// By the rule of an environment finding.
    private static let rules: [(prefix: String, cause: SharedCause)] = [
        ("temperature.inlet-upper", .heat), ("power-supply.mains-lost", .mains), ("battery.on-battery", .mains),
        ("battery.low-on-battery", .mains),
    ]

    package static func of(_ finding: Finding) -> SharedCause? {
        guard finding.scope == .environment, finding.confidence == .confirmed, finding.severity > .advisory else {
            return nil
        }
        return SharedCause(id: finding.rule)
    }

    /// By a finding's id, or its rule's.
    package init?(id: String) {
        guard let row = Self.rules.first(where: { id.hasPrefix($0.prefix) }) else { return nil }
        self = row.cause
    }

    /// Whether a finding's id, or its rule's, is that of a shared cause.
    package static func isOne(_ id: String) -> Bool { SharedCause(id: id) != nil }

    /// Whether a finding of the node's own is what this brings about everywhere.
    package func explains(_ finding: Finding) -> Bool {
        guard finding.consequence == .none else { return false }
        switch self {
        case .heat:
            return finding.component.kind == .temperature || finding.rule.contains(substring: "temperature")
                || finding.rule.contains(substring: "throttle")
        case .mains: return finding.component.kind == .powerSupply || finding.component.kind == .battery
        }
    }

    package var words: String {
        switch self {
        case .heat: "the inlet temperature is too high"
        case .mains: "mains power is lost"
        }
    }
}

extension Finding {
    package var isUrgent: Bool { consequence != .none || isSharedStop || cutsService == true }

    /// Not what an extension says: its word never ends in a power-off.
    package var countsForThePlan: Bool { !ExtensionLimit.isFromExtension(self) }

    /// It is so hot that the node may cut its own power, or its battery is nearly empty.
    package var isSharedStop: Bool {
        scope == .environment && SharedCause.isOne(rule)
            && (consequence == .imminentStop || rule == "battery.low-on-battery")
    }
}

extension Assessment {
    package var hasEnvironmentFinding: Bool { findings.contains { $0.scope == .environment } }

    /// Also what is only suspected.
    package func findings(of cause: SharedCause) -> [Finding] {
        findings.filter { $0.scope == .environment && $0.severity > .advisory && SharedCause(id: $0.rule) == cause }
    }

    /// In one order.
    package var sharedCauses: [SharedCause] {
        guard hasEnvironmentFinding else { return [] }
        let found = Set(findings.compactMap(SharedCause.of))
        return SharedCause.allCases.filter(found.contains)
    }

    /// Not by the word of an extension. What is only suspected is among them.
    package var sharedStops: [Finding] { findings.filter { $0.isSharedStop && $0.countsForThePlan } }

    /// One of `sharedStops` is confirmed.
    package var endsBySharedCause: Bool { sharedStops.contains { SharedCause.of($0) != nil } }

    /// And its newest reading still says so.
    package var stillEndsBySharedCause: Bool {
        sharedStops.contains { SharedCause.of($0) != nil && $0.isReceding != true }
    }

    package var findingsForThePlan: [Finding] { findings.filter { SharedCause.of($0) != nil && $0.countsForThePlan } }

    /// `sharedCauses` by `findingsForThePlan` alone.
    package var sharedCausesForThePlan: [SharedCause] {
        let found = Set(findingsForThePlan.compactMap(SharedCause.of))
        return SharedCause.allCases.filter(found.contains)
    }
}
