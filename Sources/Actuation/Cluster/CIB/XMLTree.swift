internal import CXML
internal import Glibc
internal import HealthModel

/// An element of an XML document, copied out of libxml2: a plain value, no handle behind it.
package struct XMLTree: CIBElement, Hashable, Sendable {
    package var name: String
    package var attributes: [Attribute]
    package var children: [XMLTree]
    /// The text directly inside this element, trimmed of nothing; Pacemaker uses it in error messages only.
    package var text: String

    package struct Attribute: Hashable, Sendable {
        package var name: String
        /// UTF-8. Some values are passwords, so a value becomes a string only when it is asked for.
        package var bytes: [UInt8]

        package var value: String {
            get { String(decoding: bytes, as: UTF8.self) }
            set { bytes = Array(newValue.utf8) }
        }

        package init(name: String, value: String) {
            self.init(name: name, bytes: Array(value.utf8))
        }

        init(name: String, bytes: [UInt8]) {
            self.name = name
            self.bytes = bytes
        }
    }

    package init(_ name: String, _ attributes: KeyValuePairs<String, String>, _ children: [XMLTree] = []) {
        self.init(name: name, attributes: attributes.map { Attribute(name: $0, value: $1) }, children: children)
    }

    package init(name: String, attributes: [Attribute] = [], children: [XMLTree] = [], text: String = "") {
        self.name = name
        self.attributes = attributes
        self.children = children
        self.text = text
    }

    /// The value of an attribute, nil if it is absent.
    package subscript(name: String) -> String? {
        get { attributes.first { $0.name == name }?.value }
        set {
            guard let newValue else {
                attributes.removeAll { $0.name == name }
                return
            }
            if let index = attributes.firstIndex(where: { $0.name == name }) {
                attributes[index].value = newValue
            } else {
                attributes.append(Attribute(name: name, value: newValue))
            }
        }
    }

    package func bytes(_ name: String) -> [UInt8]? { attributes.first { $0.name == name }?.bytes }

    package func child(_ name: String) -> XMLTree? { children.first { $0.name == name } }
    package func children(_ name: String) -> [XMLTree] { children.filter { $0.name == name } }

    /// All elements of this name below this one, in document order.
    package func descendants(_ name: String) -> [XMLTree] {
        children.flatMap { ($0.name == name ? [$0] : []) + $0.descendants(name) }
    }

    /// The element at a path of names, the first match on each step.
    package func element(at path: [String]) -> XMLTree? {
        path.reduce(Optional(self)) { element, name in element?.child(name) }
    }

    /// Changes the element at a path of names, if there is one.
    package mutating func edit(_ path: some Collection<String>, _ change: (inout XMLTree) -> Void) {
        guard let name = path.first else { return change(&self) }
        guard let index = children.firstIndex(where: { $0.name == name }) else { return }
        children[index].edit(Array(path.dropFirst()), change)
    }
}

/// Why a text is not a document that we read.
package struct XMLTreeError: Error, Equatable, CustomStringConvertible {
    package var description: String
}

// MARK: - Parsing

extension XMLTree {
    /// Bytes of one document; beyond it nothing is parsed.
    package static let sizeLimit = SubprocessRunner.outputLimit

    /// Of one element. libxml2 takes quadratic time for them, and Pacemaker writes a few dozen.
    private static let attributeLimit: Int = 1000

    private static let library: cxml_library? = {
        var library: cxml_library = cxml_library()
        return cxml_load(&library) ? library : nil
    }()

    /// Parses one document.
    ///
    /// No network, no document type, no entity but the five of XML itself, and libxml2's own limits of depth (256) and
    /// name length stay on: what speaks here may be a forged or damaged answer.
    package init(parsing bytes: [UInt8]) throws(XMLTreeError) {
        guard !bytes.isEmpty else { throw XMLTreeError(description: "the document is empty") }
        guard bytes.count <= XMLTree.sizeLimit else {
            throw XMLTreeError(description: "the document is larger than \(XMLTree.sizeLimit) bytes")
        }
        guard !bytes.contains(0) else { throw XMLTreeError(description: "the document contains a NUL byte") }
        guard XMLTree.hasFewAttributes(bytes) else {
            throw XMLTreeError(description: "an element has more than \(XMLTree.attributeLimit) attributes")
        }
        guard let xml = XMLTree.library else {
            throw XMLTreeError(description: "libxml2 could not be loaded; install its package")
        }
        let options = XML_PARSE_NONET.rawValue | XML_PARSE_NOERROR.rawValue | XML_PARSE_NOWARNING.rawValue
        let document = bytes.withUnsafeBytes { buffer in
            xml.ReadMemory(
                buffer.baseAddress?.assumingMemoryBound(to: CChar.self), Int32(buffer.count), nil, "UTF-8",
                Int32(bitPattern: options))
        }
        guard let document else {
            let place: String = xml.GetLastError().map { " (line \($0.pointee.line))" } ?? ""
            throw XMLTreeError(description: "the document is not well-formed XML\(place)")
        }
        // The document's only owner is this scope.
        defer { xml.FreeDoc(document) }
        guard document.pointee.intSubset == nil else {
            throw XMLTreeError(description: "the document has a document type, which Pacemaker never writes")
        }
        guard let root = xml.DocGetRootElement(document) else {
            throw XMLTreeError(description: "the document has no element")
        }
        self.init(copying: root, xml)
    }

    /// No attribute contains "<", so the equals signs outside quotes between two of those are at least their number.
    private static func hasFewAttributes(_ bytes: [UInt8]) -> Bool {
        var (count, quote, isInTag): (Int, UInt8?, Bool) = (0, nil, false)
        for byte in bytes {
            if byte == UInt8(ascii: "<") {
                (count, quote, isInTag) = (0, nil, true)
            } else if quote != nil {
                if byte == quote { quote = nil }
            } else if isInTag {
                if byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "'") { quote = byte }
                if byte == UInt8(ascii: "=") { count += 1 }
                if count > attributeLimit { return false }
                isInTag = byte != UInt8(ascii: ">")
            }
        }
        return true
    }

    private init(copying node: UnsafeMutablePointer<xmlNode>, _ xml: cxml_library) {
        self.init(name: XMLTree.string(node.pointee.name))
        var attribute = node.pointee.properties
        while let current = attribute {
            let value = xml.NodeListGetString(node.pointee.doc, current.pointee.children, 1)
            defer { xml.Free(value) }
            let bytes = Array(UnsafeBufferPointer(start: value, count: value.map { strlen($0) } ?? 0))
            attributes.append(Attribute(name: XMLTree.string(current.pointee.name), bytes: bytes))
            attribute = current.pointee.next
        }
        var child = node.pointee.children
        while let current = child {
            switch current.pointee.type {
            case XML_ELEMENT_NODE: children.append(XMLTree(copying: current, xml))
            case XML_TEXT_NODE, XML_CDATA_SECTION_NODE: text += XMLTree.string(current.pointee.content)
            default: break
            }
            child = current.pointee.next
        }
    }

    private static func string(_ characters: UnsafePointer<xmlChar>?) -> String {
        guard let characters else { return "" }
        return String(cString: characters)
    }
}

// MARK: - Writing

extension XMLTree {
    /// The document as text, UTF-8, with every character that XML would change or end a value with escaped.
    package var serialised: String { String(decoding: document, as: UTF8.self) }

    /// The same as bytes, for a tree that may hold passwords.
    package var document: [UInt8] {
        var result: [UInt8] = []
        write(to: &result)
        return result
    }

    private func write(to result: inout [UInt8]) {
        result += "<\(name)".utf8
        for attribute in attributes {
            result += " \(attribute.name)=\"".utf8
            XMLTree.escape(attribute.bytes, into: &result)
            result.append(UInt8(ascii: "\""))
        }
        let hasText = !text.allSatisfy(\.isWhitespace)
        guard hasText || !children.isEmpty else { return result += "/>".utf8 }
        result += ">".utf8
        if hasText { XMLTree.escape(Array(text.utf8), into: &result) }
        for child in children { child.write(to: &result) }
        result += "</\(name)>".utf8
    }

    private static func escape(_ bytes: [UInt8], into result: inout [UInt8]) {
        for byte in bytes {
            switch Unicode.Scalar(byte) {
            case "&": result += "&amp;".utf8
            case "<": result += "&lt;".utf8
            case ">": result += "&gt;".utf8
            case "\"": result += "&quot;".utf8
            case "\n", "\r", "\t": result += "&#\(byte);".utf8
            default: result.append(byte)
            }
        }
    }
}
