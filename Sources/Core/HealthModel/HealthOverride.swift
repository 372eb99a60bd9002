/// An operator's correction of the rule tables: one `[[override]]` of the configuration.
package struct HealthOverride: Codable, Hashable, Sendable {
    package enum Effect: Codable, Hashable, Sendable {
        case ignore
        case cap(severity: Finding.Severity)
        /// Keyed by `thresholdKeys`, in the sensor's own unit.
        case thresholds(values: [String: Double])
    }

    /// In ascending order of their values.
    package static let thresholdKeys: [String] = [
        "lower_non_recoverable", "lower_critical", "lower_non_critical", "upper_non_critical", "upper_critical",
        "upper_non_recoverable",
    ]

    /// nil for every component.
    package var component: NamePattern?
    /// nil for every rule.
    package var rule: NamePattern?
    package var effect: Effect
    package var reason: String
    /// The keys of the components that `component` names by serial number or with their entity; nil for none.
    package var aliases: [String]?

    package init(component: String? = nil, rule: String? = nil, effect: Effect, reason: String) {
        self.component = component.map { NamePattern($0) }
        self.rule = rule.map { NamePattern($0) }
        self.effect = effect
        self.reason = reason
    }

    /// An id must match exactly: ids end in a sensor number, which a glob such as "FAN*1" would match by accident.
    package func selects(_ candidate: Component) -> Bool {
        component.map {
            $0.text == candidate.id || $0.matches(candidate.name) || candidate.kernelNames.contains($0.text)
                || aliases?.contains(candidate.key) == true
        } ?? true
    }

    /// A kernel name such as "sdc" can pass to another drive at a reboot.
    package var usesKernelName: Bool {
        guard let text: String = component?.text.lowercased() else { return false }
        let name: Substring = text.prefix { $0 != " " }
        return ["sd", "vd"].contains {
            name.hasPrefix($0) && name.dropFirst(2).count { $0.isLetter } <= 2 && !name.contains(where: \.isNumber)
        }
            || name.hasPrefix("nvme") && name.dropFirst(4).first?.isNumber == true
    }

    package func selects(rule id: String) -> Bool { rule?.matches(id) ?? true }

    /// `component "FAN[4-6]": ignore`
    package var summary: String {
        let selectors: [String?] = [component.map { "component \"\($0.text)\"" }, rule.map { "rule \"\($0.text)\"" }]
        let action: String =
            switch effect {
            case .ignore: "ignore"
            case .cap(let severity): "at most \(severity.rawValue)"
            case .thresholds(let values):
                Self.thresholdKeys.compactMap { key in values[key].map { "\(key) = \($0)" } }.joined(separator: ", ")
            }
        return "\(selectors.compactMap(\.self).joined(separator: ", ")): \(action)"
    }
}
