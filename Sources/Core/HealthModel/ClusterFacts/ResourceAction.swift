/// A start, stop, promotion or demotion that Pacemaker is running, or has just finished.
package struct ResourceAction: Codable, Equatable, Sendable {
    package var resource: String
    /// Pacemaker's name: "start", "stop", "promote" or "demote".
    package var task: String
    package var node: String
    /// nil once it has ended.
    package var elapsedSeconds: Int64?
    package var timeoutSeconds: Int64

    package init(resource: String, task: String, node: String, elapsedSeconds: Int64?, timeoutSeconds: Int64) {
        (self.resource, self.task, self.node) = (resource, task, node)
        (self.elapsedSeconds, self.timeoutSeconds) = (elapsedSeconds, timeoutSeconds)
    }

    /// "the stop of db on node-a has taken 35 s of at most 300 s"; nil once it has ended.
    package var progress: String? {
        let name: String = ["promote": "promotion", "demote": "demotion"][task] ?? task
        return elapsedSeconds.map {
            "the \(name) of \(resource) on \(node) has taken \($0) s of at most \(timeoutSeconds) s"
        }
    }
}

extension ClusterView {
    /// The actions that have not ended, with their times brought up to `now`.
    package func runningActions(at now: MonotonicInstant) -> [ResourceAction] {
        guard transition != .idle else { return [] }
        return (actions ?? []).compactMap { action in
            guard let elapsed = action.elapsedSeconds else { return nil }
            var current: ResourceAction = action
            current.elapsedSeconds = elapsed + observedAt.age(at: now).components.seconds
            return current
        }
    }

    /// Pacemaker enforces each action's timeout itself, so nothing is overdue while it works through them.
    package var isRunningActions: Bool { transition == .active && actions != nil }
}
