package import HealthModel

/// A component that can fail, and how.
package struct SupposedPart: Hashable, Sendable {
    package enum Manner: String, Hashable, Sendable, CaseIterable {
        case supplyFails = "failed"
        case fanStops = "stopped"
        case warms = "reached its upper non-critical threshold"
        case overheats = "reached its upper critical threshold"
        case trips = "reached its upper non-recoverable threshold"
        case losesBits = "had an uncorrectable error"
        case railFails = "fell below its lower critical threshold"
        case slotFails = "reported a fault"
        case driveFails = "went offline"
        case linkFails = "lost its carrier"
    }

    package var probe: String
    package var kind: ComponentKind
    package var id: String
    package var name: String
    package var manner: Manner
    /// Another one of its group is lost already.
    package var isAnother: Bool
}
