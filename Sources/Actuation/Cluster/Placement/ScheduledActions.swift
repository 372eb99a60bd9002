internal import HealthModel

/// The result of a transition, read from the scheduler's list of actions. Letting crm_simulate execute them takes time that
/// grows with the square of the resources: seconds for fifty guests.
enum ScheduledActions {
    /// Up to this many primitives, executing is quick.
    static let smallCluster: Int = 40

    /// - Returns: nil unless every action is a plain move, stop, promotion or demotion that can run.
    static func outcome(of result: XMLTree, from before: [Placement], in cib: CIBReading) -> [Placement]? {
        guard !cib.resources.topLevel.contains(where: { $0.kind == .bundle }) else { return nil }
        var after: [Placement] = before
        let places: [String?: [Int]] = Dictionary(grouping: before.indices) { before[$0].resource }
        for action in result.child("actions")?.children ?? [] {
            guard action.name == "rsc_action", action["blocked"] == nil, let id: String = action["resource"],
                let source: String = action["source"] ?? action["node"]
            else { return nil }
            // The status omits the number of an anonymous clone's instance.
            let candidates: [Int] = (places[id] ?? []) + (places[String(id.prefix { $0 != ":" })] ?? [])
            guard let index: Int = candidates.first(where: { before[$0].node == source }) else { return nil }
            switch (action["action"], before[index].role, action["next-role"], action["dest"]) {
            case ("move", "Started", nil, let target?), ("migrate", "Started", nil, let target?):
                after[index].node = target
            case ("stop", "Started", nil, nil), ("stop", "Promoted", nil, nil), ("stop", "Unpromoted", nil, nil):
                (after[index].node, after[index].role) = (nil, "Stopped")
            case ("promote", "Unpromoted", "Promoted", nil): after[index].role = "Promoted"
            case ("demote", "Promoted", "Unpromoted", nil): after[index].role = "Unpromoted"
            default: return nil
            }
        }
        return after
    }
}
