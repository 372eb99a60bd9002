package import HealthModel

/// One `[[override]]` of the configuration, and what it applies to now.
package struct OverrideDocument: Codable, Equatable, Sendable {
    package var component: String?
    package var rule: String?
    /// "ignore", "cap" or "thresholds".
    package var effect: String
    package var severity: Finding.Severity?
    package var thresholds: [String: Double]?
    package var reason: String
    package var summary: String
    /// Names of the components that `component` matches.
    package var components: [String]
    /// Ids of the findings that it ignores or caps.
    package var findings: [String]
    /// Why it matches nothing; nil if it matches.
    package var mismatch: String?

    package init(_ entry: HealthOverride, components: [String], findings: [String], mismatch: String?) {
        component = entry.component?.text
        rule = entry.rule?.text
        reason = entry.reason
        summary = entry.summary
        self.components = components
        self.findings = findings
        self.mismatch = mismatch
        switch entry.effect {
        case .ignore: effect = "ignore"
        case .cap(let cap):
            effect = "cap"
            severity = cap
        case .thresholds(let values):
            effect = "thresholds"
            thresholds = values
        }
    }

    var lines: [String] {
        var details: [String] = findings.map { "\(effect == "ignore" ? "hides" : "caps") [\($0)]" }
        if let mismatch {
            details.append("MATCHES NOTHING: \(mismatch); correct or remove it")
        } else if !components.isEmpty {
            details.insert("matches \(components.joined(separator: ", "))", at: 0)
        }
        return ["override  \(summary) (\(reason))"] + details.map { "            \($0)" }
    }
}
