/// A table for a terminal. Each column is as wide as its widest cell, and control characters in cells are replaced.
package struct TextTable: Sendable {
    package enum Alignment: Sendable {
        case left
        /// The first column left and the others right, for numbers.
        case numeric
    }

    private struct Row {
        let cells: [String]
        let styles: [Int: TextStyle]
    }

    private var rows: [Row] = []
    private let alignment: Alignment

    /// - Parameter header: empty for a table without one.
    package init(header: [String] = [], rows: [[String]] = [], alignment: Alignment = .left) {
        self.alignment = alignment
        for cells in (header.isEmpty ? [] : [header]) + rows { row(cells) }
    }

    /// - Parameter styles: by column.
    package mutating func row(_ cells: [String], styles: [Int: TextStyle] = [:]) {
        rows.append(Row(cells: cells.map(\.withoutControls), styles: styles))
    }

    package func lines(on terminal: Terminal = .plain) -> [String] {
        let widths: [Int] = (0..<(rows.map(\.cells.count).max() ?? 0)).map { column in
            rows.map { $0.cells.count > column ? $0.cells[column].count : 0 }.max() ?? 0
        }
        return rows.map { row in
            var line: String = row.cells.enumerated().map { column, cell in
                let blank: String = "".padded(to: widths[column] - cell.count)
                let text: String = terminal.styled(cell, row.styles[column])
                return alignment == .numeric && column > 0 ? blank + text : text + blank
            }.joined(separator: "  ")
            while line.last == " " { line.removeLast() }
            return line
        }
    }
}
