internal import FoundationEssentials
internal import HealthModel

/// The fencer's record of one node (`stonith_admin --history`).
struct FenceHistory: Equatable {
    struct Event: Equatable {
        var action: String
        var target: String
        var status: String
        /// The node whose fencer did it; nil where none did, as when the fencer waited for a watchdog.
        var delegate: String?
        /// Seconds since 1970; nil while it is pending.
        var completed: Int64?
        /// The program that asked for it, with its process ID.
        var client: String?
    }

    var events: [Event]

    /// Without --verbose stonith_admin prints one success a node and action, and of several the oldest (seen with Pacemaker
    /// 2.1.5): a power-off would be missing from it that the node has had before.
    static func command(for node: String) -> PacemakerCommand {
        PacemakerCommand(.stonithAdmin, ["--history", node, "--verbose", "--output-as=xml"])
    }

    init(_ tree: XMLTree) {
        events = tree.descendants("fence_event").compactMap { event in
            guard let action = event["action"], let target = event["target"], let status = event["status"] else {
                return nil
            }
            return Event(
                action: action, target: target, status: status, delegate: event["delegate"],
                completed: event["completed"].flatMap(FenceHistory.seconds(of:)), client: event["client"])
        }
    }

    /// What stands for the node that did it after `stonith_admin --confirm`: somebody has said that it is off (fenced_remote.c,
    /// `stonith_manual_ack`; seen with Pacemaker 2.1.5).
    private static let person = "a human"

    /// When `node` was switched off successfully, as far as that was at or after this wall time. By a fence device: that a
    /// person says so, or that a watchdog's time is over, is no proof.
    func powerOffs(of node: String, since: Int64) -> [Int64] {
        events.compactMap { event in
            guard event.target == node, event.action == "off", event.status == "success",
                let delegate = event.delegate, delegate != Self.person
            else { return nil }
            return event.completed.flatMap { $0 >= since ? $0 : nil }
        }
    }

    /// Whether `node` was fenced at that time, and only the scheduler has asked for that since a minute before.
    func isOnlyByScheduler(_ node: String, since time: Int64) -> Bool {
        let recent: [Event] = events.filter {
            $0.target == node && $0.action != "on" && $0.completed ?? .max >= time - 60
        }
        return !powerOffs(of: node, since: time).isEmpty
            && recent.allSatisfy { $0.client?.hasPrefix("pacemaker-controld") == true }
    }

    func isPending(for node: String) -> Bool {
        events.contains { $0.target == node && $0.action != "on" && $0.status == "pending" }
    }

    /// The newest completed fencing of `node`. Within one second, a success counts as newer than a failure.
    func lastFencing(of node: String) -> FencingRecord? {
        events.compactMap { event -> FencingRecord? in
            guard event.target == node, event.action != "on", let completed = event.completed else { return nil }
            return FencingRecord(action: event.action, succeeded: event.status == "success", completed: completed)
        }.max { ($0.completed, $0.succeeded ? 1 : 0) < ($1.completed, $1.succeeded ? 1 : 0) }
    }

    /// Whether `node` was switched off successfully after this order was given.
    func proves(_ order: PowerOffOrder, of node: String) -> Bool {
        powerOffs(of: node, since: order.at).contains { !order.before.contains($0) }
    }

    /// "2026-11-22 21:28:14Z", also with fractions of a second and with an offset "+01:00"; nil for anything else.
    static func seconds(of text: String) -> Int64? {
        let words: [Substring] = text.split(separator: " ")
        guard words.count >= 2, let date = try? Date("\(words[0])T\(words[1...].joined())", strategy: .iso8601) else {
            return nil
        }
        return Int64(date.timeIntervalSince1970)
    }
}
