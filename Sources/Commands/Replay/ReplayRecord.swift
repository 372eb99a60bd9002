internal import FoundationEssentials
internal import HealthModel
internal import History
internal import LinuxAccess

/// One thing that a replay has to say.
enum ReplayRecord {
    case result(ReplayResult)
    case gap(String)
    case summary(ReplaySummary, configuration: String, changes: [PolicyChange])

    // MARK: - Text

    var text: [String] {
        switch self {
        case .result(let result):
            return ["\(Self.time(result.wall))  \(Printable.clean(Self.words(result.kind), limit: 1000))"]
        case .gap(let sentence): return ["(gap) \(Printable.clean(sentence, limit: 512))"]
        case .summary(let summary, let configuration, let changes):
            var lines = [
                "\(Printable.clean(summary.node)), \(Self.time(summary.first)) to \(Self.time(summary.last)), recorded in "
                    + "mode \(Printable.clean(summary.mode)), replayed with \(configuration)"
            ]
            lines += changes.map { "  \($0.key) = \($0.now), then \($0.then)" }
            lines.append(
                "\(summary.reports) reports, \(summary.starts) starts, \(summary.gaps) gaps, \(summary.decisions) decisions; "
                    + "health compared \(summary.assessments) times, \(summary.differences) differences"
                    + (summary.unheard > 0 ? "; not compared \(summary.unheard) times after a gap" : ""))
            return lines
        }
    }

    private static func words(_ kind: ReplayResult.Kind) -> String {
        func because(_ findings: [String]) -> String {
            findings.isEmpty ? "" : " for \(findings.joined(separator: ", "))"
        }
        switch kind {
        case .difference(let then, let now, let findings):
            return "DIFFERS  was \(then.rawValue), would be \(now.rawValue)\(because(findings))"
        case .decision(let decision):
            let closed = decision.closed.isEmpty ? "" : "; gate closed: \(decision.closed.joined(separator: ", "))"
            return "decided  \(decision.step), wants \(decision.wanted)\(because(decision.causes)), on \(decision.held)"
                + "\(closed). \(decision.reason)"
        }
    }

    /// A clock that was never set still has a time to show; one beyond the year 9999 has none.
    static func time(_ wall: Double?) -> String {
        guard let wall, (0..<253_402_300_800).contains(wall) else { return "at an unknown time" }
        return Date(timeIntervalSince1970: wall.rounded(.down)).formatted(.iso8601)
    }

    // MARK: - JSON

    private struct Document: Encodable {
        var kind: String
        var wall: Double?
        var atMilliseconds: Int64?
        var then: NodeHealth?
        var now: NodeHealth?
        var findings: [String]?
        var decision: RecordedDecision?
        var message: String?
        var node: String?
        var mode: String?
        var configuration: String?
        var changes: [PolicyChange]?
        var firstWall: Double?
        var lastWall: Double?
        var starts: Int?
        var gaps: Int?
        var reports: Int?
        var decisions: Int?
        var differences: Int?
        var assessments: Int?
        var uncomparedSteps: Int?
    }

    /// One object without a newline.
    var json: String? {
        var document: Document
        switch self {
        case .result(let result):
            switch result.kind {
            case .difference(let then, let now, let findings):
                document = Document(kind: "difference", then: then, now: now, findings: findings)
            case .decision(let decision): document = Document(kind: "decision", decision: decision)
            }
            document.wall = result.wall
            document.atMilliseconds = result.at.nanoseconds / 1_000_000
        case .gap(let sentence):
            document = Document(kind: "gap")
            document.message = sentence
        case .summary(let summary, let configuration, let changes):
            document = Document(kind: "summary")
            document.node = summary.node
            document.mode = summary.mode
            document.configuration = configuration
            document.changes = changes
            document.firstWall = summary.first
            document.lastWall = summary.last
            document.starts = summary.starts
            document.gaps = summary.gaps
            document.reports = summary.reports
            document.decisions = summary.decisions
            document.differences = summary.differences
            document.assessments = summary.assessments
            document.uncomparedSteps = summary.unheard
        }
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        encoder.nonConformingFloatEncodingStrategy = .convertToString(
            positiveInfinity: "inf", negativeInfinity: "-inf", nan: "nan")
        return (try? encoder.encode(document)).map { String(decoding: $0, as: UTF8.self) }
    }
}
