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
}
