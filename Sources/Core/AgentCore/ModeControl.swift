package import HealthModel
package import HealthPolicy

/// A defect of the installation that forces shadow mode.
package struct InstallationFlaw: Equatable, Sendable {
    package var problem: String
    /// Completes "until ...".
    package var remedy: String

    package init(_ problem: String, until remedy: String) {
        self.problem = problem
        self.remedy = remedy
    }
}

/// The mode in force: the configured one, unless something forces shadow mode.
struct ModeControl: Sendable {
    /// The mode in the state file and the journal; nil before the first start.
    private(set) var recorded: String?
    private(set) var observeOnlyAlarm: Alarm?
    private var configured: AgentMode
    private var localFlaw: InstallationFlaw?
    private var versionMismatch: InstallationFlaw?
    /// `SettingsCheck` raises its alarm.
    var isClusterOnNodeHealth: Bool = false

    init(configured: AgentMode, recorded: String?) {
        self.configured = configured
        self.recorded = recorded
    }

    var isForced: Bool {
        observeOnlyAlarm != nil || localFlaw != nil || versionMismatch != nil || isClusterOnNodeHealth
    }
    var current: AgentMode { isForced ? .shadow : configured }

    /// A standalone server loses nothing by shadow mode.
    func installationAlarm(isStandalone: Bool) -> Alarm? {
        if isStandalone, let localFlaw {
            return Alarm(
                .installationIncomplete, .warning, "\(localFlaw.problem); this warning stays until \(localFlaw.remedy)")
        }
        return (localFlaw ?? versionMismatch).map {
            Alarm(
                localFlaw == nil ? .versionMismatch : .installationIncomplete, .critical,
                "\($0.problem); this agent only observes (mode shadow) until \($0.remedy)")
        }
    }

    mutating func configure(_ mode: AgentMode) { (configured, observeOnlyAlarm) = (mode, nil) }

    mutating func lower(to mode: AgentMode) { configured = mode }

    mutating func observeOnly(because reason: String, lacksConfiguration: Bool = false, _ damage: StateDamage?) {
        // Only a restart reads a state file that was left in place.
        let verb: String = damage?.isWrittenOver == false ? "restart" : "reload"
        let command: String = lacksConfiguration ? "restart 'forewarn*'" : "\(verb) forewarnd"
        observeOnlyAlarm = Alarm(
            .observeOnly, .critical, "\(reason); this agent only observes (mode shadow) until systemctl \(command)")
    }

    mutating func installationChecked(_ flaw: InstallationFlaw?) { localFlaw = flaw }

    /// Incompatible versions may score the same readings differently.
    mutating func compare(version: String, of local: String, with incompatible: [String: String]) {
        // Our own attribute may still hold the previous version's statement.
        versionMismatch = incompatible.lazy.filter { $0.key != local }.min(by: <)
            .map {
                InstallationFlaw(
                    "\($0.key) runs Forewarn \($0.value) and \(local) runs \(version)",
                    until: "both run compatible versions")
            }
    }

    mutating func record(underWay: Action?, _ out: inout Outbox) {
        out.record(.mode(current, previous: recorded == current.rawValue ? nil : recorded, underWay: underWay))
        recorded = current.rawValue
    }
}

extension AgentMode {
    /// Whether an action is carried out, or only recorded.
    package func allows(_ action: Action) -> Bool {
        switch action.kind {
        // These only undo or maintain what this agent did in act mode.
        case .withdrawPowerOffRequest, .liftStandby, .updatePreferences, .resumeWorkload: true
        default: self == .act
        }
    }
}
