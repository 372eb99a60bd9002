package import HealthModel

/// What the scheduler would do if a node crashed. Status and doctor both judge by this.
package struct CrashOutcome: Sendable {
    package let loss: ServiceLoss
    package let after: [Placement]
    /// The services that would be down afterwards.
    package let stopping: [String]
    /// Those of them that are meant to fail over.
    package let lost: [String]

    /// - Parameter loss: nil to compare with the placement as it is.
    package init(
        of node: String, cib: CIBReading, view: ClusterView, loss: ServiceLoss? = nil, runner: any CommandRunner
    )
        async throws(ClusterError)
    {
        let result: SchedulerRun = try await SchedulerRun(.crash(node: node), on: cib, runner: runner)
        let known: ServiceLoss = loss ?? ServiceLoss(cib: cib, view: view, rest: result.before)
        (self.loss, after) = (known, result.after)
        // What cannot be stopped, because it is unmanaged or its node is not fenced, still shows on the dead node.
        stopping = known.lost(after: result.after.filter { $0.node != node })
        lost = stopping.filter { !known.isExpendable($0) }
    }
}
