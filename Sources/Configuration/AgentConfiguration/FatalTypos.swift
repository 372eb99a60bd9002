/// Finds the mistakes on which toml++ aborts the process: a header such as `[#node]`, and `}` as an element of an array.
///
/// The same characters are valid in strings and comments, so the parser is asked about the text before each suspect.
struct FatalTypos {
    typealias Parser = (String) -> Result<[String: ConfigurationValue], ConfigurationProblem>

    private let bytes: [UInt8]
    private let parse: Parser
    /// Bytes left for those trials. A suspect beyond it counts as a mistake.
    private var budget: Int = 8 << 20

    init(in text: String, parse: @escaping Parser) {
        bytes = Array(text.utf8)
        self.parse = parse
    }

    mutating func first() -> ConfigurationProblem? {
        for (number, line) in bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).enumerated()
        {
            func problem(at index: Int, _ text: String) -> ConfigurationProblem {
                ConfigurationProblem(
                    position: SourcePosition(line: number + 1, column: index - line.startIndex + 1),
                    message: "This is not valid TOML: \(text)")
            }
            if let index: Int = invalidHeader(line) {
                return problem(at: index, "a section's name must follow the bracket, as in [node].")
            }
            if let index: Int = braceInArray(line) { return problem(at: index, "a list must end with ], not with }.") }
        }
        return nil
    }

    private mutating func invalidHeader(_ line: ArraySlice<UInt8>) -> Int? {
        let start: ArraySlice<UInt8> = line.drop(while: " \t\u{FEFF}".utf8.contains)
        guard start.starts(with: "[".utf8) else { return nil }
        let name: ArraySlice<UInt8> = start.dropFirst(start.starts(with: "[[".utf8) ? 2 : 1).drop(
            while: " \t".utf8.contains)
        let first: Character = Character(Unicode.Scalar(name.first ?? 0))
        if first.isASCII, first.isLetter || first.isNumber || "_-\"']".contains(first) { return nil }
        return budget < 0 || error(before: line.startIndex, adding: "") == nil ? name.startIndex : nil
    }

    private mutating func braceInArray(_ line: ArraySlice<UInt8>) -> Int? {
        for index in line.indices where line[index] == UInt8(ascii: "}") {
            guard line[..<index].last(where: { !" \t".utf8.contains($0) }).map("[,".utf8.contains) ?? true else {
                continue
            }
            // Only an array both lacks its end here and objects to a value that is none.
            if budget < 0
                || error(before: index, adding: "")?.contains("parsing array") == true
                    && error(before: index, adding: "?")?.contains("parsing value") == true
            {
                return index
            }
        }
        return nil
    }

    private mutating func error(before index: Int, adding suffix: String) -> String? {
        budget -= index
        guard case .failure(let problem) = parse(String(decoding: bytes[..<index], as: UTF8.self) + suffix) else {
            return nil
        }
        return problem.message
    }
}
