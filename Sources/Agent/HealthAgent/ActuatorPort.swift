package import AgentCore
package import HealthModel

/// The way to `forewarn-actuator`. Every call ends within a deadline of its own.
package protocol ActuatorPort: Sendable {
    func observe() async throws(RequestFailure) -> ClusterView
    /// Which state of the CIB stands: equal texts mean that nothing in it has changed.
    func revision() async throws(RequestFailure) -> String
    /// Our transient health attribute as attrd holds it.
    func readHealth() async throws(RequestFailure) -> AttributeReading
    func preview(_ request: PreviewRequest) async throws(RequestFailure) -> PlacementPreview
    /// Writes our statement.
    /// - Returns: the statements of all nodes as read back after the write, node name to raw text.
    func state(_ statement: PeerStatement) async throws(RequestFailure) -> [String: String]
    func perform(_ verb: ActuatorVerb) async throws(RequestFailure) -> ActionOutcome
}

/// The way to try whether a node could be switched off. Takes as long as its BMC does, so it has a connection of its own.
package protocol FencingTestPort: Sendable {
    func testFencing(of node: String) async throws(RequestFailure) -> FencingTest
}

/// One connection for each kind of work, so that none waits for another: a power-off takes seconds, and a heartbeat
/// must not be late because of it.
package struct Actuators: Sendable {
    /// Reads, simulations and short actions.
    package var hand: any ActuatorPort
    /// Our statement.
    package var voice: any ActuatorPort
    /// Power-offs.
    package var fencer: any ActuatorPort
    /// The CIB's revision, for somebody who asks for the status.
    package var eye: any ActuatorPort

    /// - Parameter eye: nil to share `voice`.
    package init(
        hand: any ActuatorPort, voice: any ActuatorPort, fencer: any ActuatorPort, eye: (any ActuatorPort)? = nil
    ) {
        self.eye = eye ?? voice
        self.hand = hand
        self.voice = voice
        self.fencer = fencer
    }
}
