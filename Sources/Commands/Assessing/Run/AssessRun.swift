package import HealthAssessment
internal import HealthModel
internal import LinuxAccess
internal import ReportFormats

/// How `forewarn assess` ends (docs/reference/assess.md).
package enum AssessOutcome: Int32, Sendable {
    case healthy = 0
    case warning = 1
    case failing = 2
    case unknown = 3
    /// EX_USAGE of sysexits(3).
    case wrongUsage = 64
    /// EX_DATAERR: a file that is none of the known formats, or could not be read.
    case notJudged = 65

    /// A failing part is never hidden by a file beside it that nobody could read; such a file is never hidden by
    /// anything else.
    package init(verdicts: [Verdict], someNotJudged: Bool) {
        let worst = Verdict.ofRun(verdicts)
        if worst == .failing {
            self = .failing
        } else if someNotJudged || verdicts.isEmpty {
            self = .notJudged
        } else {
            self =
                switch worst {
                case .healthy: .healthy
                case .warning: .warning
                case .failing: .failing
                case .unknown: .unknown
                }
        }
    }
}

/// `forewarn assess FILE|DIR...`: finds the documents, judges each, prints it at once and forgets it.
package struct AssessRun {
    package enum Format: String, CaseIterable, Sendable {
        case text
        case json
    }

    /// Unread files that are named for each argument; the summary counts all of them.
    static let complaintLimit: Int = 20

    private let paths: [String]
    private let format: Format
    private let printLine: (String) -> Void
    private let complain: (String) -> Void

    /// - Parameters:
    ///   - paths: files, directories, or "-" for standard input.
    ///   - printLine: takes one line of the answer.
    ///   - complain: takes one sentence about a file that could not be judged.
    package init(
        paths: [String], format: Format, printLine: @escaping (String) -> Void,
        complain: @escaping (String) -> Void
    ) {
        self.paths = paths
        self.format = format
        self.printLine = printLine
        self.complain = { complain(Printable.clean($0, limit: 8192)) }
    }

    package func run() -> AssessOutcome {
        guard !paths.isEmpty else {
            complain("Name at least one file or directory, or - for standard input.")
            return .wrongUsage
        }
        let tallies = paths.map(assess(path:))
        let verdicts = tallies.flatMap(\.verdicts)
        let count = tallies.reduce(0) { $0 + $1.reportCount }
        let someNotJudged = tallies.contains { $0.hasRefusal || $0.reportCount == 0 }
        if format == .text, count > 1 {
            let worst = Verdict.ofRun(verdicts)
            printLine("\(count) files: \((worst == .healthy && someNotJudged ? .unknown : worst).rawValue)")
        }
        return AssessOutcome(verdicts: verdicts, someNotJudged: someNotJudged)
    }

    private func assess(path: String) -> PathTally {
        var tally = PathTally()
        var source = DocumentSource()
        var recordings: RedfishRecordings = RedfishRecordings()
        var idleLinks: IdleLinks = IdleLinks()
        // Held back until the rest of the sosreport has shown which links are in use.
        var linkReports: [DocumentAssessment] = []
        source.forEachEntry(at: path) { entry in
            guard case .found(let found, let role) = entry else {
                tally.isCollection = true
                return tally.addSkipped()
            }
            if role != .named { tally.isCollection = true }
            if role == .member, case .document(let document) = found, recordings.hold(document) { return }
            if role.isInSosreport, case .document(let document) = found { idleLinks.read(document) }
            let assessment: DocumentAssessment = found.assessment
            if role.isInSosreport, assessment.format != KernelLog.name,
                assessment.judgements.contains(where: Self.lacksOnlyCarrier)
            {
                return linkReports.append(assessment)
            }
            take(found, assessment, role: role, into: &tally)
        }
        for report in linkReports { take(report, without: idleLinks, into: &tally) }
        let loose: [ForeignDocument] = recordings.release { server in
            tally.add(server.verdict, role: .member)
            show(server)
        }
        for document in loose {
            take(.document(document), DocumentAssessment(of: document), role: .member, into: &tally)
        }
        if tally.reportCount + tally.unreadCount == 0 { complain("\(path) holds no file that could be evaluated.") }
        if tally.unreadCount > Self.complaintLimit {
            complain(
                "\(tally.unreadCount - Self.complaintLimit) more files of \(path) were not read; -o json lists all.")
        }
        if format == .text, tally.isCollection { printLine(tally.summary(of: path == "-" ? "standard input" : path)) }
        return tally
    }

    private static func lacksOnlyCarrier(_ link: ComponentJudgement) -> Bool {
        !link.findings.isEmpty && link.findings.allSatisfy { RuleName.lostLink.contains($0.rule) }
    }

    private func take(_ report: DocumentAssessment, without idle: IdleLinks, into tally: inout PathTally) {
        var rest: DocumentAssessment = report
        rest.removeJudgements { Self.lacksOnlyCarrier($0) && idle.contains($0.component, in: report.name) }
        guard !rest.judgements.isEmpty else { return tally.addSkipped() }
        tally.add(rest.verdict, role: .sosReport)
        if format == .json || rest.verdict != .healthy { show(rest) }
    }

    private func take(
        _ found: DocumentSource.Found, _ assessment: DocumentAssessment, role: FileRole, into tally: inout PathTally
    ) {
        let fileName = assessment.name.words(separatedBy: "/").last ?? ""
        if assessment.verdict == .unknown, !Self.matters(found, assessment, fileName: fileName, role: role) {
            tally.addSkipped(role.isInSosreport ? nil : fileName)
            if role.isInSosreport { return }
        } else if assessment.isRecognised {
            tally.add(assessment.verdict, role: role)
            if format == .text, role.isInSosreport, assessment.verdict == .healthy { return }
        } else {
            tally.addUnread(role: role)
            if tally.unreadCount <= Self.complaintLimit {
                complain(assessment.message ?? "\(assessment.name) could not be evaluated.")
            }
        }
        show(assessment)
    }

    /// Whether a file without a verdict may hold hardware information.
    private static func matters(
        _ found: DocumentSource.Found, _ assessment: DocumentAssessment, fileName: String, role: FileRole
    ) -> Bool {
        if case .log = found, role == .sosOther { return assessment.unread.contains(where: \.isHardware) }
        guard case .document(let document) = found else { return role != .sosIgnored && role != .sosOther }
        switch role {
        case .named: return true
        case .member:
            let names = [fileName, fileName.words(separatedBy: "-").joined(separator: "_")]
            return assessment.isRecognised || assessment.isHardwareReport || !document.tree.isEmpty
                || names.contains { [.health, .kernelLog].contains(FileRole.subject(ofFile: $0)) }
                || fileName.lowercased().hasAny(["smart", "ipmi", "raid", "mdstat", "zpool", "nvme"])
        case .sosReport:
            return !FileRole.saysNotApplicable(document) && !RoutineOutput.matches(document, fileName: fileName)
        // The log of an application is often copied in the middle of a line.
        case .sosOther where assessment.format == KernelLog.name: return assessment.unread.contains(where: \.isHardware)
        case .sosOther: return assessment.isHardwareReport || assessment.judgements.contains(where: \.isGarbled)
        case .sosIgnored: return false
        }
    }

    private func show(_ assessment: DocumentAssessment) {
        switch format {
        case .text: AssessText.lines(of: assessment).forEach(printLine)
        case .json: AssessRecord.records(of: assessment).forEach { printLine($0.line) }
        }
    }
}
