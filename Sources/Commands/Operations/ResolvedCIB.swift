internal import HealthModel

/// The tags of a CIB file, with templates and `id-ref` resolved.
enum ResolvedCIB {
    /// libxml2's limit, so Pacemaker cannot have written a deeper document.
    private static let depthLimit: Int = 256

    private struct Element: CIBElement {
        let name: String
        var attributes: [String: [UInt8]] = [:]
        var children: [Element] = []

        subscript(attribute: String) -> String? {
            get { attributes[attribute].map { String(decoding: $0, as: UTF8.self) } }
            set { attributes[attribute] = newValue.map { Array($0.utf8) } }
        }

        var tags: [XMLTags.Tag] {
            guard name != "template" else { return [] }
            return [XMLTags.Tag(name: name, attributes: attributes)] + children.flatMap(\.tags)
                + [XMLTags.Tag(name: name, opens: false, closes: true)]
        }
    }

    static func tags(of document: [UInt8]) throws(XMLTags.Malformed) -> [XMLTags.Tag] {
        var tags = XMLTags(document)
        var open = [Element(name: "")]
        while let tag = try tags.next() {
            if tag.opens { open.append(Element(name: tag.name, attributes: tag.attributes)) }
            guard open.count <= depthLimit else { throw XMLTags.Malformed() }
            guard tag.closes else { continue }
            guard open.count > 1, let closed = open.popLast(), closed.name == tag.name else {
                throw XMLTags.Malformed()
            }
            open[open.count - 1].children.append(closed)
        }
        guard open.count == 1 else { throw XMLTags.Malformed() }
        return open[0].resolvingReferences().children.flatMap(\.tags)
    }
}
