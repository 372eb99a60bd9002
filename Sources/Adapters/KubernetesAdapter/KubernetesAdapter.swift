internal import Glibc
package import HealthModel
internal import LinuxAccess

/// The programs of the Helm chart. The first process of a container ignores SIGTERM unless it handles it. All their
/// state is in the API, so they may end at any moment.
///
/// They run on the main thread: under Swift's async main, that thread would keep root's user when the others leave it.
package enum KubernetesAdapter {
    package static func publishConditions(node: String, socket: String, listen: String?) throws {
        ProcessSignals.ignoreBrokenPipe()
        signal(SIGTERM) { _ in _exit(0) }
        try ConditionPublisher(node: node, socket: socket, status: PodStatus(listeningOn: listen)).run()
    }

    package static func control(
        acts: Bool, budget: DrainBudget, hostPathNamespaces: [String], identity: String, listen: String?
    ) throws {
        ProcessSignals.ignoreBrokenPipe()
        let replica: Replica = try Replica(lease: "forewarn", identity: identity, listeningOn: listen)
        AdapterLog.write("Started in mode \(acts ? "act" : "shadow"); maxDrained is \(budget)")
        replica.run { leads in
            leads
                ? DrainController(replica, acts: acts, budget: budget, hostPathNamespaces: Set(hostPathNamespaces))
                : nil
        }
    }

    /// - Parameters:
    ///   - secret: the name of the Secret that is mounted at `/etc/forewarn/bmcs`.
    ///   - node: where this pod runs.
    package static func fence(
        acts: Bool, budget: DrainBudget, secret: String, node: String, identity: String, listen: String?
    ) throws {
        try Hardening.apply()
        ProcessSignals.ignoreBrokenPipe()
        let replica: Replica = try Replica(lease: "forewarn-fence", identity: identity, listeningOn: listen)
        AdapterLog.write("Started in mode \(acts ? "act" : "shadow"); fence.maxPoweredOff is \(budget)")
        let bmcs: BMCSecret = BMCSecret(name: secret, directory: "/etc/forewarn/bmcs")
        replica.run { leads in
            Fencer(replica, as: !leads ? .standby : acts ? .act : .shadow, budget: budget, secret: bmcs, ownNode: node)
        }
    }
}
