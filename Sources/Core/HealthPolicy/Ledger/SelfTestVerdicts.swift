internal import HealthModel

extension DecisionLedger {
    /// The rules that speak of the medium. A test that reads it says nothing of a cable, a path, heat or wear.
    package static let rulesOfTheMedium: Set<String> = [
        "drive.pending-sectors", "drive.pending-sectors-many", "drive.offline-uncorrectable",
        "drive.reallocated-sectors", "drive.reallocated-sectors-many", "drive.reallocated-sectors-growing",
        "drive.reported-uncorrectable", "drive.reported-uncorrectable-growing", "drive.kernel-medium-error",
        "drive.self-test-failed", "drive.smart-failed", "drive.prefail-threshold", "drive.predictive-failure",
        "drive.forecast", "nvme.media-errors", "nvme.media-errors-growing", "nvme.reliability-degraded",
        "scsi.grown-defects", "scsi.grown-defects-many", "scsi.uncorrected-growing",
    ]

    /// What the tests that ran since say of the entries that nobody has judged: true if one found a fault, false if one of
    /// the whole surface passed on every drive of the entry and nothing that called for it is found any more. That takes
    /// causes among `rulesOfTheMedium`, none of which came again before the test: one test is one verdict on a rule.
    /// - Parameters:
    ///   - tests: of a component, by its id.
    ///   - standing: ids of findings that stand.
    package func diagnosed(
        by tests: (String) -> DriveTests?, standing: Set<String>
    ) -> [(number: Int, verdict: Verdict)] {
        allEntries.compactMap { entry in
            guard entry.verdict == nil, let marks = entry.testMarks, !marks.isEmpty else { return nil }
            let known = marks.compactMap { mark in tests(mark.key).map { (since: mark.value, tests: $0) } }
            // The hour of the decision itself is neither before nor after it.
            if known.contains(where: { ($0.tests.failedAt ?? -1) > $0.since }) { return (entry.number, .trueAlarm) }
            let isOfMedia = entry.causes.allSatisfy { cause in
                Self.rulesOfTheMedium.contains(String(cause.prefix { $0 != "/" }))
                    && marks.keys.contains { cause.hasSuffix("/\(ComponentKind.drive.rawValue)/\($0)") }
            }
            guard isOfMedia, known.count == marks.count, standing.isDisjoint(with: entry.causes),
                known.allSatisfy({ ($0.tests.passedAt ?? -1) > $0.since }), !cameAgain(entry)
            else { return nil }
            return (entry.number, .falseAlarm)
        }
    }

    private func cameAgain(_ entry: Entry) -> Bool {
        allEntries.contains {
            $0.number > entry.number && !$0.rules.isEmpty && $0.causes.contains(where: entry.causes.contains)
        }
    }
}
