internal import Cluster

/// Where each setting and device stands in a domain's text, however the file is formatted.
struct DomainLayout {
    struct Element {
        let xml: XMLTree
        let isDevice: Bool
        /// With the white space before it.
        let range: Range<Int>
    }

    private(set) var elements: [Element] = []
    private let bytes: [UInt8]

    init(_ domain: DomainText) {
        bytes = Array(domain.text.utf8)
        var open: [(xml: XMLTree, start: Int, seen: Int)] = [(XMLTree(name: "", children: [domain.xml]), 0, 0)]
        var position: Int = 0
        // libxml2 has accepted the text, so its tags match the tree.
        while let start: Int = bytes[position...].firstIndex(of: UInt8(ascii: "<")) {
            let space: Int = bytes[..<start].reversed().prefix { $0 <= 0x20 }.count
            position = end(ofTagAt: start)
            guard !"!?".utf8.contains(bytes[start + 1]) else { continue }
            let closes: Bool = bytes[start + 1] == UInt8(ascii: "/")
            if !closes, let parent = open.last {
                open[open.count - 1].seen += 1
                open.append((parent.xml.children[parent.seen], start - space, 0))
            }
            guard closes || bytes[position - 2] == UInt8(ascii: "/"), let done = open.popLast() else { continue }
            if open.count == 2 || open.count == 3 && open[2].xml.name == "devices" {
                elements.append(Element(xml: done.xml, isDevice: open.count == 3, range: done.start..<position))
            }
        }
    }

    func text(of element: Element) -> String { String(decoding: bytes[element.range], as: UTF8.self) }

    /// The whole text, in which `new` stands in place of the `old` elements. Without any, it follows the last element that
    /// `isNeighbour` accepts, or else the last one.
    func replacing(_ old: [Element], by new: String, isDevice: Bool, isNeighbour: (Element) -> Bool = { _ in false })
        -> String
    {
        let siblings: [Element] = elements.filter { $0.isDevice == isDevice }
        var result: [UInt8] = bytes
        for element in old.reversed() { result.removeSubrange(element.range) }
        if let place: Int = old.first?.range.lowerBound
            ?? (siblings.last(where: isNeighbour) ?? siblings.last)?.range.upperBound
        {
            result.insert(contentsOf: new.utf8, at: place)
        }
        return String(decoding: result, as: UTF8.self)
    }

    private func end(ofTagAt start: Int) -> Int {
        for (opening, closing) in [("<!--", "-->"), ("<![CDATA[", "]]>"), ("<?", "?>")]
        where bytes[start...].starts(with: opening.utf8) {
            return bytes[(start + opening.count)...].firstRange(of: closing.utf8)?.upperBound ?? bytes.count
        }
        var quote: UInt8?
        for index in start..<bytes.count {
            if quote == nil, bytes[index] == UInt8(ascii: ">") { return index + 1 }
            if quote == bytes[index] {
                quote = nil
            } else if quote == nil, "'\"".utf8.contains(bytes[index]) {
                quote = bytes[index]
            }
        }
        return bytes.count
    }
}
