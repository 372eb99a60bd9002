/// The assessor's storage record in `decision.state` and in history checkpoints. Property names are the file format.
package struct AssessorMemory: Codable, Equatable, Sendable {
    package var latches: [LatchedFinding]
    package var acknowledged: SELAcknowledgement
    /// Senses that once told something of this node.
    package var relied: Set<String>
    /// Replicated devices that were there, by name; nil without any.
    var replicas: [String: Replica]?
    /// How many sensors each probe has read; nil without any.
    var sensorCounts: [String: Int]?
    /// Those of `relied` that were never heard; nil without any.
    var awaited: Set<String>?
    /// nil without any.
    var drives: [KnownDrive]?
    /// nil without any.
    var fans: FittedFans?
    /// The number of paths of each multipath drive; nil without any.
    var paths: [String: Int]?
    var clearedIncidents: ClearedIncidents?
    /// By probe; nil without any.
    var malfunctions: [String: RejectedPass]?
    /// nil without any.
    var growth: [GrowthRecord]?
    /// Oldest first; nil without any.
    package var accepted: [AcceptedCounters]?
    /// The daemon takes these from its problem records at a start. Only history checkpoints store them.
    package var carried: [CarriedFinding]?

    struct Replica: Codable, Equatable, Sendable {
        var probe: String
        /// Its last role; nil if it could never be read.
        var isPrimary: Bool?
    }

    package init(
        latches: [LatchedFinding] = [], acknowledged: SELAcknowledgement = .none, relied: Set<String> = []
    ) {
        self.latches = latches
        self.acknowledged = acknowledged
        self.relied = relied
    }

    /// Where nothing is known of the node's senses yet, these are missed until each has looked once: a service that never
    /// started must not leave the node as healthy as one that has found nothing.
    package func awaiting(_ senses: Set<String>) -> AssessorMemory {
        guard relied.isEmpty, !senses.isEmpty else { return self }
        var result = self
        (result.relied, result.awaited) = (senses, senses)
        return result
    }
}
