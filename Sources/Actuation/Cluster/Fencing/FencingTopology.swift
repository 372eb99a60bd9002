/// The fencing levels of a CIB.
struct FencingTopology {
    struct Level {
        let index: Int
        let devices: [String]
    }

    let cib: CIBReading

    /// In the order of their use. Pacemaker does not merge the levels of different targets: those that name the node win,
    /// and otherwise it takes those of one matching pattern or attribute.
    func levels(of node: String) -> [Level] {
        let matching: [XMLTree] = cib.section("fencing-topology").filter { isMeant(for: node, $0) }
        guard let chosen = matching.first(where: { $0["target"] != nil }) ?? matching.first else { return [] }
        let keys: [String] = ["target", "target-pattern", "target-attribute", "target-value"]
        return matching.filter { level in keys.allSatisfy { level[$0] == chosen[$0] } }.compactMap { level in
            let devices: [String] = (level["devices"] ?? "").split { $0 == "," || $0.isWhitespace }.map(String.init)
            return level["index"].flatMap { Int($0) }.map { Level(index: $0, devices: devices) }
        }.sorted { $0.index < $1.index }
    }

    /// A level names its node, a pattern for names, or a permanent node attribute and its value.
    private func isMeant(for node: String, _ level: XMLTree) -> Bool {
        if let target = level["target"] { return target.lowercased() == node.lowercased() }
        if let pattern = level["target-pattern"] {
            return (try? Regex(pattern)).flatMap { node.firstMatch(of: $0) } != nil
        }
        guard let name = level["target-attribute"], let value = level["target-value"] else { return false }
        return cib.permanentAttributes(of: node)[name] == value
    }
}
