internal import HealthAssessment
internal import LinuxAccess
internal import ReportFormats

/// Counts what was found behind one command-line argument.
struct PathTally {
    /// The argument is a directory or an archive.
    var isCollection: Bool = false
    private(set) var unreadCount: Int = 0
    /// Outside a sosreport, a file that was not read makes the exit code 65.
    private(set) var hasRefusal: Bool = false
    private var looseVerdicts: [Verdict] = []
    private var sosVerdicts: [Verdict] = []
    private var hasSosGap: Bool = false
    private var skippedCount: Int = 0
    private var skippedNames: [String] = []

    var reportCount: Int { looseVerdicts.count + sosVerdicts.count }

    /// A sosreport counts as one document: what is unknown in it prevents "healthy" but does not mask a warning.
    var verdicts: [Verdict] {
        guard !sosVerdicts.isEmpty || hasSosGap else { return looseVerdicts }
        let worst = Verdict.ofDocument(sosVerdicts)
        return looseVerdicts + [worst == .healthy && (hasSosGap || sosVerdicts.contains(.unknown)) ? .unknown : worst]
    }

    mutating func add(_ verdict: Verdict, role: FileRole) {
        if role.isInSosreport { sosVerdicts.append(verdict) } else { looseVerdicts.append(verdict) }
    }

    mutating func addUnread(role: FileRole) {
        unreadCount += 1
        if role.isInSosreport { hasSosGap = true } else { hasRefusal = true }
    }

    mutating func addSkipped(_ name: String? = nil) {
        skippedCount += 1
        if let name, skippedNames.count < 5 { skippedNames.append(name) }
    }

    func summary(of path: String) -> String {
        let all = looseVerdicts + sosVerdicts
        let counts = [Verdict.failing, .unknown, .warning, .healthy].filter(all.contains)
            .map { verdict in "\(all.count { $0 == verdict }) \(verdict.rawValue)" }
        let names = skippedNames + (skippedCount > skippedNames.count ? ["..."] : [])
        return Printable.clean(
            "\(path): \(reportCount) assessed\(counts.isEmpty ? "" : " (\(counts.joined(separator: ", ")))"), "
                + "\(unreadCount) not read, \(skippedCount) skipped as not hardware reports"
                + (skippedNames.isEmpty ? "" : " (\(names.joined(separator: ", ")))"), limit: 2048)
    }
}
