import HealthModel
import LinuxAccess

/// Reads and checks one `[[override]]` table.
struct OverrideReader {
    static let section: String = "override"
    private static let limit: (overrides: Int, characters: Int) = (128, 256)
    private static let keys: [String] =
        ["component", "rule", "ignore", "max_severity", "reason"] + HealthOverride.thresholdKeys

    private let table: [String: ConfigurationValue]
    /// A nil key stands for the table as a whole.
    private var problems: [(key: String?, message: String)] = []

    private init(_ table: [String: ConfigurationValue]) {
        self.table = table
    }

    static func read(_ value: ConfigurationValue?, reportingTo reader: inout ConfigurationReader) -> [HealthOverride] {
        guard let value else { return [] }
        let form = "Begin each override with [[override]], in double brackets, and write its keys below."
        guard case .list(let items) = value else {
            reader.report([section], form)
            return []
        }
        guard items.count <= limit.overrides else {
            reader.report([section], "There are more than \(limit.overrides) overrides: combine them with globs.")
            return []
        }
        return items.enumerated().compactMap { index, item in
            guard case .table(let table) = item else {
                reader.report([section], form)
                return nil
            }
            var one = OverrideReader(table)
            let entry = one.read()
            for (key, message) in one.problems {
                reader.report([section, "\(index)"] + (key.map { [$0] } ?? []), message)
            }
            return entry
        }
    }

    private mutating func read() -> HealthOverride? {
        for key in table.keys.sorted() where !Self.keys.contains(key) {
            let hint =
                NearestName.of(key, among: Self.keys).map { "did you mean `\($0)`?" }
                ?? "its keys are \(Self.keys.joined(separator: ", "))."
            problems.append((key, "Unknown key `\(Printable.clean(key))` in [[override]]: \(hint)"))
        }
        let (component, rule, reason) = (text("component"), text("rule"), text("reason"))
        if table["reason"] == nil {
            problems.append((nil, "This override has no `reason`: add one, which forewarn status will show."))
        }
        if rule?.contains("/") == true {
            problems.append(("rule", "`rule` is the part of a finding's id before the first slash: remove the rest."))
        }
        let selectsAll = ["component", "rule"].allSatisfy { key in
            guard case .text(let pattern) = table[key] else { return table[key] == nil }
            return !pattern.isEmpty && NamePattern(pattern).matchesEverything
        }
        if selectsAll {
            problems.append((nil, "This override would apply to everything: name a `component`, a `rule` or both."))
        }
        guard let effect = effect(), let reason else { return nil }
        return HealthOverride(component: component, rule: rule, effect: effect, reason: reason)
    }

    private mutating func effect() -> HealthOverride.Effect? {
        let hasThresholds = HealthOverride.thresholdKeys.contains { table[$0] != nil }
        switch (table["ignore"], table["max_severity"], hasThresholds) {
        case (.boolean(true), nil, false): return .ignore
        case (.some, nil, false):
            problems.append(("ignore", "`ignore` must be true, without quotes: to end an override, remove it."))
        case (nil, let value?, false):
            if case .text(let word) = value, let severity = Finding.Severity(rawValue: word), severity < .failed {
                return .cap(severity: severity)
            }
            problems.append(("max_severity", #"`max_severity` must be "advisory", "degraded" or "failing"."#))
        case (nil, nil, true): return thresholds()
        default:
            problems.append(
                (
                    nil,
                    "An override needs exactly one of `ignore`, `max_severity`, or thresholds such as `upper_critical`."
                ))
        }
        return nil
    }

    private mutating func thresholds() -> HealthOverride.Effect {
        if table["rule"] != nil {
            problems.append(("rule", "Thresholds belong to a sensor: remove `rule` and name a `component`."))
        }
        var values: [String: Double] = [:]
        var previous: (key: String, number: Double)?
        for key in HealthOverride.thresholdKeys {
            switch table[key] {
            case nil: break
            case .integer(let number): values[key] = Double(number)
            case .real(let number) where number.isFinite: values[key] = number
            default: problems.append((key, "`\(key)` must be a finite number, without quotes or a unit."))
            }
            guard let number = values[key] else { continue }
            if let previous, number <= previous.number {
                problems.append((key, "`\(key)` must be greater than `\(previous.key)`."))
            }
            previous = (key, number)
        }
        return .thresholds(values: values)
    }

    /// On one line and without surrounding blanks, as a name copied from a table has them.
    private mutating func text(_ key: String) -> String? {
        guard let value = table[key] else { return nil }
        guard case .text(let raw) = value else {
            problems.append((key, "`\(key)` must be a string, not \(value.typeName)."))
            return nil
        }
        var text = raw.drop(while: \.isWhitespace)
        while text.last?.isWhitespace == true { text.removeLast() }
        guard (1...Self.limit.characters).contains(text.unicodeScalars.count) else {
            problems.append((key, "`\(key)` must have 1 to \(Self.limit.characters) characters."))
            return nil
        }
        return Printable.clean(
            text.split(whereSeparator: \.isNewline).joined(separator: " "), limit: Self.limit.characters * 4)
    }
}
