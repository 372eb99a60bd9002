package import HealthModel

extension Advice {
    /// For a log entry from before Forewarn's first look.
    static let forHistory: Advice = .thenClear("Replace the part, unless that was done since.")
    static let forLastCopy: Advice = .move(
        "Back up the data now, and replace the array's failed drive. Do not pull this drive before the array is rebuilt."
    )

    /// The structure behind a finding's sentence. A stored latch may have an earlier version's wording.
    package init(for finding: Finding) {
        let own: Advice? = RuleFacts(finding.rule).advice
        self =
            [.forHistory, .forLastCopy, own].compactMap(\.self).first { $0.text() == finding.advice }
            ?? (finding.latched ? own : nil) ?? Advice(finding.advice)
        if finding.latched, clear == nil { clear = .afterRepair }
    }
}
