internal import HealthModel

/// The Events for the fencer's finished tasks.
enum FenceNews {
    static func notices(of task: FenceTask, _ outcome: FenceTask.Outcome) -> [Notice] {
        func event(_ reason: String, _ message: String, isWarning: Bool = false) -> [Notice] {
            [Notice(task.node, reason, message, isWarning: isWarning)]
        }
        switch (task.kind, outcome) {
        case (.powerOff, .done): return event("PoweredOff", "The BMC has confirmed that the power is off")
        case (.taint, .done):
            return event(
                "Fenced", "Added the taint node.kubernetes.io/out-of-service. It stays until the server has booted",
                isWarning: true)
        case (.deletePods, .deleted(let count, let pinned)) where count > 0:
            let released: [Notice] = event(
                "PodsReleased", "Deleted \(count) \(count == 1 ? "pod" : "pods"), for Kubernetes to start elsewhere")
            guard let first: String = pinned.first else { return released }
            return released
                + event(
                    "PodsPinned",
                    "The template of pod \(first) names this node, so it cannot start elsewhere. Remove its nodeName",
                    isWarning: true)
        case (.readLog, .cause(let report)): return event("CrashCause", report.text, isWarning: report.state != .clean)
        case (.readLog, .failed(let cause)):
            return event("CrashCause", "Its BMC's event log could not be read: \(cause)", isWarning: true)
        case (.powerOn, .done):
            return event("PoweredOn", "Powered the server on again, because its event log shows no hardware fault")
        case (.release, .done): return event("FencingEnded", "Removed Forewarn's fencing marks from the node")
        default: return []
        }
    }
}
