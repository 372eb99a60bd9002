/// Any JSON: a tool's output, or details whose keys depend on what they belong to.
package enum JSONValue: Equatable, Sendable {
    case null
    case bool(Bool)
    case integer(Int64)
    /// Beyond `Int64`, as the lower half of an encoded `Duration` may be.
    case unsigned(UInt64)
    case number(Double)
    case string(String)
    case array([JSONValue])
    case object([String: JSONValue])

    /// What is wrong, and at which byte.
    package struct SyntaxError: Error, Equatable, CustomStringConvertible {
        package var offset: Int
        package var description: String
    }

    package init(_ bytes: [UInt8]) throws(SyntaxError) {
        var parser = JSONParser(bytes)
        self = try parser.document()
    }

    package subscript(_ key: String) -> JSONValue? {
        if case .object(let members) = self { return members[key] }
        return nil
    }

    /// Member of a member: `tree["a", "b"]`.
    package subscript(_ first: String, _ second: String) -> JSONValue? { self[first]?[second] }

    package var array: [JSONValue] {
        if case .array(let items) = self { return items }
        return []
    }

    package var string: String? {
        if case .string(let text) = self { return text }
        return nil
    }

    package var bool: Bool? {
        if case .bool(let value) = self { return value }
        return nil
    }

    /// A number, or a string that holds nothing but one (nvme-cli quotes large counters, with or without separators).
    /// A separator stands before groups of three digits: "1,5" is none of these numbers.
    package var number: Double? {
        switch self {
        case .integer(let value): return Double(value)
        case .unsigned(let value): return Double(value)
        case .number(let value): return value
        case .string(let text):
            let groups = text.split(omittingEmptySubsequences: false) { $0 == "," || $0 == " " || $0 == "'" }
                .drop { $0.isEmpty }
            let tail = groups.dropFirst().filter { !$0.isEmpty }
            guard tail.allSatisfy({ $0.utf8.count == 3 && $0.utf8.allSatisfy { (0x30...0x39).contains($0) } })
            else { return nil }
            return Double(groups.joined()).flatMap { $0.isFinite ? $0 : nil }
        default: return nil
        }
    }

    /// A whole number that fits.
    package var integer: Int? { number.flatMap { Int(exactly: $0) } }

    /// Also of the words that the journal keeps in place of the two values.
    package var truth: Bool? {
        switch self {
        case .bool(let value): value
        case .string(let text): text == "true"
        default: nil
        }
    }

    package var strings: [String]? {
        guard case .array(let elements) = self else { return nil }
        return elements.compactMap(\.string)
    }
}

// MARK: - Codable

extension JSONValue: Codable {
    package init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        if container.decodeNil() {
            self = .null
        } else if let value = try? container.decode(Bool.self) {
            self = .bool(value)
        } else if let value = try? container.decode(Int64.self) {
            self = .integer(value)
        } else if let value = try? container.decode(UInt64.self) {
            self = .unsigned(value)
        } else if let value = try? container.decode(Double.self) {
            self = .number(value)
        } else if let value = try? container.decode(String.self) {
            self = .string(value)
        } else if let value = try? container.decode([JSONValue].self) {
            self = .array(value)
        } else {
            self = .object(try container.decode([String: JSONValue].self))
        }
    }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        switch self {
        case .null: try container.encodeNil()
        case .bool(let value): try container.encode(value)
        case .integer(let value): try container.encode(value)
        case .unsigned(let value): try container.encode(value)
        case .number(let value): try container.encode(value)
        case .string(let value): try container.encode(value)
        case .array(let value): try container.encode(value)
        case .object(let value): try container.encode(value)
        }
    }
}

// MARK: - Literals

extension JSONValue: ExpressibleByStringLiteral, ExpressibleByIntegerLiteral, ExpressibleByBooleanLiteral,
    ExpressibleByDictionaryLiteral, ExpressibleByArrayLiteral
{
    package init(stringLiteral value: String) { self = .string(value) }
    package init(integerLiteral value: Int64) { self = .integer(value) }
    package init(booleanLiteral value: Bool) { self = .bool(value) }
    package init(arrayLiteral elements: JSONValue...) { self = .array(elements) }
    package init(dictionaryLiteral elements: (String, JSONValue)...) {
        self = .object(Dictionary(elements) { _, last in last })
    }
}
