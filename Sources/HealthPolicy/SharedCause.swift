package import HealthModel

/// What both nodes share, and what can be wrong with it. A node says in its statement which of these it sees, so that one
/// that sees the same does not take it for its own fault.
package enum SharedCause: String, Codable, Sendable, CaseIterable {
    /// The air that comes in is too warm.
    case heat
    /// No supply has mains, or all of them run from a battery.
    case mains

    /// By the rule of an environment finding.
    private static let rules: [(prefix: String, cause: SharedCause)] = [
        ("temperature.inlet-upper", .heat), ("power-supply.mains-lost", .mains), ("battery.on-battery", .mains),
        ("battery.low-on-battery", .mains),
    ]

    static func of(_ finding: Finding) -> SharedCause? {
        guard finding.scope == .environment, finding.confidence == .confirmed, finding.severity > .advisory else {
            return nil
        }
        return SharedCause(id: finding.rule)
    }

    /// By a finding's id, or its rule's.
    init?(id: String) {
        guard let row = Self.rules.first(where: { id.hasPrefix($0.prefix) }) else { return nil }
        self = row.cause
    }

    /// Whether a finding's id, or its rule's, is that of a shared cause.
    package static func isOne(_ id: String) -> Bool { SharedCause(id: id) != nil }

    /// Whether a finding of the node's own is what this brings about everywhere.
    func explains(_ finding: Finding) -> Bool {
        guard finding.consequence == .none else { return false }
        switch self {
        case .heat:
            return finding.component.kind == .temperature || finding.rule.contains(substring: "temperature")
                || finding.rule.contains(substring: "throttle")
        case .mains: return finding.component.kind == .powerSupply || finding.component.kind == .battery
        }
    }

    var words: String {
        switch self {
        case .heat: "the air that comes in is too warm"
        case .mains: "the mains are lost"
        }
    }
}

extension Assessment {
    var hasEnvironmentFinding: Bool { findings.contains { $0.scope == .environment } }

    /// In one order.
    package var sharedCauses: [SharedCause] {
        guard hasEnvironmentFinding else { return [] }
        let found = Set(findings.compactMap(SharedCause.of))
        return SharedCause.allCases.filter(found.contains)
    }

    /// It is so hot here that the node may cut its own power, or its battery is nearly empty; not by an extension's word.
    /// What is only suspected is among them.
    var sharedStops: [Finding] {
        findings.filter {
            $0.scope == .environment && SharedCause.isOne($0.rule) && !ExtensionLimit.isFromExtension($0)
                && ($0.consequence == .imminentStop || $0.rule == "battery.low-on-battery")
        }
    }

    /// One of `sharedStops` is confirmed.
    var endsBySharedCause: Bool { sharedStops.contains { SharedCause.of($0) != nil } }

    /// `sharedCauses` without what only an extension says, whose word never ends in a power-off.
    var sharedCausesOfOwnSenses: [SharedCause] {
        let found = Set(findings.filter { !ExtensionLimit.isFromExtension($0) }.compactMap(SharedCause.of))
        return SharedCause.allCases.filter(found.contains)
    }
}

extension GateKeeper {
    /// What the other node suffers from as well is no reason to go there. A node that is about to stop goes all the same.
    ///
    /// Two nodes do not read their sensors at the same moment: that the peer does not say it counts only once it has had the time to.
    func notEnvironment(_ causes: [Finding], own: Assessment) -> GateAnswer {
        for cause in own.sharedCauses {
            let shared = targets.filter { $0.environment.contains(cause) }
            guard !shared.isEmpty, !causes.isEmpty, causes.allSatisfy(cause.explains) else { continue }
            let names = shared.map(\.node).joined(separator: ", ")
            return GateAnswer(
                .notEnvironment, .no, "on \(names) as well \(cause.words), and nothing else speaks against \(source)",
                ageMilliseconds: shared.compactMap(\.ageMilliseconds).max())
        }
        for cause in SharedCause.allCases where !causes.isEmpty && causes.allSatisfy(cause.explains) {
            // Also what is only suspected: it is a reading behind the finding that it explains.
            let ages = own.findings.filter { $0.scope == .environment && $0.severity > .advisory }
                .filter { SharedCause(id: $0.rule) == cause }.map { $0.firstSeen.age(at: now) }
            guard let age = ages.max(), age < configuration.peerTimeToLive else { continue }
            return GateAnswer(
                .notEnvironment, .unknown,
                "\(cause.words), and the peer has \(configuration.peerTimeToLive.wholeMilliseconds / 1000) s to say the same",
                ageMilliseconds: age.wholeMilliseconds)
        }
        return GateAnswer(.notEnvironment, .yes, "what speaks against \(source) is its own")
    }
}
