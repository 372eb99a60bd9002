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
        case status, check, subject, commands
        case text = "message"
    }

    let status: Status
    /// Listed in docs/reference/setup.md, or the code of an alarm.
    let check: String
    /// A node, resource or constraint; empty for the cluster.
    let subject: String
    let text: String
    /// The part of the remedy that setup can apply.
    let settings: [ClusterSetting]
    let commands: [String]

    init(
        _ status: Status, _ check: String, _ subject: String = "", _ text: String, set settings: [ClusterSetting] = [],
        run commands: [String] = []
    ) {
        self.status = status
        self.check = check
        self.subject = subject
        self.text = text
        self.settings = settings
        self.commands = settings.map(\.command) + commands
    }

    var isGood: Bool { status == .ok }
}
