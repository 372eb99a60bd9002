internal import HealthModel

/// A group of notices that is delivered as one. Its JSON is the body of a webhook.
struct Message: Encodable, Sendable {
    let schema: String = "forewarn.notification/1"
    /// The node that sends it.
    let sender: String
    /// "critical", "warning" or "resolved": that of the notice in the title.
    let severity: String
    let title: String
    let text: String
    let notifications: [Notice]
    /// Notices lost to a full queue or a rejection.
    let dropped: Int

    init(_ notices: [Notice], sender: String, dropped: Int) {
        // A problem that has ended within this message must not make its title.
        let current: [Notice] = notices.filter { notice in notices.last { $0.id == notice.id } == notice }
        let open: [Notice] = current.filter { $0.state != .resolved }
        let lead: Notice? = open.first { $0.severity == .critical } ?? open.first
        self.sender = sender
        self.dropped = dropped
        notifications = notices
        severity = lead?.severity.rawValue ?? "resolved"
        title =
            "[Forewarn] \((lead ?? current.first)?.headline ?? "")"
            + (current.count > 1 ? " (+\(current.count - 1) more)" : "")
        let loss: [String] = dropped > 0 ? ["\(dropped) notifications were dropped: queue full, or rejected."] : []
        text = (notices.map(\.text) + loss + ["Sent by Forewarn on \(sender)."]).joined(separator: "\n\n")
    }
}
