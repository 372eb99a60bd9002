/// One node as `sinfo` lists it.
struct SlurmNode: Equatable, Sendable {
    /// Begins the reason of every drain that Forewarn owns.
    static let ownPrefix: String = "forewarn: "
    /// The reason comes last, because it may contain the separator.
    static let format: String = "NodeList:|,PartitionName:|,StateComplete:|,Reason:"

    let name: String
    private(set) var partitions: [String]
    /// The base state and its flags, such as `mixed` and `drain`.
    let states: Set<String>
    /// nil without one.
    let reason: String?

    /// A node stands once for each of its partitions.
    static func all(in listing: String) -> [SlurmNode] {
        var (nodes, places): ([SlurmNode], [Substring: Int]) = ([], [:])
        for line in listing.split(separator: "\n") {
            let fields: [Substring] = line.split(separator: "|", maxSplits: 3, omittingEmptySubsequences: false)
            guard fields.count == 4 else { continue }
            if let place: Int = places[fields[0]] {
                nodes[place].partitions.append(String(fields[1]))
                continue
            }
            places[fields[0]] = nodes.count
            nodes.append(
                SlurmNode(
                    name: String(fields[0]), partitions: [String(fields[1])],
                    states: Set(fields[2].lowercased().split(separator: "+").map(String.init)),
                    reason: ["none", ""].contains(fields[3]) ? nil : String(fields[3])))
        }
        return nodes
    }

    /// Also if it is powered down to save energy, or not responding: Slurm says that of every node that has just been resumed.
    var takesJobs: Bool { !isTakenOut && states.isDisjoint(with: ["drain", "future", "invalid_reg"]) }

    var isDrainedByForewarn: Bool { states.contains("drain") && reason?.hasPrefix(Self.ownPrefix) == true }

    /// It is down, marked as failing or about to reboot, which only a person or Slurm itself ends.
    var isTakenOut: Bool { states.contains { ["down", "fail"].contains($0) || $0.hasPrefix("reboot") } }
}
