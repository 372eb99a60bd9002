internal import AgentAPI
internal import FoundationEssentials
internal import Glibc
internal import HealthModel
internal import LinuxAccess

/// `forewarn history`. It reads the file directly, so it also works on a copy and while the services are down.
package struct HistoryCommand {
    package enum Format: String, CaseIterable, Sendable {
        case text, csv, json
    }

    package static let defaultPath: String = "/var/lib/forewarn-monitor/history.sqlite"

    private let path: String
    private let component: String?
    private let quantity: String?
    private let period: Period
    private let format: Format

    package init(path: String, component: String?, quantity: String?, period: Period, format: Format) {
        self.path = path
        self.component = component
        self.quantity = quantity
        self.period = period
        self.format = format
    }

    /// - Returns: the exit code.
    package func run() -> Int32 {
        let output: ResultOutput = ResultOutput()
        do {
            try write(now: time(nil), to: output.line)
            return output.end(0, program: "forewarn")
        } catch {
            StandardStream.error.line("forewarn: " + Printable.clean(error.description, limit: 2000))
            return 1
        }
    }

    func write(now: Int, to print: (String) -> Void) throws(HistoryError) {
        guard access(path, R_OK) == 0 else {
            throw HistoryError(
                description: "\(path): \(String(cString: strerror(errno))). forewarn-monitor records the history: "
                    + "check `systemctl status forewarn-monitor`, or name another file with --file.")
        }
        do {
            let file: HistoryFile = try HistoryFile(path: path, writable: false)
            let selected: [Series] = select(from: try file.allSeries(hint: component))
            // So many at a time take 6 MB at most.
            for start in stride(from: 0, to: selected.count, by: 128) {
                let batch: [Series] = Array(selected[start...].prefix(128))
                for (index, history) in try file.histories(of: batch, period, until: now).enumerated() {
                    lines(history, isFirst: start + index == 0).forEach(print)
                }
            }
            if !selected.isEmpty { return }
        } catch {
            throw HistoryError(
                description: "\(path) cannot be read: \(error). Check --file. If the history is damaged, "
                    + "move it away; forewarn-monitor starts a new one within five minutes.")
        }
        let wanted: String = [component, quantity].compactMap(\.self).joined(separator: " ")
        throw HistoryError(description: "No recorded reading matches '\(wanted)'. `forewarn history` lists them all.")
    }

    /// A whole name, ID or kind wins over part of a name: "FAN 1" does not select "FAN 10".
    private func select(from all: [Series]) -> [Series] {
        let candidates: [Series] = all.filter { quantity == nil || $0.quantity == quantity }
        guard let wanted: String = component?.lowercased() else { return candidates }
        let exact: [Series] = candidates.filter {
            $0.names.includes(wanted) || $0.kind.lowercased() == wanted
        }
        return exact.isEmpty ? candidates.filter { $0.names.title.lowercased().contains(wanted) } : exact
    }

    private func lines(_ history: HistoryDocument, isFirst: Bool) -> [String] {
        switch format {
        case .text where component == nil:
            return (isFirst ? [TerminalPlot.overviewHeader] : []) + [TerminalPlot(history).overviewRow]
        case .text: return (isFirst ? [] : [""]) + TerminalPlot(history).lines
        case .csv:
            let series: Series = history.series
            let labels: String = [series.component, series.id, series.quantity, series.unit].map(Self.csvField)
                .joined(separator: ",")
            return (isFirst ? ["time,component,id,quantity,unit,min,mean,max"] : [])
                + history.points.map { "\($0.time.utcText),\(labels),\($0.min),\($0.mean),\($0.max)" }
        case .json:
            let encoder: JSONEncoder = JSONEncoder()
            encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
            return [String(decoding: (try? encoder.encode(history)) ?? Data(), as: UTF8.self)]
        }
    }

    /// Quoted as in RFC 4180. An apostrophe keeps a spreadsheet from evaluating a name such as "+12V".
    private static func csvField(_ text: String) -> String {
        let scalars: String.UnicodeScalarView = Printable.clean(text).unicodeScalars
        let isFormula: Bool = scalars.first { $0 != " " }.map("=+-@".unicodeScalars.contains) ?? false
        return "\"" + (isFormula ? "'" : "") + scalars.map { $0 == "\"" ? "\"\"" : String($0) }.joined() + "\""
    }
}

extension Int {
    /// Seconds since 1970 in ISO 8601.
    var utcText: String { Date(timeIntervalSince1970: Double(self)).formatted(.iso8601) }
}
