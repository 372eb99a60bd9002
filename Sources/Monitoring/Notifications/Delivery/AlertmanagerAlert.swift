internal import HealthModel

/// One element of `POST /api/v2/alerts`.
struct AlertmanagerAlert: Encodable, Sendable {
    /// Seconds until an alert expires unless it is refreshed. Twice Alertmanager's default group_interval, so that an
    /// event is still firing when its group is next sent.
    private static let lifetime: Int64 = 600

    private(set) var labels: [String: String]
    let annotations: [String: String]
    let startsAt: String
    let endsAt: String

    static func all(in message: Message, at time: Int64) -> [AlertmanagerAlert] {
        let firing: Set<String> = Set(message.notifications.filter { $0.state == .firing }.map(\.id))
        return message.notifications.flatMap { notice -> [AlertmanagerAlert] in
            // Alertmanager notifies nobody of an alert that arrives resolved. One that began and ended in the queue expires.
            let end: Int64 = notice.state == .resolved && !firing.contains(notice.id) ? time : time + lifetime
            let alert: AlertmanagerAlert = AlertmanagerAlert(
                notice, notice.severity, from: message.sender, at: time, until: end)
            guard notice.state == .resolved, notice.severity == .critical else { return [alert] }
            // Severity is a label, so a problem that began as a warning is two alerts.
            return [AlertmanagerAlert(notice, .warning, from: message.sender, at: time, until: time), alert]
        }
    }

    private init(_ notice: Notice, _ severity: Alarm.Severity, from sender: String, at time: Int64, until end: Int64) {
        let kind: String = notice.kind.rawValue
        labels = [
            "alertname": "Forewarn" + kind.prefix(1).uppercased() + kind.dropFirst(), "id": notice.id,
            "severity": severity.rawValue, "node": notice.node, "instance": sender,
        ]
        // Alertmanager does not notify of changed annotations, so each phase of an event is its own alert.
        if notice.state == .event { labels["event"] = notice.summary }
        var shown: Notice = notice
        if shown.state == .reminder { shown.state = .firing }
        annotations = [
            "summary": "\(notice.node): \(notice.summary)", "description": shown.text, "component": notice.component,
        ]
        startsAt = Notice.timestamp(min(notice.startedAt, time - 1))
        endsAt = Notice.timestamp(end)
    }
}
