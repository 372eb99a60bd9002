internal import Cluster

/// Whether a guest could start from a definition. A mistake there would show only after a crash.
enum DefinitionCheck {
    static func requireStart(of domain: DomainText, as id: String, among guests: ClusterGuests, on local: String)
        async throws
    {
        let lacks: [String] = await DomainCheck().lacks(of: [id: domain.xml], among: guests)[id] ?? []
        guard lacks.isEmpty else { throw OperationsError(lacks.map { "\(local) \($0)." }.joined(separator: " ")) }
    }

    static func defect(of bytes: [UInt8], expecting expected: String?) -> String? {
        guard let name: String = (try? XMLTree(parsing: bytes))?.child("name")?.text else {
            return "is not a valid domain definition"
        }
        if let expected, name != expected { return "does not define the domain \(expected)" }
        // The resource agent finds the name with grep.
        let wanted: String = "<name>\(name)</name>".filter { !$0.isWhitespace }
        let isFound: Bool = bytes.split(separator: UInt8(ascii: "\n")).contains { line in
            String(decoding: line, as: UTF8.self).filter { !$0.isWhitespace } == wanted
        }
        return isFound ? nil : "does not have its name element on a line of its own"
    }
}
