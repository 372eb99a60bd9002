internal import Cluster
internal import HealthModel

/// The result of one check on one object.
struct Diagnosis: Equatable, Encodable {
    enum Status: String, CaseIterable, Encodable {
        /// Failover or fencing would not work now.
        case fail
        /// Failover works, but not in every case.
        case warn
        /// The check could not be made.
        case skip
        case ok
    }

    private enum CodingKeys: String, CodingKey {
        case status, check, subject, commands, affects
        case text = "message"
    }

    let status: Status
    let check: CheckCode
    /// A node, resource or constraint; empty for the cluster.
    let subject: String
    private(set) var text: String
    /// The part of the remedy that setup can apply.
    let settings: [ClusterSetting]
    private(set) var commands: [String]
    /// What a failure prevents.
    let affects: ReadinessCheck.Effect
    /// An operator's command or a rate limit is in the way, not a fault.
    private(set) var isPlanned: Bool = false
    /// Equal for the rows of one check that say the same of different nodes; nil if the row stands alone.
    private(set) var groupKey: String?
    /// `text` is "If NODE " and then `groupKey`.
    private(set) var isConditional: Bool = false

    init(
        _ status: Status, _ check: CheckCode, _ subject: String = "", _ text: String,
        affects: ReadinessCheck.Effect = .both, set settings: [ClusterSetting] = [],
        run commands: [String] = []
    ) {
        self.status = status
        self.check = check
        self.subject = subject
        self.text = text
        self.affects = affects
        self.settings = settings
        self.commands = settings.map(\.command) + commands
    }

    init(_ status: Status, _ check: CheckCode, if node: String, _ rest: String, run commands: [String] = []) {
        self.init(status, check, node, "If \(node) \(rest)", run: commands)
        (groupKey, isConditional) = (rest, true)
    }

    func grouped(by key: String) -> Diagnosis {
        var row: Diagnosis = self
        row.groupKey = key
        return row
    }

    /// With the next step that status gives for the same cause.
    func taking(stepOf check: ReadinessCheck) -> Diagnosis {
        var row: Diagnosis = self
        row.commands = check.commands
        if check.commands.isEmpty, !text.hasSuffix(check.remedy) { row.text += " " + check.remedy }
        return row
    }

    /// A hold or a rate limit is only a warning, since crash recovery works.
    init(_ check: ReadinessCheck) {
        let status: Status =
            switch check.verdict {
            case .passed: .ok
            case .degraded: .warn
            case .failed, .unknown: check.isPlanned && check.affects == .evacuation ? .warn : .fail
            }
        self.init(
            status, check.code, check.subject,
            check.commands.isEmpty && !check.refersToDoctor ? check.message : check.cause, affects: check.affects,
            run: check.commands)
        isPlanned = check.isPlanned && check.isObstacle
    }

    /// The remedy gets its own line, where it is not wrapped.
    init(_ alarm: Alarm) {
        self.init(
            alarm.severity == .critical ? .fail : .warn, CheckCode(alarm.code), alarm.subject, alarm.cause,
            affects: alarm.affects ?? .evacuation, run: alarm.remedy.map { [$0] } ?? [])
    }

    /// nil unless it stands in the way, or leaves failover unchecked.
    var obstacle: ReadinessCheck? {
        guard status == .fail || isPlanned || status == .skip && check == .crash else { return nil }
        return ReadinessCheck(
            check, subject: subject, status == .skip ? .unknown : .failed, affects: affects, isPlanned: isPlanned, text)
    }

    var isGood: Bool { status == .ok }
}
