internal import FoundationEssentials
internal import Glibc
package import HealthAssessment
internal import HealthModel
internal import LinuxAccess
internal import ReportFormats
internal import TerminalText

/// `forewarn scan`: runs each probe once as a child process, and evaluates the readings as `assess` does.
package struct ScanRun: Sendable {
    /// A slow BMC needs minutes for its first download of the sensor records.
    private static let timeout: Duration = .seconds(300)

    /// Beside this program, as in a build directory, or else where the package installs it.
    package static var installedProbe: String {
        let sibling: String = (KernelFile.linkTarget(ChildProcess.ownProgram) ?? "") + "-probe"
        return sibling.hasPrefix("/") && access(sibling, X_OK) == 0 ? sibling : "/usr/sbin/forewarn-probe"
    }

    private let program: String
    private let arguments: [String]
    private let cleared: ClearedLog

    /// - Parameters:
    ///   - configuration: nil for the installed file, or the defaults if there is none.
    ///   - cleared: the SEL records that do not count.
    package init(
        program: String = ScanRun.installedProbe, configuration: String? = nil, cleared: ClearedLog = .noDaemon
    ) {
        self.program = program
        self.cleared = cleared
        // The child runs in the root directory.
        let path: String? = configuration.map {
            $0.hasPrefix("/") ? $0 : "\(FileManager.default.currentDirectoryPath)/\($0)"
        }
        arguments = ["--once"] + (path.map { ["--config", $0] } ?? [])
    }

    /// - Returns: the exit code.
    package func run(format: AssessRun.Format, saveTo path: String?, print: (String) -> Void, log: (String) -> Void)
        async -> Int32
    {
        if isatty(STDERR_FILENO) == 1 { log("Reading the hardware; a slow BMC can take a minute.") }
        async let bmc: [ScanReport.Source] = read("bmc")
        async let disk: [ScanReport.Source] = read("disk")
        async let host: [ScanReport.Source] = read("host")
        async let raid: [ScanReport.Source] = read("raid")
        async let redfish: [ScanReport.Source] = read("redfish")
        let report: ScanReport = ScanReport(sources: await [bmc, disk, host, raid, redfish].flatMap(\.self))
        let gaps: [String] = ScanText.gaps(in: report, isRoot: geteuid() == 0)
        let events: ScanLog = ScanLog(report, cleared: cleared)
        let assessment: DocumentAssessment = DocumentAssessment(
            name: "scan", format: ScanReport.name, judgements: events.explained(SnapshotJudge.judge(report.readings)),
            message: gaps.isEmpty ? nil : gaps.joined(separator: " "))
        switch format {
        case .text: ScanText.lines(assessment, gaps: gaps, events: events, on: .standardOutput).forEach(print)
        case .json:
            AssessRecord.records(of: assessment).map(\.line).forEach(print)
            events.remedy(for: assessment.judgements).map(log)
        }
        if let path {
            if let failure = Self.save(ScanRedaction.redact(report), to: path) {
                log("Cannot save \(path): \(failure). Give --save a new file in a writable directory.")
                return EX_IOERR
            }
            log("Saved \(path) without serial numbers or addresses.")
        }
        return AssessOutcome(verdicts: [assessment.verdict], someNotJudged: false).rawValue
    }

    private func read(_ probe: String) async -> [ScanReport.Source] {
        let (end, complaint): (ChildEnd, String) = await start(probe)
        var problem: String =
            "The \(probe) probe gave no valid report. Run forewarn-probe \(probe) --once --pretty to see why."
        switch end {
        // Optional probes. The others report an invalid file; Redfish also exits so for an unusable password file.
        case .exited(EX_CONFIG, _) where probe == "raid" || probe == "redfish" && complaint.contains("not configured"):
            return []
        case .exited(_, []): if !complaint.isEmpty { problem = complaint }
        case .exited(_, let output):
            let reports: [ProbeReport]? = try? output.split(separator: 0x0A).map {
                try JSONDecoder().decode(ProbeReport.self, from: Data($0))
            }
            if let reports, !reports.isEmpty {
                return reports.map {
                    ScanReport.Source(
                        probe: $0.probe, outcome: $0.outcome, readings: $0.readings,
                        acknowledgedRecords: cleared.recordIDs(in: $0.readings))
                }
            }
        case .notStarted(let reason): problem = "\(reason) Reinstall the forewarn package."
        case .silent: problem = "The \(probe) probe timed out. Check dmesg for a hung device."
        case .signalled, .overlong: break
        }
        return [
            ScanReport.Source(probe: probe, outcome: ProbeOutcome(status: .failed, code: "no-report", message: problem))
        ]
    }

    /// A BMC's password file usually belongs to the probe's service user, and a probe accepts only its own user's or root's.
    private func start(_ probe: String) async -> (end: ChildEnd, complaint: String) {
        func run(_ path: String, _ prefix: [String]) async -> (end: ChildEnd, complaint: String) {
            await ChildProcess.runWithComplaint(
                path, prefix + [probe] + arguments, deadline: Self.timeout, outputLimit: 16 << 20)
        }
        let direct: (end: ChildEnd, complaint: String) = await run(program, [])
        guard case .exited(_, []) = direct.end, ["bmc", "redfish"].contains(probe), geteuid() == 0 else {
            return direct
        }
        let asService: (end: ChildEnd, complaint: String) = await run(
            "/usr/bin/setpriv", ["--reuid=forewarn-probe", "--regid=forewarn-probe", "--init-groups", program])
        guard case .exited(_, let output) = asService.end, !output.isEmpty else { return direct }
        return asService
    }

    /// Never replaces a file, and leaves no partial one.
    /// - Returns: why it failed.
    private static func save(_ report: ScanReport, to path: String) -> String? {
        guard let bytes = try? report.encoded() else { return "a reading is not a number" }
        guard let file = fopen(path, "wx") else { return String(cString: strerror(errno)) }
        let isWritten: Bool = fwrite(bytes, 1, bytes.count, file) == bytes.count
        if fclose(file) == 0, isWritten { return nil }
        defer { unlink(path) }
        return String(cString: strerror(errno))
    }
}
