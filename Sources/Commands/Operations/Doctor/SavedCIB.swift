internal import Cluster

/// Finds the CIB in what an operator has saved.
enum SavedCIB {
    static func parse(_ bytes: [UInt8], name: String) throws(OperationsError) -> CIBReading {
        let root: String? = ["cib", "configuration"].first { span(of: $0, in: bytes) != nil }
        var document: [UInt8] = bytes
        if let root, let span: Range<Int> = span(of: root, in: bytes) {
            // Prompts around it become empty lines, so that an error has the file's line number.
            document = bytes[..<span.lowerBound].filter { $0 == UInt8(ascii: "\n") } + bytes[span]
        }
        do {
            var tree: XMLTree = try XMLTree(parsing: document)
            if tree.name == "configuration" {
                tree = XMLTree(
                    "cib", ["validate-with": "none", "admin_epoch": "0", "epoch": "1", "num_updates": "0"],
                    [tree, XMLTree(name: "status")])
            }
            return try CIBReading(tree)
        } catch {
            let cause: String = (error as? XMLTreeError)?.description ?? "it has no cib element with a configuration"
            throw OperationsError("\(name) is not a CIB: \(cause). Save one with: cibadmin --query >FILE")
        }
    }

    /// From the element's first start tag to its last end tag, or to the end of a cut document.
    private static func span(of element: String, in bytes: [UInt8]) -> Range<Int>? {
        let (open, close): ([UInt8], [UInt8]) = (Array("<\(element)".utf8), Array("</\(element)>".utf8))
        let start: Int? = bytes.indices.first {
            bytes[$0...].starts(with: open)
                && bytes.dropFirst($0 + open.count).first.map(" >\n\t".utf8.contains) == true
        }
        guard let start else { return nil }
        let end: Int? = bytes.indices.last { bytes[$0...].starts(with: close) }
        return start..<max(start, end.map { $0 + close.count } ?? bytes.count)
    }
}
