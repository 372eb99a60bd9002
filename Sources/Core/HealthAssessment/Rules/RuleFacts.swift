package import HealthModel

/// What following a fault over time needs to know about its rule.
package struct RuleFacts: Sendable {
    /// Within a family, a higher rank is a worse state of the same fault.
    package let family: String
    package let rank: Int
    /// How long a part must be watched after a restart before the rule's silence means anything.
    package let window: Duration

    private static let all: [String: RuleFacts] = {
        let slow: [String] = TrendRules.derivedRows.map(\.id)
        let plain: [(String, RuleFacts)] = RuleBook.rows.map {
            ($0.id, RuleFacts($0, window: slow.contains($0.id) ? .seconds(86_400) : .zero))
        }
        let measured: [(String, RuleFacts)] = MeasurementBook.standard.rows.map {
            ($0.rule.id, RuleFacts($0.rule, window: WatchedCounter.all(in: [$0]).map(\.window).max() ?? .zero))
        }
        return Dictionary(plain + measured) { first, _ in first }
    }()

    package init(_ id: String) {
        let known: RuleFacts? = Self.all[id]
        (family, rank, window) = (known?.family ?? id, known?.rank ?? 0, known?.window ?? .zero)
    }

    /// These say that a part is not there.
    package static let missing: [String] = [ReadRules.vanishedPart.id, "drive.removed"]
    /// Only repeats a fault from before a restart.
    package static let unreadSinceFault: String = ReadRules.unreadSinceFault.id

    /// The BMC's own summary of a group, which repeats the fault of a member.
    package static func isAboutGroup(_ rule: String) -> Bool { rule.hasPrefix("redundancy.") }

    /// The finding is that its part cannot be read.
    package var isAboutAbsence: Bool { family == ReadRules.family || family == "drive.presence" }

    /// The rule and advice for a log entry that is worth knowing of, but no fault: a watchdog reset, an opened chassis.
    package static func advisory(for entry: SELEntry) -> (rule: String, advice: Advice)? {
        guard entry.direction != .deassertion, entry.eventTypeCode == EventType.sensorSpecific.rawValue else {
            return nil
        }
        guard let rule: Rule = RuleBook.rule(for: entry, subject: nil) else {
            return RuleBook.interpretationRule(known: false, entry.state).map {
                ($0.id, "Check the BMC's own log for details.")
            }
        }
        return rule.severity == .advisory ? (rule.id, rule.advice) : nil
    }

    private init(_ rule: Rule, window: Duration) {
        (family, rank, self.window) = (rule.family.isEmpty ? rule.id : rule.family, rule.rank, window)
    }
}
