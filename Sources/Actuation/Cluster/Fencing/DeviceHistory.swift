/// What the CIB has on record of the starts and recurring monitors of one fence device on one node.
struct DeviceHistory {
    /// A success that may be older proves nothing now, in milliseconds. Of a monitor that goes on succeeding the CIB keeps no
    /// time, so that its interval is all that is known of its age.
    static let longestInterval = 600_000

    /// The last start or recurring monitor.
    let newest: XMLTree
    private let monitor: XMLTree?
    /// Nothing was done with it since its monitor began to recur; a stop would be.
    private let isMonitored: Bool

    /// nil where there is neither.
    init?(of device: String, on node: String, in cib: CIBReading) {
        // Records of pending operations (op-status -1) say nothing yet. Call ids grow with every operation of a node; a recurring
        // monitor that fails leaves a second record with the call id of its first success.
        let done = cib.operations(of: device, on: node).filter { $0["op-status"] != "-1" }
            .compactMap { record in record["call-id"].flatMap(Int.init).map { (call: $0, record: record) } }
            .sorted { ($0.call, Self.succeeded($0.record) ? 0 : 1) < ($1.call, Self.succeeded($1.record) ? 0 : 1) }
            .map { $0.record }
        guard let newest = done.last(where: { $0["operation"] == "start" || Self.recurs($0) }) else { return nil }
        self.newest = newest
        // Of several monitors the most frequent one counts.
        monitor = done.filter(Self.recurs).reversed().min {
            Int($0["interval"] ?? "") ?? 0 < Int($1["interval"] ?? "") ?? 0
        }
        isMonitored = done.last.map(Self.recurs) ?? false
    }

    var succeeded: Bool { Self.succeeded(newest) }
    /// Of its monitor, in milliseconds.
    var interval: Int? { monitor?["interval"].flatMap(Int.init) }
    /// Seconds since 1970 at which its result last changed.
    var since: Int64? { (monitor ?? newest)["last-rc-change"].flatMap(Int64.init) }
    /// Its monitor recurs often enough, and succeeds.
    var isTested: Bool { isMonitored && succeeded && (interval ?? .max) <= Self.longestInterval }

    private static func succeeded(_ record: XMLTree) -> Bool { record["rc-code"] == "0" && record["op-status"] == "0" }

    private static func recurs(_ record: XMLTree) -> Bool {
        record["operation"] == "monitor" && (record["interval"].flatMap(Int.init) ?? 0) > 0
    }
}
