internal import HealthModel
internal import LinuxAccess

/// Draws a series for a terminal of 80 columns, without colour.
struct TerminalPlot {
    static let overviewHeader: String = "TREND                    MIN      MAX     MEAN  READING"
    private static let width: Int = 56
    private static let height: Int = 12

    private let history: HistoryDocument

    init(_ history: HistoryDocument) {
        self.history = history
    }

    var overviewRow: String {
        let blocks: [Character] = Array("▁▂▃▄▅▆▇█")
        guard let range else { return pad("no readings", 46) + "  " + title }
        let trend: [Character] = columns(19).map { $0.map { blocks[level($0.upperBound, range, blocks.count)] } ?? " " }
        let values: [String] = [range.lowerBound, range.upperBound, mean].map { pad(number($0), 9) }
        return String(trend) + values.joined() + "  " + title
    }

    /// Each column spans its lowest and highest reading, so a short peak stays visible in a year.
    var lines: [String] {
        guard let range else { return ["\(title): no readings in this period"] }
        let limits: [(name: String, value: Double)] = limits(near: range)
        let scale: ClosedRange<Double> = limits.reduce(range) { $0.including($1.value...$1.value) }
        let rows: Int = scale.lowerBound == scale.upperBound ? 1 : Self.height
        let bars: [ClosedRange<Int>?] = columns(Self.width).map { column in
            column.map { level($0.lowerBound, scale, rows)...level($0.upperBound, scale, rows) }
        }
        var lines: [String] = [
            "\(title): min \(number(range.lowerBound)), max \(number(range.upperBound)), mean \(number(mean))"
        ]
        for row in (0..<rows).reversed() {
            let limit = limits.first { level($0.value, scale, rows) == row }
            let label: Double? = row == 0 ? scale.lowerBound : row == rows - 1 ? scale.upperBound : nil
            var cells: [Character] = bars.map { $0?.contains(row) == true ? "█" : limit == nil ? " " : "╌" }
            while cells.last == " " { cells.removeLast() }
            let legend: String = limit.map { " \($0.name) \(number($0.value))" } ?? ""
            lines.append(pad(label.map(number) ?? "", 7) + " ┤" + String(cells) + legend)
        }
        return lines + [
            pad("└", 9) + String(repeating: "─", count: Self.width),
            pad(history.from.utcText, 29) + pad(history.to.utcText, Self.width - 20),
        ]
    }

    private var title: String {
        let series: Series = history.series
        let quantity: String = series.quantity == "input" ? "" : " \(series.quantity)"
        let unit: String = ["none", "count"].contains(series.unit) ? "" : " (\(series.unit))"
        return Printable.clean(
            series.names.title + (series.serial.map { ", serial \($0)," } ?? "").dropLast(quantity.isEmpty ? 1 : 0)
                + quantity + unit)
    }

    private var mean: Double { history.points.reduce(0) { $0 + $1.mean / Double(history.points.count) } }
    private var range: ClosedRange<Double>? { columns(1)[0] }

    /// Omits a threshold so far away that it would flatten the curve.
    private func limits(near range: ClosedRange<Double>) -> [(name: String, value: Double)] {
        let limits: SensorThresholds? = history.series.thresholds
        let reach: Double = 3 * max(abs(range.lowerBound), abs(range.upperBound))
        let all: [(String, Double?)] = [
            ("critical", limits?.upperCritical), ("critical", limits?.lowerCritical),
            ("warning", limits?.upperNonCritical), ("warning", limits?.lowerNonCritical),
        ]
        return all.compactMap { name, value in value.flatMap { abs($0) <= reach ? (name, $0) : nil } }
    }

    private func columns(_ count: Int) -> [ClosedRange<Double>?] {
        func column(_ time: Int) -> Int {
            min(max((time - history.from) * count / (history.to - history.from), 0), count - 1)
        }
        var columns: [ClosedRange<Double>?] = Array(repeating: nil, count: count)
        for point in history.points {
            for index in column(point.time)...column(point.time + history.stepSeconds - 1) {
                columns[index] = columns[index]?.including(point.min...point.max) ?? point.min...point.max
            }
        }
        return columns
    }

    private func level(_ value: Double, _ scale: ClosedRange<Double>, _ levels: Int) -> Int {
        let share: Double = (value - scale.lowerBound) / (scale.upperBound - scale.lowerBound)
        return share.isFinite ? Int((share * Double(levels - 1)).rounded()) : 0
    }

    private func number(_ value: Double) -> String {
        let prefixes: [(Double, String)] = [(1e12, "T"), (1e9, "G"), (1e6, "M")]
        let (factor, prefix): (Double, String) = prefixes.first { abs(value) >= $0.0 } ?? (1, "")
        let scaled: Double = value / factor
        let precision: Double = abs(scaled) >= 100 ? 1 : abs(scaled) >= 1 ? 100 : 10_000
        let rounded: Double = (scaled * precision).rounded() / precision
        return (Int(exactly: rounded).map(String.init) ?? String(rounded)) + prefix
    }

    private func pad(_ text: String, _ width: Int) -> String {
        String(repeating: " ", count: Swift.max(0, width - text.count)) + text
    }
}

extension ClosedRange {
    fileprivate func including(_ other: ClosedRange) -> ClosedRange {
        Swift.min(lowerBound, other.lowerBound)...Swift.max(upperBound, other.upperBound)
    }
}
