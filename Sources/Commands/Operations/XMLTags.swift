/// Walks through the tags of a document that libxml2 wrote, as the CIB on disk is: attributes in quotes, no namespaces, and
/// nothing of interest in the text between tags. By hand, because the command would load libxml2 with 30 MB of ICU for it.
struct XMLTags {
    struct Tag: Equatable {
        let name: String
        /// Values as bytes: some are secrets.
        var attributes: [String: [UInt8]] = [:]
        /// `<a/>` opens and closes.
        var opens = true
        var closes = false

        func text(_ name: String) -> String? { attributes[name].map { String(decoding: $0, as: UTF8.self) } }
    }

    /// The document ends in the middle of a tag, or is none.
    struct Malformed: Error {}

    private var rest: ArraySlice<UInt8>

    init(_ document: [UInt8]) {
        rest = document[...]
    }

    /// The next tag; nil at the end of the document.
    mutating func next() throws(Malformed) -> Tag? {
        while let start = rest.firstIndex(of: UInt8(ascii: "<")) {
            rest = rest[(start + 1)...]
            if rest.starts(with: "!--".utf8) {
                try skip(past: "-->")
            } else if rest.starts(with: "?".utf8) || rest.starts(with: "!".utf8) {
                try skip(past: ">")
            } else {
                return try tag()
            }
        }
        return nil
    }

    private mutating func skip(past end: String) throws(Malformed) {
        while !rest.isEmpty {
            if rest.starts(with: end.utf8) {
                rest = rest.dropFirst(end.utf8.count)
                return
            }
            rest = rest.dropFirst()
        }
        throw Malformed()
    }

    private mutating func tag() throws(Malformed) -> Tag {
        let isEnd = take("/")
        var tag = Tag(name: try name(), opens: !isEnd, closes: isEnd)
        while true {
            rest = rest.drop(while: Self.isBlank)
            if take(">") { return tag }
            if take("/") {
                guard take(">"), !isEnd else { throw Malformed() }
                tag.closes = true
                return tag
            }
            let attribute = try name()
            guard take("="), let quote = rest.popFirst(), quote == UInt8(ascii: "\"") || quote == UInt8(ascii: "'"),
                let end = rest.firstIndex(of: quote), tag.attributes[attribute] == nil
            else { throw Malformed() }
            tag.attributes[attribute] = try Self.plain(rest[..<end])
            rest = rest[(end + 1)...]
        }
    }

    private mutating func take(_ character: Unicode.Scalar) -> Bool {
        guard rest.first == UInt8(ascii: character) else { return false }
        rest = rest.dropFirst()
        return true
    }

    private static func isBlank(_ byte: UInt8) -> Bool { [0x20, 0x09, 0x0A, 0x0D].contains(byte) }

    private mutating func name() throws(Malformed) -> String {
        let name = rest.prefix { !Self.isBlank($0) && !"=/><\"'".utf8.contains($0) }
        guard !name.isEmpty else { throw Malformed() }
        rest = rest[name.endIndex...]
        return String(decoding: name, as: UTF8.self)
    }

    /// With the five named references and the numeric ones resolved (XML 1.0, 4.1, 4.6).
    private static func plain(_ value: ArraySlice<UInt8>) throws(Malformed) -> [UInt8] {
        var result: [UInt8] = []
        var rest = value
        while let byte = rest.popFirst() {
            guard byte == UInt8(ascii: "&") else {
                result.append(byte)
                continue
            }
            guard let end = rest.firstIndex(of: UInt8(ascii: ";")) else { throw Malformed() }
            let reference = String(decoding: rest[..<end], as: UTF8.self)
            rest = rest[(end + 1)...]
            guard let scalar = scalar(reference) else { throw Malformed() }
            result.append(contentsOf: String(Character(scalar)).utf8)
        }
        return result
    }

    private static func scalar(_ reference: String) -> Unicode.Scalar? {
        switch reference {
        case "lt": return "<"
        case "gt": return ">"
        case "amp": return "&"
        case "quot": return "\""
        case "apos": return "'"
        default:
            guard reference.hasPrefix("#") else { return nil }
            let isHexadecimal = reference.hasPrefix("#x")
            return UInt32(reference.dropFirst(isHexadecimal ? 2 : 1), radix: isHexadecimal ? 16 : 10)
                .flatMap { Unicode.Scalar($0) }
        }
    }
}
