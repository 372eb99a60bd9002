internal import AgentCore
internal import HealthModel
internal import HealthPolicy
internal import ServiceLifecycle

/// Tries on a schedule whether this node could switch its peers off: the day of the crash is no day to learn that a password
/// was changed. Beside the decision loop, for a BMC takes its time.
package struct FencingWatch: Service {
    let loop: AgentRuntime
    let port: any FencingTestPort

    package init(loop: AgentRuntime, port: any FencingTestPort) {
        self.loop = loop
        self.port = port
    }

    package func run() async throws {
        await cancelWhenGracefulShutdown {
            while !Task.isCancelled {
                let pause = await self.turn()
                // Only a cancelled sleep throws: the loop's condition ends it.
                try? await Task.sleep(for: pause)
            }
        }
    }

    /// Tests what is due.
    /// - Returns: how long to wait for the next turn.
    package func turn() async -> Duration {
        await loop.send(.fencingTestsDue)
        for node in await loop.read(Self.dueNodes) {
            do {
                let test: FencingTest = try await port.testFencing(of: node)
                // Its last device may have gone since the view was read.
                if !test.ways.isEmpty { await loop.send(.fencingTested(test)) }
            } catch {
                // The cluster or the actuator cannot be asked, and that is the loop's own alarm. Nothing is known by it.
                return FencingBook.closeInterval
            }
        }
        return await loop.read(Self.pause)
    }

    private static func dueNodes(_ machine: AgentStateMachine, at now: MonotonicInstant) -> [String] {
        targets(machine, at: now).filter { machine.fencing.due($0, at: now) <= now }
    }

    /// The view itself shows a missing device. A failed test would outlast the setup that adds one.
    private static func targets(_ machine: AgentStateMachine, at now: MonotonicInstant) -> [String] {
        guard let view: ClusterView = machine.cluster.view else { return [] }
        return machine.engine.fencingTargets(in: view, at: now).filter(view.fencePaths.map(\.target).contains)
    }

    /// At most an interval: a node may join meanwhile.
    private static func pause(_ machine: AgentStateMachine, at now: MonotonicInstant) -> Duration {
        guard let view = machine.cluster.view, view.stonithEnabled, view.peers.contains(where: \.online) else {
            return .seconds(5)
        }
        let next =
            targets(machine, at: now).map { now.age(at: machine.fencing.due($0, at: now)) }.min()
            ?? .seconds(5)
        return min(max(next, .seconds(1)), FencingBook.closeInterval)
    }
}
