import CTOML
import LinuxAccess

/// A parsed TOML text. The only user of toml++.
struct TOMLDocument {
    private(set) var table: [String: ConfigurationValue] = [:]
    private(set) var sources: SourceMap = SourceMap()

    static func parse(_ text: String) -> Result<TOMLDocument, ConfigurationProblem> {
        if let problem: ConfigurationProblem = objection(to: text) { return .failure(problem) }
        let parsed: OpaquePointer = ctoml_parse(text, text.utf8.count)
        defer { ctoml_free(parsed) }
        var next: UnsafePointer<ctoml_node> = ctoml_nodes(parsed)
        guard next.pointee.kind != .error else {
            let position: SourcePosition = next.pointee.position
            let reason: String = Printable.clean(next.pointee.text.string, limit: 400)
            return .failure(
                ConfigurationProblem(
                    position: position, message: "This is not valid TOML: \(reason)\(hint(text, line: position.line))"))
        }
        var document: TOMLDocument = TOMLDocument()
        if case .table(let table) = document.read(&next, path: []) { document.table = table }
        return .success(document)
    }

    /// Takes one node and its children.
    private mutating func read(_ next: inout UnsafePointer<ctoml_node>, path: [String]) -> ConfigurationValue {
        let node: ctoml_node = next.pointee
        next += 1
        sources.positions[path] = node.position
        switch node.kind {
        case .text: return .text(node.text.string)
        case .integer: return .integer(Int(node.integer))
        case .real: return .real(node.real)
        case .boolean: return .boolean(node.integer != 0)
        case .moment, .error: return .moment
        case .array: return .list((0..<node.integer).map { read(&next, path: path + ["\($0)"]) })
        case .table:
            var table: [String: ConfigurationValue] = [:]
            for _ in 0..<node.integer {
                let key: String = next.pointee.key.string
                // No setting is deeper, and a dotted key can have thousands of parts.
                table[key] = read(&next, path: path.prefix(4) + [key])
            }
            return .table(table)
        }
    }

    private static func objection(to text: String) -> ConfigurationProblem? {
        if let offset = text.unicodeScalars.firstIndex(of: "\0") {
            let before = text.unicodeScalars[..<offset]
            let position = SourcePosition(
                line: before.count { $0 == "\n" } + 1, column: before.reversed().prefix { $0 != "\n" }.count + 1)
            return ConfigurationProblem(
                position: position, message: "There is a NUL here: remove it, or save the file as UTF-8.")
        }
        // The parser limits the depth of values but not of dotted keys, and goes down them by recursion.
        guard dotsOutsideComments(in: text) > 4096 else { return nil }
        return ConfigurationProblem(
            position: .start,
            message:
                "There are more than 4096 dots outside the comments of this file, which no configuration needs: is it the right file?"
        )
    }

    /// A number sign before a quotation mark may be inside a key, so only a line that begins with it counts as a comment then.
    private static func dotsOutsideComments(in text: String) -> Int {
        Array(text.utf8).split(separator: UInt8(ascii: "\n")).reduce(0) { count, line in
            guard line.first(where: { !" \t".utf8.contains($0) }) != UInt8(ascii: "#") else { return count }
            let tail: Int = line.lastIndex(where: "\"'".utf8.contains) ?? line.startIndex
            let end: Int = line[tail...].firstIndex(of: UInt8(ascii: "#")) ?? line.endIndex
            return count + line[..<end].count { $0 == UInt8(ascii: ".") }
        }
    }

    /// The corrected line, if its value is a text without quotation marks.
    private static func hint(_ text: String, line number: Int) -> String {
        let line: Substring? = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).dropFirst(
            max(0, number - 1)
        ).first
        let halves: [[Substring]] = (line ?? "").prefix { $0 != "#" }.split(separator: "=", maxSplits: 1).map {
            $0.split(whereSeparator: \.isWhitespace)
        }
        guard halves.map(\.count) == [1, 1], case (let key, let value) = (halves[0][0], halves[1][0]),
            !value.contains(where: "\"'[]{}@".contains), !["true", "false"].contains(value.lowercased()),
            Double(value) == nil,
            !key.contains("password")
        else { return "" }
        return Printable.clean(". A text needs quotation marks: \(key) = \"\(value)\"")
    }
}

extension ctoml_node {
    fileprivate var position: SourcePosition { SourcePosition(line: Int(line), column: Int(column)) }
}

extension ctoml_text {
    fileprivate var string: String {
        String(decoding: UnsafeRawBufferPointer(start: bytes, count: count), as: UTF8.self)
    }
}

extension ConfigurationProblem: Error {}
