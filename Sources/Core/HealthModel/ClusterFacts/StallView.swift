/// A node's stalled drive, as its `forewarn-stall` reports it. That works while its agent and its Pacemaker hang.
package struct StallView: Codable, Equatable, Sendable {
    package enum Phase: String, Codable, Sendable {
        /// It is too short for a finding, or has just ended.
        case brief
        case stalled
        case hung
    }

    /// The reason of a power-off for a hang. The node has not asked for it, and is not empty.
    package static let reason: String = "hung-storage"

    /// The same for as long as the stall lasts, and the nonce of its power-off.
    package var id: String
    package var device: String
    package var phase: Phase
    /// Why the node's own agent permits no power-off; nil if it does.
    package var objection: String?
    /// Of a hung peer: the services that would stay down after its crash. nil if that is unknown.
    package var lost: [String]?
    /// Of a hung peer without workload: its Pacemaker does not answer. nil is no.
    package var isControllerSilent: Bool?

    package init(id: String, device: String, phase: Phase, objection: String? = nil) {
        (self.id, self.device, self.phase, self.objection) = (id, device, phase, objection)
    }
}
