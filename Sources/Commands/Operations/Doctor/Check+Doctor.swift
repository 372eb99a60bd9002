internal import HealthModel

/// How doctor and setup word and grade a check.
extension Check {
    enum Status: String, CaseIterable, Encodable {
        /// Failover or fencing would not work now.
        case fail
        /// Failover works, but not in every case.
        case warn
        /// The check could not be made.
        case skip
        case ok
    }

    /// - Parameter text: whole sentences.
    init(
        _ status: Status, _ code: CheckCode, _ subject: String = "", _ text: String, affects: Effect = .both,
        set settings: [ClusterSetting] = [], run commands: [ShellCommand] = []
    ) {
        let verdicts: [Status: Verdict] = [.fail: .failed, .warn: .degraded, .skip: .skipped, .ok: .passed]
        self.init(
            code, subject: subject, verdicts[status] ?? .unknown, affects: affects, text,
            commands: settings.map(\.command) + commands)
        (cause, remedy.settings) = (text, settings)
    }

    init(_ status: Status, _ code: CheckCode, if node: String, _ rest: String, run commands: [ShellCommand] = []) {
        self.init(status, code, node, "If \(node) \(rest)", run: commands)
        likeness = .consequence(rest)
    }

    /// A hold or a rate limit is only a warning, since crash recovery works.
    var status: Status {
        switch verdict {
        case .passed: .ok
        case .degraded: .warn
        case .skipped: .skip
        case .failed, .unknown: isPlanned && affects == .evacuation ? .warn : .fail
        }
    }

    /// Commands get lines of their own, where they are not wrapped.
    var text: String { remedy.commands.isEmpty && !remedy.isDoctor ? message : cause }
    var commands: [String] { remedy.commands.map(\.line) }
    var isGood: Bool { verdict == .passed }

    func grouped(by key: String) -> Check {
        var row: Check = self
        row.likeness = .key(key)
        return row
    }
}
