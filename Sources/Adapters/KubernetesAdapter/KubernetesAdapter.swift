internal import Glibc
package import HealthModel
internal import LinuxAccess
internal import Synchronization

/// The two programs of the Helm chart. The first process of a container ignores SIGTERM unless it handles it. All their
/// state is in the API, so they may end at any moment.
///
/// They run on the main thread: under Swift's async main, that thread would keep root's user when the others leave it.
package enum KubernetesAdapter {
    private static let isTerminated: Atomic<Bool> = Atomic(false)

    package static func publishConditions(node: String, socket: String) throws {
        ProcessSignals.ignoreBrokenPipe()
        signal(SIGTERM) { _ in _exit(0) }
        try ConditionPublisher(node: node, socket: socket).run()
    }

    package static func control(acts: Bool, budget: DrainBudget, identity: String) throws {
        ProcessSignals.ignoreBrokenPipe()
        // This initialises the flag, which a signal handler must not do.
        isTerminated.store(false, ordering: .relaxed)
        signal(SIGTERM) { _ in KubernetesAdapter.isTerminated.store(true, ordering: .relaxed) }
        try DrainController(acts: acts, budget: budget, identity: identity).run {
            isTerminated.load(ordering: .relaxed)
        }
    }
}
