/// How releases before 0.3.0 evacuated a node. `forewarn setup` removes these scores, and the agents only observe until then.
package enum NodeHealthScores {
    /// Transient for a node's level, and permanent for its mark.
    package static let attribute: String = "#health-forewarn"

    /// The options under which they worked, and a sign that they were set for Forewarn.
    package static func areUsed(in cib: CIBReading) -> Bool {
        let health: HealthOptions = cib.health
        guard health.strategy == "progressive", (80_000..<Score.infinity).contains(health.base ?? 0),
            cib.isSymmetric
        else { return false }
        return health.red == -20_000
            || cib.nodeNames.contains {
                cib.permanentAttributes(of: $0)[attribute] ?? cib.transientAttributes(of: $0)[attribute] != nil
            }
    }
}
