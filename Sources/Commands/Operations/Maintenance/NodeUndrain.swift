internal import AgentAPI
internal import Cluster

/// The part of `rejoin` and `recover` that does what `undrain` does.
enum NodeUndrain {
    /// A cluster that is still probing the node can invalidate the simulation that an undrain starts with.
    /// - Returns: the exit code.
    static func run(_ name: String, socket: String, cluster: ClusterAccess) async throws -> Int32 {
        guard try await cluster.read().isInStandby(name) else { return 0 }
        var code: Int32 = 0
        for _ in 0..<3 {
            code = await Command.run(socket: socket, format: .text) {
                try await OperatorSession(OperatorRequest(node: name), $0).undrain(waits: false)
            }
            guard code == CommandOutcome.unknown.rawValue else { break }
            try await Task.sleep(for: .seconds(3))
        }
        return code
    }
}
