extension String {
    /// With trailing spaces up to `width`; never shortened.
    package func padded(to width: Int) -> String { self + String(repeating: " ", count: Swift.max(0, width - count)) }

    /// With a space in place of every character that could move the cursor, start an escape sequence or reorder a line.
    package var withoutControls: String {
        String(
            UnicodeScalarView(
                unicodeScalars.map { (scalar: Unicode.Scalar) -> Unicode.Scalar in
                    switch scalar.value {
                    case ..<0x20, 0x7F...0x9F, 0x2028...0x202E, 0x2066...0x2069: " "
                    default: scalar
                    }
                }))
    }

    /// Broken at spaces. A word longer than `width` stays whole, so that a path or an ID can be copied.
    func wrapped(to width: Int) -> [String] {
        var lines: [String] = []
        var line: String = ""
        for word in split(separator: " ") {
            if !line.isEmpty, line.count + 1 + word.count > width {
                lines.append(line)
                line = ""
            }
            line += line.isEmpty ? word : " " + word
        }
        return lines + [line]
    }
}
