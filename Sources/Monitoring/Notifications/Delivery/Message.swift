internal import AgentAPI
internal import HealthModel

/// A group of notices that is delivered as one. Its JSON is the body of a webhook.
struct Message: Encodable, Sendable {
    private enum CodingKeys: CodingKey {
        case schema, cluster, sender, severity, title, text, notifications, dropped
    }

    let schema: String = "forewarn.notification/1"
    let cluster: String?
    /// The node that sends it.
    let sender: String
    /// "critical", "warning", "advisory" or "resolved": that of the notice in the title.
    let severity: String
    let title: String
    let text: String
    let notifications: [Notice]
    /// Notices lost to a full queue or a rejection.
    let dropped: Int
    /// The entries of the queue that `notifications` were written for.
    var queued: [Notice]

    /// - Parameter limit: bytes of `text`, beyond which it is a summary.
    init(_ notices: [Notice], sender: String, cluster: String? = nil, dropped: Int, limit: Int = .max) {
        // The end of a problem also says what it was, so a beginning that was still queued is not announced.
        let shown: [Notice] = notices.enumerated().filter { index, notice in
            notice.state == .resolved || !notices[index...].contains { $0.id == notice.id && $0.state == .resolved }
        }.map(\.element).filter { notice in
            // The notice of a node that is off tells of its fencing too.
            notice.kind != .fencing || notice.change != .progress
                || !notices.contains { $0.kind == .peer && $0.state == .firing && $0.incident == notice.incident }
        }
        let lead: Notice? = Self.lead(of: shown)
        (self.sender, self.cluster) = (sender, cluster)
        self.dropped = dropped
        (notifications, queued) = (notices, notices)
        severity = lead.flatMap { $0.state == .resolved ? nil : $0.urgency.rawValue } ?? "resolved"
        title =
            "[Forewarn] \(lead?.headline ?? "")" + (shown.count > 1 ? " (+\(shown.count - 1) more)" : "")
            + (cluster.map { " [\($0)]" } ?? "")
        let loss: [String] = dropped > 0 ? ["\(dropped) notifications were dropped: queue full, or rejected."] : []
        let footer: String =
            ([""] + loss + ["Sent by Forewarn on \(sender)\(cluster.map { " in the cluster \($0)" } ?? "")."]).joined(
                separator: "\n\n")
        let room: Int = limit - footer.utf8.count
        let whole: String = shown.map(\.text).joined(separator: "\n\n")
        let body: String = whole.utf8.count > room && shown.count > 1 ? Self.summary(shown, room: room) : whole
        text = String(decoding: body.utf8.prefix(room), as: UTF8.self) + footer
    }

    var incident: String? { Self.lead(of: notifications)?.incident }

    /// What is open before what has ended, then by severity, and a part that can be replaced before its consequences.
    private static func lead(of notices: [Notice]) -> Notice? {
        func rank(_ notice: Notice) -> (Int, Notice.Severity, Int) {
            (
                // A rehearsal's last message tells of its end.
                (notice.state == .resolved) == (notice.isRehearsal == true) ? 1 : 0,
                notice.urgency,
                notice.kind != .finding ? 0 : notice.part == nil ? 1 : 2
            )
        }
        return notices.max { rank($0) < rank($1) }
    }

    private static func summary(_ notices: [Notice], room: Int) -> String {
        let (open, ended): ([Notice], [Notice]) = (
            notices.filter { $0.state != .resolved }, notices.filter { $0.state == .resolved }
        )
        var lines: [String] = [
            "\(open.count) open (\(open.count { $0.severity == .critical }) critical), \(ended.count) ended. "
                + "Run forewarn status and forewarn events for details."
        ]
        lines += notices.compactMap { $0.server?.words }.prefix(1).map { "Server: \($0)" }
        // The last line needs room too.
        var left: Int = room - lines.joined().utf8.count - 20
        let headlines: ArraySlice<String> = (open + ended).map {
            $0.headline + ($0.part?.serial.map { ", serial \($0)" } ?? "")
        }.prefix { line in
            left -= line.utf8.count + 1
            return left >= 0
        }
        lines += headlines
        if headlines.count < notices.count { lines.append("and \(notices.count - headlines.count) more") }
        return lines.joined(separator: "\n")
    }
}
