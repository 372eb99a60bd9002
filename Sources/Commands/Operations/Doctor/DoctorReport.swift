internal import AgentAPI
internal import FoundationEssentials
internal import HealthModel
internal import TerminalText

/// The answer of `forewarn doctor`.
struct DoctorReport {
    private struct Row: Encodable {
        let status: Check.Status
        let check: CheckCode
        let subject: String
        let message: String
        let commands: [String]
        let affects: Check.Effect
    }

    private struct Document: Encodable {
        let schema: String = "forewarn.doctor/1"
        let results: [Row]
        let ready: Bool
        let crashRecovery: FailoverOutlook.State
        let evacuation: FailoverOutlook.State
        let standalone: Bool
    }

    /// Worst first.
    let results: [Check]
    /// No check failed, and failover was simulated.
    let ready: Bool
    let crashRecovery: FailoverOutlook.State
    let evacuation: FailoverOutlook.State
    /// There is no failover, and `ready` means that a fault would be reported.
    let standalone: Bool

    init(_ diagnoses: [Check], isStandalone: Bool = false) {
        standalone = isStandalone
        var seen: Set<[String]> = []
        let unique = diagnoses.filter { seen.insert([$0.code.rawValue, $0.subject, $0.text]).inserted }
        results = Check.Status.allCases.flatMap { status in unique.filter { $0.status == status } }
        ready = !results.contains { $0.status == .fail || ($0.status == .skip && $0.code == .crash) }
        let outlook: FailoverOutlook = FailoverOutlook(
            results, acts: !results.contains { $0.code == .mode })
        (crashRecovery, evacuation) = isStandalone ? (.off, .off) : (outlook.crashRecovery, outlook.evacuation)
    }

    func exitCode(isStrict: Bool) -> Int32 {
        count(.fail) > 0 || (isStrict && count(.warn) > 0) ? 1 : ready ? 0 : 3
    }

    func json() throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        let rows: [Row] = results.map {
            Row(
                status: $0.status, check: $0.code, subject: $0.subject, message: $0.text, commands: $0.commands,
                affects: $0.affects)
        }
        let document: Document = Document(
            results: rows, ready: ready, crashRecovery: crashRecovery, evacuation: evacuation, standalone: standalone)
        return String(decoding: try encoder.encode(document), as: UTF8.self)
    }

    func lines(on terminal: Terminal) -> [String] {
        let styles: [Check.Status: TextStyle] = [.fail: .red, .warn: .yellow, .ok: .green]
        let outlook: FailoverOutlook = FailoverOutlook(crashRecovery: crashRecovery, evacuation: evacuation)
        return [
            terminal.styled("\(answer) (failures: \(count(.fail)), warnings: \(count(.warn)))", .bold),
            standalone ? "This server is in no Pacemaker cluster, so there is no failover to check." : outlook.line,
            "",
        ]
            + results.flatMap { result in
                terminal.paragraph(
                    "\(result.code): \(result.text)", label: result.status.rawValue.uppercased().padded(to: 6),
                    style: styles[result.status]) + result.commands.map { "        \($0.withoutControls)" }
            }
    }

    private var answer: String {
        if standalone {
            return ready
                ? "READY: a hardware fault would be reported" : "NOT READY: a hardware fault could go unreported"
        }
        guard ready else {
            return count(.fail) > 0 ? "NOT READY: failover is at risk" : "UNKNOWN: failover was not simulated"
        }
        return evacuation == .paused ? "PARTLY READY: evacuation is paused" : "READY: failover would work now"
    }

    private func count(_ status: Check.Status) -> Int { results.count { $0.status == status } }
}
