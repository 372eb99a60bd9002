internal import HealthModel

/// Makes the results for a larger cluster state each problem once.
enum Condensation {
    /// Joins the rows that differ only in their node, for the checks that usually say the same of every node.
    static func joiningNodes(_ rows: [Diagnosis]) -> [Diagnosis] {
        func text(_ row: Diagnosis, for nodes: String) -> String {
            row.text.replacing("If \(row.subject) ", with: "If \(nodes) ")
        }
        return rows.map { row in
            guard ["second-level", "outage"].contains(row.check) else { return row }
            let nodes: [String] = rows.filter { $0.check == row.check && text($0, for: "") == text(row, for: "") }.map(
                \.subject)
            guard nodes.count > 1 else { return row }
            return Diagnosis(
                row.status, row.check, "", text(row, for: "any of \(nodes.joined(separator: ", "))"),
                affects: row.affects, run: row.commands)
        }.removingDuplicates
    }

    /// Joins the fencing problems that several nodes have for one cause, such as a shared device.
    static func joiningCauses(_ rows: [Diagnosis]) -> [Diagnosis] {
        func cause(_ row: Diagnosis) -> [String] {
            [row.check] + row.commands
                + row.text.split(separator: " ").map(String.init).filter {
                    $0 != row.subject && $0 != row.subject + ":"
                }
        }
        return rows.compactMap { row in
            guard !row.isGood, ["fence-device", "fencing"].contains(row.check) else { return row }
            let nodes: [String] = rows.filter { $0.status == row.status && cause($0) == cause(row) }.map(\.subject)
            guard nodes.count > 1 else { return row }
            guard nodes.first == row.subject else { return nil }
            return Diagnosis(
                row.status, row.check, "",
                "\(row.text) The same applies to \(nodes.dropFirst().joined(separator: ", ")).",
                affects: row.affects, run: row.commands)
        }
    }

    /// Drops what merely follows from a node that is offline or lost, which has a row of its own.
    static func withoutConsequences(_ rows: [Diagnosis], in view: ClusterView, needsQuorum: Bool) -> [Diagnosis] {
        let absent: [String] = view.nodes.filter { !$0.online || $0.unclean }.map(\.name)
        guard rows.contains(where: { $0.check == "node" && absent.contains($0.subject) }) else { return rows }
        return rows.filter { row in
            switch row.check {
            case "crash" where row.isGood, "outage":
                // crm_simulate assumes that quorum survives a crash.
                !absent.contains(row.subject) && (!needsQuorum || view.quorumRisk(without: row.subject) == nil)
            case "evacuation": !view.nodes.contains(where: \.unclean)
            case "fencing" where row.affects == .evacuation:
                !view.fencePaths.contains { $0.target == row.subject && absent.contains($0.node ?? "") }
            default: true
            }
        }
    }
}
