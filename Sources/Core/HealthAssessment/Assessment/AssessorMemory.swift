/// The assessor's storage record in `decision.state` and in history checkpoints, version 1. Property names are the file
/// format, and new ones must be optional.
package struct AssessorMemory: Codable, Equatable, Sendable {
    package var latches: [LatchedFinding]
    package var acknowledged: SELAcknowledgement
    /// Senses that once told something of this node.
    package var relied: Set<String>
    /// Replicated devices that were there, by name; nil without any, and in what earlier versions wrote.
    var replicas: [String: Replica]?
    /// How many sensors each probe has read; nil without any, and in what earlier versions wrote.
    var sensorCounts: [String: Int]?
    /// Those of `relied` that were never heard; nil without any, and in what earlier versions wrote.
    var awaited: Set<String>?
    /// nil without any, and in what earlier versions wrote.
    var drives: [KnownDrive]?
    /// nil without any, and in what earlier versions wrote.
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

    package init(from decoder: any Decoder) throws {
        let container = try decoder.container(keyedBy: CodingKeys.self)
        latches = try container.decode([LatchedFinding].self, forKey: .latches)
        acknowledged = try container.decode(SELAcknowledgement.self, forKey: .acknowledged)
        // Not in what the first version wrote.
        relied = try container.decodeIfPresent(Set<String>.self, forKey: .relied) ?? []
        replicas = try container.decodeIfPresent([String: Replica].self, forKey: .replicas)
        sensorCounts = try container.decodeIfPresent([String: Int].self, forKey: .sensorCounts)
        awaited = try container.decodeIfPresent(Set<String>.self, forKey: .awaited)
        drives = try container.decodeIfPresent([KnownDrive].self, forKey: .drives)
        fans = try container.decodeIfPresent(FittedFans.self, forKey: .fans)
        paths = try container.decodeIfPresent([String: Int].self, forKey: .paths)
        clearedIncidents = try container.decodeIfPresent(ClearedIncidents.self, forKey: .clearedIncidents)
        malfunctions = try container.decodeIfPresent([String: RejectedPass].self, forKey: .malfunctions)
        growth = try container.decodeIfPresent([GrowthRecord].self, forKey: .growth)
        accepted = try container.decodeIfPresent([AcceptedCounters].self, forKey: .accepted)
        carried = try container.decodeIfPresent([CarriedFinding].self, forKey: .carried)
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
