/// Pacemaker's scores, as numbers. Text is never compared: "INFINITY", "+INFINITY" and "1000000" are one score.
package enum Score {
    package static let infinity: Int = 1_000_000

    /// As Pacemaker reads it: leading digits count, anything else is 0, and nothing exceeds INFINITY.
    package static func points(_ text: String) -> Int {
        switch text.lowercased() {
        case "infinity", "+infinity": return infinity
        case "-infinity": return -infinity
        default: break
        }
        var rest: Substring = text.drop(while: \.isWhitespace)
        let isNegative: Bool = rest.first == "-"
        if isNegative || rest.first == "+" { rest = rest.dropFirst() }
        let digits: Substring = rest.prefix { $0.isASCII && $0.isNumber }
        guard !digits.isEmpty else { return 0 }
        let magnitude: Int = min(Int(digits) ?? infinity, infinity)
        return isNegative ? -magnitude : magnitude
    }
}
