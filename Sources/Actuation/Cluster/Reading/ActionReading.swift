internal import HealthModel

/// The actions in progress, from the records that Pacemaker writes when it starts one (`record-pending`).
enum ActionReading {
    private static let tasks: Set<String> = ["start", "stop", "promote", "demote"]
    /// An action counts for this many seconds after its end, so that the pause before the next one is covered.
    private static let afterglow: Int64 = 10
    private static let limit: Int = 32

    /// Those that run come first, the oldest first.
    /// - Parameter now: seconds since 1970.
    static func actions(in cib: CIBReading, now: Int64) -> [ResourceAction]? {
        var records: [(resource: String, node: String, task: String, elapsed: Int64?)] = []
        for state in cib.tree.child("status")?.children ?? [] {
            for resource in state.element(at: ["lrm", "lrm_resources"])?.children ?? [] {
                for record in resource.children {
                    guard let task = record["operation"], tasks.contains(task), let id = resource["id"],
                        let node = state["uname"], let began = record["last-rc-change"].flatMap({ UInt32($0) })
                    else { continue }
                    let age: Int64 = now - Int64(began)
                    let took: Int64 = Int64(record["exec-time"].flatMap { UInt32($0) } ?? 0) / 1000
                    if record["op-status"] == "-1" {
                        records.append((id, node, task, max(0, age)))
                    } else if (0...took + afterglow).contains(age) {
                        records.append((id, node, task, nil))
                    }
                }
            }
        }
        guard !records.isEmpty else { return nil }
        return records.sorted { $0.elapsed ?? -1 > $1.elapsed ?? -1 }.prefix(limit).map { record in
            let id: String = String(record.resource.prefix { $0 != ":" })
            return ResourceAction(
                resource: record.resource, task: record.task, node: record.node, elapsedSeconds: record.elapsed,
                timeoutSeconds: OperationSettings(record.task, of: cib.resources[id], in: cib).timeout.components
                    .seconds)
        }
    }
}
