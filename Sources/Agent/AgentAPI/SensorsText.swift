internal import HealthModel
package import TerminalText

/// `forewarn sensors`: current readings with their thresholds.
package enum SensorsText {
    /// - Parameter showsAll: otherwise a component with several values shows only temperatures and those with thresholds.
    package static func lines(_ sensors: SensorsDocument, showsAll: Bool, on terminal: Terminal = .plain) -> [String] {
        var table: TextTable = TextTable(header: ["COMPONENT", "STATUS", "READING", "WARNING", "CRITICAL"])
        var hidden: Int = 0
        for entry in sensors.components {
            let main: SensorsDocument.Value? = entry.values.first { $0.name == "input" }
            let states: String = entry.states.joined(separator: ", ")
            let isShort: Bool = main == nil && (1...24).contains(states.count)
            table.row(
                [entry.name, entry.verdict + (entry.fresh ? "" : " (stale)")]
                    + (main.map(cells) ?? [isShort ? states : "-"]),
                styles: [
                    1: entry.verdict == "failing" ? .red : entry.verdict == "healthy" && entry.fresh ? .green : .yellow
                ])
            for state in entry.states where !isShort && (showsAll || entry.values.isEmpty) {
                table.row(["", "", state])
            }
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
