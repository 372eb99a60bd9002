package import HealthAssessment
package import HealthModel
package import ReportFormats

/// What one document says.
package struct DocumentAssessment: Equatable, Sendable {
    /// The path as it was given, or below the directory that was given.
    package var name: String
    /// What it was read as; nil if it is none of the known formats or could not be read.
    package var format: String?
    /// In order of kind and id.
    package var judgements: [ComponentJudgement]
    /// Why there is no format, or no component in it, one sentence; of several parts each one's.
    package var message: String?
    /// Of each part of a document that holds several.
    private var parts: [[ComponentJudgement]] = []
    /// Text that no reader evaluated.
    private(set) var unread: [UnreadText] = []
    /// Its text looks like a hardware report, whether or not it could be read.
    private(set) var isHardwareReport: Bool = false

    package init(name: String, format: String?, judgements: [ComponentJudgement], message: String? = nil) {
        self.name = name
        self.format = format
        self.judgements = judgements
        self.message = message
    }

    /// Finds out the format, reads and judges. Never traps, whatever the document.
    package init(of document: ForeignDocument) {
        let input = DocumentParts(document)
        let hasSeveralHosts = Set(input.reports.compactMap(\.host)).count > 1
        let assessed = input.reports.map { DocumentAssessment(of: $0, host: hasSeveralHosts ? $0.host : nil) }
        let isReport: Bool = input.reports.contains { $0.format != nil }
        self.init(name: document.name, parts: assessed, unread: input.unread, isReport: isReport)
    }

    /// What a host's lines mean carries over from piece to piece.
    init(name: String, _ log: inout LongLog) throws {
        var readers: [String: KernelLog.Reader] = [:]
        var reports: [DocumentParts.Report] = []
        var unread: [UnreadText] = []
        var (lastHost, reportBytes, isBeyondLimit): (String, Int, Bool) = ("", 0, false)
        while let bytes: [UInt8] = try log.next() {
            let piece: DocumentParts = DocumentParts(ForeignDocument(name: name, bytes: bytes))
            for report in piece.reports {
                if report.format == KernelLog.self {
                    lastHost = report.host ?? LogStreams.host(of: report.document.bytes[...]) ?? lastHost
                    // A machine logs as localhost until it has its name.
                    if readers.count == 1, let early: KernelLog.Reader = readers.removeValue(forKey: "") {
                        readers[lastHost] = early
                    }
                    guard readers.count < Section.limit || readers[lastHost] != nil else {
                        isBeyondLimit = true
                        continue
                    }
                    readers[lastHost, default: KernelLog.Reader()].read(report.document)
                } else if report.format != nil {
                    reportBytes += report.document.bytes.count
                    if reports.count < Section.limit, reportBytes <= DocumentSource.documentLimit {
                        reports.append(report)
                    } else {
                        isBeyondLimit = true
                    }
                } else if piece.unread.isEmpty, let text: UnreadText = UnreadText(Passage(text: bytes[...])) {
                    unread.append(text)
                }
            }
            unread += piece.unread
            unread = Array((unread.filter(\.isHardware) + unread.filter { !$0.isHardware }).prefix(Section.limit))
        }
        if isBeyondLimit { unread = [.beyondLimit] + unread.prefix(12) }
        let hosts: Set<String> = Set(readers.keys).union(reports.compactMap(\.host)).subtracting([""])
        let logs: [DocumentAssessment] = readers.sorted { $0.key < $1.key }.map { host, unfinished in
            var reader: KernelLog.Reader = unfinished
            return DocumentAssessment(
                name: name, format: KernelLog.name, readings: reader.finish(),
                host: hosts.count > 1 && !host.isEmpty ? host : nil)
        }
        let parts: [DocumentAssessment] =
            logs + reports.map { DocumentAssessment(of: $0, host: hosts.count > 1 ? $0.host : nil) }
        self.init(name: name, parts: parts, unread: unread, isReport: !parts.isEmpty)
    }

    private init(name: String, parts assessed: [DocumentAssessment], unread passages: [UnreadText], isReport: Bool) {
        var formats: [String] = []
        for format in assessed.compactMap(\.format) where !formats.contains(format) { formats.append(format) }
        var messages = assessed.compactMap(\.message)
        if !formats.isEmpty, let first = passages.first(where: \.isHardware) {
            messages.append(
                "Possible hardware information was not read: \(first.description). Check it yourself, or supply it in "
                    + "a format that docs/reference/assess.md lists.")
        }
        self.init(
            name: name, format: formats.isEmpty ? nil : formats.joined(separator: " and "),
            judgements: assessed.flatMap(\.judgements),
            message: messages.isEmpty ? nil : messages.joined(separator: " "))
        parts = assessed.map(\.judgements)
        unread = passages
        isHardwareReport = isReport || unread.contains(where: \.isHardware)
    }

    private init(of report: DocumentParts.Report, host: String?) {
        let document = report.document
        switch FormatRegistry.read(document, as: report.format) {
        case .unrecognised(let sentence):
            self.init(name: document.name, format: nil, judgements: [], message: sentence)
        case .read(let format, let readings):
            self.init(name: document.name, format: format, readings: readings, host: host)
        }
    }

    private init(name: String, format: String, readings: [Reading], host: String?) {
        var judgements = SnapshotJudge.judge(readings)
        if let host {
            for index in judgements.indices {
                let own = judgements[index].component
                judgements[index].component = Component(
                    own.kind, id: "\(host)/\(own.id)", name: "\(own.name) on \(host)")
            }
        }
        let sentence = "\(name) is \(format), but names no component that could be evaluated."
        self.init(name: name, format: format, judgements: judgements, message: judgements.isEmpty ? sentence : nil)
    }

    /// Leaves out judgements that other files show to be irrelevant.
    mutating func removeJudgements(where isIrrelevant: (ComponentJudgement) -> Bool) {
        judgements.removeAll(where: isIrrelevant)
        parts = parts.map { $0.filter { !isIrrelevant($0) } }
    }

    /// It was recognised and read.
    package var isRecognised: Bool { format != nil }

    /// What could not be read is never hidden by what could: a document of which a part is garbled is at best unknown.
    /// Parts count as files do.
    package var verdict: Verdict {
        let read = parts.isEmpty ? Self.verdict(of: judgements) : Verdict.ofRun(parts.map { Self.verdict(of: $0) })
        return read == .healthy && unread.contains(where: \.isHardware) ? .unknown : read
    }

    /// What was not read, possible hardware reports first, in at most 13 entries.
    var unreadSummary: [String] {
        let all = (unread.filter(\.isHardware) + unread.filter { !$0.isHardware }).map(\.description)
        return all.prefix(12) + (all.count > 12 ? ["\(all.count - 12) more passages"] : [])
    }

    /// The same of some of its components; nil if it has none of them.
    package func verdict(where isMeant: (Component) -> Bool) -> Verdict? {
        let all = parts.isEmpty ? [judgements] : parts
        let meant = all.map { part in part.filter { isMeant($0.component) } }.filter { !$0.isEmpty }
        return meant.isEmpty ? nil : Verdict.ofRun(meant.map { Self.verdict(of: $0) })
    }

    private static func verdict(of judgements: [ComponentJudgement]) -> Verdict {
        let verdict = Verdict.ofDocument(judgements.map(\.verdict))
        return verdict == .healthy && judgements.contains(where: \.isGarbled) ? .unknown : verdict
    }
}

extension Verdict {
    /// Of the components of one document the worst counts. One that could not be read does not make the document unknown
    /// if another was judged.
    package static func ofDocument(_ verdicts: [Verdict]) -> Verdict {
        if verdicts.contains(.failing) { return .failing }
        if verdicts.contains(.warning) { return .warning }
        return verdicts.contains(.healthy) ? .healthy : .unknown
    }

    /// Of several documents: failing, then unknown, then warning, then healthy.
    package static func ofRun(_ verdicts: [Verdict]) -> Verdict {
        for verdict in [Verdict.failing, .unknown, .warning] where verdicts.contains(verdict) { return verdict }
        return verdicts.isEmpty ? .unknown : .healthy
    }
}
