/// Parts that stand in for each other, where the hardware does not tell it: from the configuration.
package struct PartGroup: Codable, Hashable, Sendable {
    /// The parts of a node that are grouped by themselves; how many of them are needed only a person may know.
    package enum Known: String, CaseIterable, Sendable {
        case powerSupplies = "power-supplies"
        case fans
        case gpus
    }

    package var name: String
    /// Fewest that keep the function.
    package var needed: Int
    /// Names or ids of components; empty for a group of `Known`.
    package var parts: [String]

    /// "power-supplies=2", "fans=4", "gpus=8", or "uplinks=1:eth0,eth1".
    package init?(_ text: String) {
        let halves = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
        guard halves.count == 2, !halves[0].isEmpty, halves[0].utf8.count <= 64 else { return nil }
        name = String(halves[0])
        let rest = halves[1].split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
        guard let needed = Int(rest[0]), (1...64).contains(needed) else { return nil }
        self.needed = needed
        parts = rest.count < 2 ? [] : rest[1].split(separator: ",", omittingEmptySubsequences: false).map(String.init)
        // Only GPUs may also be listed.
        if let known: Known = Known(rawValue: name), known != .gpus || parts.isEmpty {
            guard rest.count == 1 else { return nil }
        } else {
            guard parts.count >= 2, Set(parts).count == parts.count, !parts.contains(""), needed <= parts.count else {
                return nil
            }
        }
    }
}
