internal import Dispatch
internal import Glibc
package import HealthModel
internal import LinuxAccess
internal import Synchronization

/// The two programs of the Helm chart. Both run until they are terminated.
package enum KubernetesAdapter {
    private static let isTerminated: Atomic<Bool> = Atomic(false)

    package static func publishConditions(node: String, socket: String) async {
        await serve(grace: .zero) { try ConditionPublisher(node: node, socket: socket).run() }
    }

    package static func control(acts: Bool, budget: DrainBudget, identity: String) async {
        await serve(grace: .seconds(10)) {
            try DrainController(acts: acts, budget: budget, identity: identity).run {
                isTerminated.load(ordering: .relaxed)
            }
        }
    }

    /// The first process of a container ignores SIGTERM unless it handles it.
    /// - Parameter grace: how long the loop may take to return. All state is in the API, so nothing is lost after that.
    private static func serve(grace: Duration, _ loop: @escaping @Sendable () throws -> Void) async {
        ProcessSignals.ignoreBrokenPipe()
        let terminations: AsyncStream<Int32> = ProcessSignals.terminations()
        DispatchQueue(label: "forewarn.kubernetes").async {
            do {
                try loop()
                _exit(0)
            } catch {
                AdapterLog.write("error: \(error)")
                _exit(1)
            }
        }
        for await _ in terminations {
            isTerminated.store(true, ordering: .relaxed)
            try? await Task.sleep(for: grace)
            _exit(0)
        }
    }
}
