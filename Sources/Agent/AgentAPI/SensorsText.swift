internal import HealthModel
package import TerminalText

/// `forewarn sensors`: current readings with their thresholds.
package enum SensorsText {
    /// Long states wrap, so that they do not push the thresholds off the screen.
    private static let readingColumn: Terminal = Terminal(columns: 20, rows: nil, hasColour: false)

    /// - Parameter showsAll: otherwise a component with several values shows only temperatures and those with thresholds.
    package static func lines(_ sensors: SensorsDocument, showsAll: Bool, on terminal: Terminal = .plain) -> [String] {
        var table: TextTable = TextTable(header: ["COMPONENT", "STATUS", "READING", "WARNING", "CRITICAL", "ID"])
        var hidden: Int = 0
        for entry in sensors.components {
            let main: SensorsDocument.Value? = entry.values.first { $0.name == "input" }
            let stateText: String = main == nil || showsAll ? entry.states.joined(separator: ", ") : ""
            let states: [String] = stateText.isEmpty ? [] : readingColumn.paragraph(stateText)
            let readings: [[String]] = (main.map { [cells($0)] } ?? []) + states.map { [$0] }
            let isStale: Bool = !entry.fresh && !(entry.values.isEmpty && entry.states.isEmpty)
            let style: TextStyle =
                entry.verdict == "failing" ? .red : entry.verdict == "healthy" && !isStale ? .green : .yellow
            let first: [String] = Array(((readings.first ?? []) + ["", "", ""]).prefix(3))
            let name: String = entry.names.title
            table.row([name, entry.verdict + (isStale ? " (stale)" : "")] + first + [entry.id], styles: [1: style])
            for reading in readings.dropFirst() { table.row(["", ""] + reading) }
            if let serial: String = entry.part?.serial { table.row(["  serial", "", serial]) }
            for value in entry.values where value != main {
                if showsAll || value.thresholds != nil || value.unit == .celsius {
                    table.row(["  \(value.name)", ""] + cells(value))
                } else {
                    hidden += 1
                }
            }
        }
        return table.lines(on: terminal) + (hidden > 0 ? ["", "Add --all for \(hidden) more without thresholds."] : [])
    }

    private static func cells(_ value: SensorsDocument.Value) -> [String] {
        let limits: SensorThresholds? = value.thresholds
        return [
            number(value.value) + symbol(value.unit), range(limits?.lowerNonCritical, limits?.upperNonCritical),
            range(
                limits?.lowerCritical ?? limits?.lowerNonRecoverable,
                limits?.upperCritical ?? limits?.upperNonRecoverable),
        ]
    }

    private static func range(_ low: Double?, _ high: Double?) -> String {
        let parts: [String] = [low.map { "<" + number($0) }, high.map { ">" + number($0) }].compactMap(\.self)
        return parts.isEmpty ? "-" : parts.joined(separator: " ")
    }

    /// At most three decimals.
    static func number(_ value: Double) -> String {
        let rounded: Double = abs(value) < 1e12 ? (value * 1000).rounded() / 1000 : value.rounded()
        return Int128(exactly: rounded).map { String($0) } ?? String(rounded)
    }

    private static func symbol(_ unit: QuantityUnit) -> String {
        switch unit {
        case .celsius: " C"
        case .volts: " V"
        case .amperes: " A"
        case .watts: " W"
        case .rpm: " RPM"
        case .percent: " %"
        case .hours: " h"
        case .seconds: " s"
        case .bytes, .dBm, .megabitsPerSecond: " \(unit.rawValue)"
        case .count, .none: ""
        }
    }
}
