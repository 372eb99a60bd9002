/// One node as `sinfo` lists it.
struct SlurmNode: Equatable, Sendable {
    /// Begins the reason of every drain that Forewarn owns.
    static let ownPrefix: String = "forewarn: "
    /// The reason comes last, because it may contain the separator.
    static let format: String = "NodeList:|,StateComplete:|,Reason:"

    let name: String
    /// The base state and its flags, such as `mixed` and `drain`.
    let states: Set<String>
    /// nil without one.
    let reason: String?

    /// A node stands once for each of its partitions.
    static func all(in listing: String) -> [SlurmNode] {
        var seen: Set<Substring> = []
        return listing.split(separator: "\n").compactMap { line in
            let fields: [Substring] = line.split(separator: "|", maxSplits: 2, omittingEmptySubsequences: false)
            guard fields.count == 3, seen.insert(fields[0]).inserted else { return nil }
            return SlurmNode(
                name: String(fields[0]), states: Set(fields[1].lowercased().split(separator: "+").map(String.init)),
                reason: ["none", ""].contains(fields[2]) ? nil : String(fields[2]))
        }
    }

    var isDrainedByForewarn: Bool { states.contains("drain") && reason?.hasPrefix(Self.ownPrefix) == true }

    /// It is down, marked as failing or about to reboot, which only a person or Slurm itself ends.
    var isTakenOut: Bool { states.contains { ["down", "fail"].contains($0) || $0.hasPrefix("reboot") } }
}
