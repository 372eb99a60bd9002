internal import ReportFormats

/// The members of degraded volumes in `ssacli ctrl all show config detail`. A volume spans all data drives of its array.
enum SSACLILayout {
    private typealias Fields = [String: String]

    /// A volume's mirror or parity groups: a line for each, with tabs between its drives.
    private static let groupsKey: String = "groups"

    static func groups(in document: ForeignDocument) -> [RAIDGroup] {
        var groups: [RAIDGroup] = []
        var slot: String = "?"
        // The volumes and drives of the current array; empty outside an array.
        var blocks: [Fields] = []
        for line in document.lines.lazy.map({ $0.trimmingBlanks() }) {
            let startsArray: Bool = line.lowercased().hasPrefix("array:")
            if startsArray || SSACLIText.isController(line) || ["unassigned", "hba drives"].contains(line.lowercased())
            {
                groups += Self.groups(ofArray: blocks)
                blocks = startsArray ? [[:]] : []
                slot = line.cut(at: " in Slot ")?.after.blankSeparated.first ?? slot
            } else if blocks.isEmpty {
                continue
            } else if line.hasPrefix("Logical Drive:") || (line.hasPrefix("physicaldrive ") && !line.has("(")) {
                blocks.append(["id": "slot \(slot)/\(line)"])
            } else if line.hasPrefix("Mirror Group ") || line.hasPrefix("Parity Group ") {
                blocks[blocks.count - 1][groupsKey, default: ""] += "\n"
            } else if line.hasPrefix("physicaldrive ") {
                blocks[blocks.count - 1][groupsKey]? += "\tslot \(slot)/\(line.cut(at: " (")?.before ?? line)"
            } else if let (label, value) = line.labelled, blocks[blocks.count - 1][label] == nil {
                blocks[blocks.count - 1][label] = value
            }
        }
        return groups + Self.groups(ofArray: blocks)
    }

    private static func groups(ofArray blocks: [Fields]) -> [RAIDGroup] {
        func works(_ drive: Fields) -> Bool { ["OK", "Predictive Failure"].contains(drive["Status"]) }
        // A working spare may have replaced a drive that is still listed as failed.
        guard !blocks.contains(where: { $0["Drive Type"] == "Spare Drive" && works($0) }) else { return [] }
        let members: [Fields] = blocks.filter { $0["Drive Type"] == "Data Drive" }
        let active: [String] = members.filter(works).compactMap { $0["id"] }
        return blocks.flatMap { volume -> [RAIDGroup] in
            guard let level = volume["Fault Tolerance"], let status = volume["Status"],
                status.hasAny(["Recover", "Rebuild"])
            else { return [] }
            let lost: Int = max(members.count - active.count, status.has("Interim") ? 1 : 0)
            return [RAIDGroup(level: level, active: active, lost: lost)]
                + spans(of: volume, isMirror: level.hasPrefix("1")).map { span in
                    RAIDGroup(
                        level: level, active: span.filter(active.contains), lost: span.count { !active.contains($0) },
                        isSpan: true)
                }
        }
    }

    /// A parity group is a span. A mirror group is one whole copy, so partners have the same position in their groups.
    private static func spans(of volume: Fields, isMirror: Bool) -> [[String]] {
        let groups: [[String]] = volume[groupsKey, default: ""].split(separator: "\n").map {
            $0.split(separator: "\t").map(String.init)
        }
        guard groups.count > 1, groups.allSatisfy({ $0.count == groups[0].count }) else { return [] }
        return isMirror ? groups[0].indices.map { position in groups.map { $0[position] } } : groups
    }
}
