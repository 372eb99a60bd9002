import AgentCore
import HealthAgent
import HealthModel
import Synchronization

/// An actuator that stops answering to `observe` and `perform` when it is told to, and goes on when it is told to.
final class StallingPort: ActuatorPort {
    private let cluster: SimulatedCluster
    private let stalls = Mutex(false)
    private let entered = AsyncStream<Void>.makeStream()
    private let released = AsyncStream<Void>.makeStream()

    init(_ cluster: SimulatedCluster) {
        self.cluster = cluster
    }

    func stall() {
        stalls.withLock { $0 = true }
    }

    /// Returns once somebody hangs.
    func hangs() async {
        for await _ in entered.stream { return }
    }

    func release() {
        stalls.withLock { $0 = false }
        released.continuation.yield()
    }

    private func hangIfStalled() async {
        if stalls.withLock({ $0 }) {
            entered.continuation.yield()
            for await _ in released.stream { break }
        }
    }

    func observe() async throws(RequestFailure) -> ClusterView {
        await hangIfStalled()
        return try await cluster.observe()
    }

    func revision() async throws(RequestFailure) -> String { try await cluster.revision() }

    func readHealth() async throws(RequestFailure) -> AttributeReading { try await cluster.readHealth() }

    func preview(_ request: PreviewRequest) async throws(RequestFailure) -> PlacementPreview {
        try await cluster.preview(request)
    }

    func state(_ statement: PeerStatement) async throws(RequestFailure) -> [String: String] {
        try await cluster.state(statement)
    }

    func perform(_ verb: ActuatorVerb) async throws(RequestFailure) -> ActionOutcome {
        await hangIfStalled()
        return try await cluster.perform(verb)
    }
}
