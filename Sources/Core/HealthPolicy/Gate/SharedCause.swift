package import HealthModel

/// What both nodes share, and what can be wrong with it. A node says in its statement which of these it sees, so that one
/// that sees the same does not take it for its own fault.
package enum SharedCause: String, Codable, Sendable, CaseIterable {
    /// The air that comes in is too warm.
    case heat
    /// No supply has mains, or all of them run from a battery.
    case mains

    /// How long a part may stay hot after the air has cooled: heat sinks follow the inlet within a minute or so.
    static let coolingDown = Duration.seconds(120)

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
        case .heat: "the inlet temperature is too high"
        case .mains: "mains power is lost"
        }
    }
}

extension Finding {
    /// Not what an extension or a demoted rule says: their word never ends in a power-off.
    var countsForThePlan: Bool { !ExtensionLimit.isFromExtension(self) && isDemoted != true }

    /// It is so hot that the node may cut its own power, or its battery is nearly empty.
    var isSharedStop: Bool {
        scope == .environment && SharedCause.isOne(rule)
            && (consequence == .imminentStop || rule == "battery.low-on-battery")
    }
}

extension Assessment {
    var hasEnvironmentFinding: Bool { findings.contains { $0.scope == .environment } }

    /// Also what is only suspected.
    func findings(of cause: SharedCause) -> [Finding] {
        findings.filter { $0.scope == .environment && $0.severity > .advisory && SharedCause(id: $0.rule) == cause }
    }

    /// In one order.
    package var sharedCauses: [SharedCause] {
        guard hasEnvironmentFinding else { return [] }
        let found = Set(findings.compactMap(SharedCause.of))
        return SharedCause.allCases.filter(found.contains)
    }

    /// Not by the word of an extension or of a demoted rule. What is only suspected is among them.
    var sharedStops: [Finding] { findings.filter { $0.isSharedStop && $0.countsForThePlan } }

    /// One of `sharedStops` is confirmed.
    var endsBySharedCause: Bool { sharedStops.contains { SharedCause.of($0) != nil } }

    /// And its newest reading still says so.
    var stillEndsBySharedCause: Bool { sharedStops.contains { SharedCause.of($0) != nil && $0.isReceding != true } }

    var findingsForThePlan: [Finding] { findings.filter { SharedCause.of($0) != nil && $0.countsForThePlan } }

    /// `sharedCauses` by `findingsForThePlan` alone.
    var sharedCausesForThePlan: [SharedCause] {
        let found = Set(findingsForThePlan.compactMap(SharedCause.of))
        return SharedCause.allCases.filter(found.contains)
    }
}

extension GateKeeper {
    /// What the other node suffers from as well is no reason to go there. A node that is about to stop goes all the same.
    ///
    /// Two nodes do not read their sensors at the same moment: that the peer does not say it counts only once it has had the time to.
    func notEnvironment(_ causes: [Finding], own: Assessment) -> GateAnswer {
        /// Those of `shared` that explain something, if together they explain all.
        func explaining(_ shared: [SharedCause]) -> [SharedCause] {
            let isAll = causes.allSatisfy { finding in shared.contains { $0.explains(finding) } }
            return isAll ? shared.filter { causes.contains(where: $0.explains) } : []
        }
        func words(_ shared: [SharedCause]) -> String { shared.map(\.words).joined(separator: " and ") }
        let neighbours: [Target] = others.filter { view.node(named: $0.node)?.standby != true }.nilIfEmpty ?? others
        let said = own.sharedCauses.filter { cause in
            !areTargetsUnaffected && neighbours.contains { $0.environment.contains(cause) }
        }
        let shared = explaining(said)
        if !shared.isEmpty {
            let others = neighbours.filter { $0.environment.contains(where: shared.contains) }
            let names = others.map(\.node).joined(separator: ", ")
            return GateAnswer(
                .notEnvironment, .no, "\(words(shared)) on \(names) as well, and \(source) has no other fault",
                ageMilliseconds: others.compactMap(\.ageMilliseconds).max())
        }
        func age(of cause: SharedCause) -> Duration? {
            // Also what is only suspected: it is a reading behind the finding that it explains.
            own.findings(of: cause).map { $0.firstSeen.age(at: now) }.max()
        }
        let delay: Duration = configuration.sharedCauseDelay(critical: own.criticalCauses)
        let young = SharedCause.allCases.filter { cause in
            !said.contains(cause) && age(of: cause).map { $0 < delay } == true
        }
        let awaited = explaining(said + young).filter(young.contains)
        if !awaited.isEmpty {
            return GateAnswer(
                .notEnvironment, .unknown,
                "\(words(awaited)), and the peer has \(delay.wholeMilliseconds / 1000) s to report the same",
                ageMilliseconds: awaited.compactMap(age).max()?.wholeMilliseconds)
        }
        if let age = cooledFor, age < SharedCause.coolingDown, !areTargetsUnaffected,
            explaining(said + young + [.heat]).contains(.heat)
        {
            return GateAnswer(
                .notEnvironment, .unknown,
                "the inlet temperature was too high on the peer as well, and \(source) has "
                    + "\(SharedCause.coolingDown.wholeMilliseconds / 1000) s to cool down",
                ageMilliseconds: age.wholeMilliseconds)
        }
        return GateAnswer(.notEnvironment, .yes, "the fault is specific to \(source)")
    }
}
