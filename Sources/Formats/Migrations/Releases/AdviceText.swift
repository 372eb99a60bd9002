internal import HealthModel

/// Releases up to 0.4.0 stored a finding's advice as its text.
enum AdviceText {
    /// Rewrites the ending of the text to that of the next release.
    static func replacingEnd(_ old: String, with new: String) -> [Migration] {
        Migration.ofFindings { finding in
            guard let text: String = finding["advice"]?.string, text.hasSuffix(old) else { return }
            finding["advice"] = .string(text.dropLast(old.count) + new)
        }
    }

    /// Turns the wording of 0.4.0 into an `Advice`.
    @Sendable static func structure(_ finding: inout Migration.Members) {
        guard var repair: Substring = finding["advice"]?.string?[...] else { return }
        let move: String = "Move the workload away. "
        var advice: Migration.Members = ["needsMove": .bool(repair.hasPrefix(move))]
        if repair.hasPrefix(move) { repair.removeFirst(move.count) }
        for (end, clear) in [(afterRepair, "afterRepair"), (ifRemoved, "ifRemoved")] where repair.hasSuffix(end) {
            repair.removeLast(end.count)
            advice["clear"] = .string(clear)
        }
        advice["repair"] = .string(String(repair))
        finding["advice"] = .object(advice)
    }

    static let afterRepair: String = " After the repair, run forewarn clear."
    static let ifRemoved: String = " If it was removed on purpose, run forewarn clear."
}
