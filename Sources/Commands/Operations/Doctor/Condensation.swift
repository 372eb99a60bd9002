internal import HealthModel

/// Makes the results for a larger cluster state each problem once.
enum Condensation {
    /// Joins the rows that say the same of several nodes.
    static func joiningNodes(_ rows: [Check]) -> [Check] {
        rows.compactMap { row in
            guard let key: Check.Likeness = row.likeness else { return row }
            let nodes: [String] = rows.filter {
                ($0.code, $0.status, $0.likeness, $0.commands) == (row.code, row.status, key, row.commands)
            }.map(\.subject).removingDuplicates
            guard nodes.count > 1 else { return row }
            guard nodes.first == row.subject else { return nil }
            let text: String =
                if case .consequence(let rest) = key { "If any of \(nodes.joined(separator: ", ")) \(rest)" } else {
                    "\(row.text) The same applies to \(nodes.dropFirst().joined(separator: ", "))."
                }
            return Check(row.status, row.code, "", text, affects: row.affects, run: row.remedy.commands)
        }
    }

    /// Drops what merely follows from a node that is offline or lost, which has a row of its own.
    static func withoutConsequences(_ rows: [Check], in view: ClusterView, needsQuorum: Bool) -> [Check] {
        let absent: [String] = view.nodes.filter { !$0.online || $0.unclean }.map(\.name)
        guard rows.contains(where: { $0.code == .node && absent.contains($0.subject) }) else { return rows }
        return rows.filter { row in
            switch row.code {
            case .crash where row.isGood, .outage:
                // crm_simulate assumes that quorum survives a crash.
                !absent.contains(row.subject) && (!needsQuorum || view.quorumRisk(without: row.subject) == nil)
            case .evacuation: !view.nodes.contains(where: \.unclean)
            case .fencing where row.affects == .evacuation:
                !view.fencePaths.contains { $0.target == row.subject && absent.contains($0.node ?? "") }
            default: true
            }
        }
    }
}
