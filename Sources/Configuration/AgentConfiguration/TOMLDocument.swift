import LinuxAccess
import TOMLKit

/// The only door to TOMLKit. It reports the place of a syntax error; its nodes do not tell where they stand, so that
/// places of values come from `SourceMap`.
enum TOMLDocument {
    static func parse(_ text: String) -> Result<[String: ConfigurationValue], ConfigurationProblem> {
        var typos: FatalTypos = FatalTypos(in: text, parse: read)
        return typos.first().map { .failure($0) } ?? read(text)
    }

    private static func read(_ text: String) -> Result<[String: ConfigurationValue], ConfigurationProblem> {
        do {
            return .success(convert(try TOMLTable(string: text)))
        } catch let error as TOMLParseError {
            let position = SourcePosition(line: error.source.begin.line, column: error.source.begin.column)
            let reason = Printable.clean(error.description, limit: 400)
            return .failure(
                ConfigurationProblem(
                    position: position, message: "This is not valid TOML: \(reason)\(hint(text, line: position.line))"))
        } catch {
            return .failure(ConfigurationProblem(position: .start, message: "This is not valid TOML."))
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

    private static func convert(_ table: TOMLTable) -> [String: ConfigurationValue] {
        var result: [String: ConfigurationValue] = [:]
        for (key, value) in table { result[key] = convert(value) }
        return result
    }

    private static func convert(_ value: any TOMLValueConvertible) -> ConfigurationValue {
        switch value.type {
        case .string: value.string.map { .text($0) } ?? .moment
        case .int: value.int.map { .integer($0) } ?? .moment
        case .double: value.double.map { .real($0) } ?? .moment
        case .bool: value.bool.map { .boolean($0) } ?? .moment
        case .array: .list(value.array.map { array in array.map { convert($0) } } ?? [])
        case .table: .table(value.table.map { convert($0) } ?? [:])
        case .date, .time, .dateTime: .moment
        }
    }
}

extension ConfigurationProblem: Error {}
