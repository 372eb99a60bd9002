internal import Glibc

/// SGR codes of ECMA-48.
package enum TextStyle: Int, Sendable {
    case bold = 1
    case red = 31
    case green = 32
    case yellow = 33
}

/// What the output device can show.
package struct Terminal: Equatable, Sendable {
    /// A pipe or a file: no colour, and lines are never wrapped, so that `grep` finds whole messages.
    package static let plain: Terminal = Terminal(columns: nil, rows: nil, hasColour: false)

    package var columns: Int?
    package var rows: Int?
    package var hasColour: Bool

    package init(columns: Int?, rows: Int?, hasColour: Bool) {
        self.columns = columns
        self.rows = rows
        self.hasColour = hasColour
    }

    /// Standard output at this moment. `TERM=dumb` is plain, and a non-empty `NO_COLOR` turns colour off.
    package static var standardOutput: Terminal {
        guard isatty(STDOUT_FILENO) == 1, variable("TERM") != "dumb" else { return .plain }
        var size: winsize = winsize()
        _ = ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size)
        // A serial console reports a size of zero.
        return Terminal(
            columns: size.ws_col > 0 ? Int(size.ws_col) : 80, rows: size.ws_row > 0 ? Int(size.ws_row) : 24,
            hasColour: variable("NO_COLOR").isEmpty)
    }

    package func styled(_ text: String, _ style: TextStyle?) -> String {
        guard hasColour, let style, !text.isEmpty else { return text }
        return "\u{1B}[\(style.rawValue)m\(text)\u{1B}[0m"
    }

    /// `label` followed by `text`, wrapped at spaces with a hanging indent. Control characters in `text` are replaced.
    package func paragraph(_ text: String, label: String = "", style: TextStyle? = nil) -> [String] {
        let clean: String = text.withoutControls
        let lines: [String] = columns.map { clean.wrapped(to: max(20, $0 - label.count)) } ?? [clean]
        return lines.enumerated().map { ($0 == 0 ? styled(label, style) : "".padded(to: label.count)) + $1 }
    }

    private static func variable(_ name: String) -> String { getenv(name).map { String(cString: $0) } ?? "" }
}
