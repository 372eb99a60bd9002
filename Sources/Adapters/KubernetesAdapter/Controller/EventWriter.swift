internal import HealthModel
internal import LinuxAccess

/// Reports notices in the log and as Events of their nodes.
final class EventWriter {
    /// The API server deletes an Event after an hour.
    private static let repetition: Duration = .seconds(1800)

    private let api: KubeAPI
    private let cache: NodeCache
    private var standing: [Notice: MonotonicInstant] = [:]
    private var reasons: [String: String] = [:]
    private var log: AdapterLog = AdapterLog()

    init(_ api: KubeAPI, _ cache: NodeCache) { (self.api, self.cache) = (api, cache) }

    /// A failure is logged and holds nothing up.
    func report(_ notice: Notice) {
        AdapterLog.write("\(notice.node): \(notice.message)")
        let now: JSONValue = .string(KubeTime.text(Int64(WallClock.now())))
        let event: JSONValue = [
            "metadata": ["generateName": "forewarn-"], "source": ["component": "forewarn"],
            "involvedObject": [
                "apiVersion": "v1", "kind": "Node", "name": .string(notice.node),
                "uid": .string(cache[notice.node]?.uid ?? ""),
            ],
            "type": notice.isWarning ? "Warning" : "Normal", "reason": .string(notice.reason),
            "message": .string(Printable.clean(notice.message, limit: 1024)), "firstTimestamp": now,
            "lastTimestamp": now,
            "count": 1,
        ]
        do {
            // The Events of an object without a namespace belong in default.
            try api.write("POST", "/api/v1/namespaces/default/events", event)
            log.succeeded()
        } catch {
            log.failed(error)
        }
    }

    /// - Parameter notices: all that hold now. Each is reported when it begins, and a warning again before it expires.
    func update(_ notices: [Notice]) {
        let now: MonotonicInstant = MonotonicClock.now()
        var next: [Notice: MonotonicInstant] = [:]
        for notice in notices {
            next[notice] = standing[notice].flatMap {
                notice.isWarning && $0.age(at: now) >= Self.repetition ? nil : $0
            }
            guard next[notice] == nil else { continue }
            report(notice)
            next[notice] = now
        }
        standing = next
    }

    /// The nodes' credentials cannot write Events, so their conditions' changes are reported here.
    func reportChanges(of nodes: [KubeNode]) {
        var next: [String: String] = [:]
        for node in nodes {
            guard let condition: HardwareCondition = node.hardware else { continue }
            next[node.name] = condition.reason
            let isHealthy: Bool = condition.state(at: condition.writtenAt) == .healthy
            guard reasons[node.name].map({ $0 != condition.reason }) ?? !isHealthy else { continue }
            report(Notice(node.name, "Hardware\(condition.reason)", condition.message, isWarning: !isHealthy))
        }
        reasons = next
    }
}
