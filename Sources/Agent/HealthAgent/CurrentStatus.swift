internal import AgentAPI
internal import AgentCore
internal import HealthModel

/// The status for a person or a script that asks: it shows the cluster as it is now, not as of the last heartbeat (I11).
struct CurrentStatus {
    /// A slow cluster gets longer, but stays below the 10 s after which clients give up.
    private static let patience: ClosedRange<Duration> = .seconds(3)...(.seconds(8))
    /// Reading a change starts the actuator's crash check, whose result only the next round sees. A third covers the
    /// short transition that follows most changes.
    private static let rounds: Int = 3
    private static let unconfirmed: Check = Check(
        .cluster, .unknown, affects: .both, "the cluster did not answer in time",
        remedy: "If that lasts, check systemctl status pacemaker forewarn-actuator.")

    let loop: AgentRuntime

    func document() async -> StatusDocument {
        guard let view: ClusterView = await loop.read({ machine, _ in machine.cluster.view }) else {
            return await loop.status()
        }
        var limit: Duration = min(view.timeToLive(atLeast: Self.patience.lowerBound), Self.patience.upperBound)
        // Whoever watches an incident must not wait again and again for the same hung command.
        if let waited: Duration = await loop.read({ $0.clusterQueriedAt?.age(at: $1) }), await isNotProtected {
            limit -= waited
            guard limit > .zero else { return await loop.status() }
        }
        let isCurrent: Bool = await withTaskGroup { group in
            group.addTask { await refresh() }
            group.addTask { [limit] in
                try? await Task.sleep(for: limit)
                return false
            }
            let first: Bool? = await group.next()
            group.cancelAll()
            let second: Bool? = await group.next()
            return first == true || second == true
        }
        var status: StatusDocument = await loop.status()
        guard !isCurrent, status.protection?.state != .notProtected else { return status }
        status.cluster.faults = (status.cluster.faults ?? []) + [Self.unconfirmed]
        status.protection = Protection(status)
        return status
    }

    private var isNotProtected: Bool {
        get async { await loop.status().protection?.state == .notProtected }
    }

    /// - Returns: whether the first round ended in time.
    private func refresh() async -> Bool {
        await loop.refreshView()
        guard !Task.isCancelled else { return false }
        for _ in 1..<Self.rounds {
            guard await loop.read({ machine, _ in machine.cluster.unchangedAt == nil }),
                await !isNotProtected
            else { break }
            await loop.refreshView()
        }
        return true
    }
}
