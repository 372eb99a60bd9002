internal import FoundationEssentials
internal import HealthModel
internal import HealthPolicy
internal import LinuxAccess
internal import ReportFormats

/// What a BMC has logged around a fencing, and whether that is a hardware fault.
struct CrashLog {
    /// Seconds before the fencing in which an entry can be its cause.
    private static let before: Int64 = 600
    /// A BMC may log an error only once the processor has stopped.
    private static let after: Int64 = 120

    /// Seconds before the fencing in which the node may have been dead. An event that ends then may have ended with the node.
    private static let dying: Int64 = 60

    private let fencedAt: Int64
    private var recent: [Reading] = []
    /// Entries that cannot be placed in time.
    private var undated: [Reading] = []
    /// The same with the entries that end them, which may have come only with the node's death.
    private var undatedWithEnds: [Reading] = []
    /// Why an entry may be missing, as a predicate for "the event log".
    private var gap: String?

    init(_ report: ProbeReport, fencedAt: Int64) {
        self.fencedAt = fencedAt
        let status: SELStatus? = report.readings.lazy.compactMap {
            if case .selStatus(let log) = $0 { log } else { nil }
        }.first
        for case .selEntry(let entry) in report.readings {
            let isEnd: Bool = entry.direction == .deassertion
            guard let time: Int64 = entry.timestamp, let offset: Int64 = status?.clockOffset else {
                if !isEnd { undated.append(.selEntry(entry)) }
                undatedWithEnds.append(.selEntry(entry))
                continue
            }
            if isRecent(time - offset), !isEnd || isEarly(time - offset) { recent.append(.selEntry(entry)) }
        }
        let count: Int = report.readings.count { if case .selEntry = $0 { true } else { false } }
        if let status, count >= status.entries {
            gap = status.isFull ? "is full" : nil
        } else {
            gap = "could not be read to its end" + (report.outcome.message.map { ": \($0)" } ?? "")
        }
    }

    /// - Parameters:
    ///   - logs: each LogService with its entries.
    ///   - now: the time at which they were read.
    init(redfish logs: [(service: JSONValue, entries: [JSONValue])], fencedAt: Int64, now: Int64) {
        func seconds(_ value: JSONValue?) -> Int64? {
            value?.string.flatMap { try? Date($0, strategy: .iso8601) }.map { Int64($0.timeIntervalSince1970) }
        }
        self.fencedAt = fencedAt
        if logs.isEmpty { gap = "is not offered over Redfish" }
        for (service, entries) in logs {
            let offset: Int64? = seconds(service["DateTime"]).map { $0 - now }
            let times: [Int64?] = entries.map { entry in
                offset.flatMap { offset in seconds(entry["Created"]).map { $0 - offset } }
            }
            var early: [JSONValue] = []
            for (entry, time) in zip(entries, times) {
                switch time {
                case nil: undated += RedfishDocument.readings(ofLog: [entry])
                case let time? where isRecent(time) && isEarly(time): early.append(entry)
                case let time? where isRecent(time): recent += RedfishDocument.readings(ofLog: [entry])
                default: break
                }
            }
            recent += RedfishDocument.readings(ofLog: early)
            let hasNoRoom: Bool = entries.count >= service["MaxNumberOfRecords"]?.integer ?? .max
            if service["OverWritePolicy"]?.string != "WrapsWhenFull", hasNoRoom || service["Overflow"]?.bool == true {
                gap = "is full"
            }
        }
    }

    var report: CrashReport {
        let (failing, warnings): ([String], [String]) = (Self.events(recent, .failing), Self.events(recent, .warning))
        let old: [String] = Self.events(undated, .failing)
        let hasEnded: Bool = !undatedWithEnds.isEmpty && Self.events(undatedWithEnds, .failing).isEmpty
        let (state, text): (CrashReport.State, String) =
            if !failing.isEmpty {
                (.fault, "Its BMC logged a hardware fault just before the fencing: \(failing.joined(separator: "; ")).")
            } else if !warnings.isEmpty {
                (.unknown, "Its BMC logged a warning just before the fencing: \(warnings.joined(separator: "; ")).")
            } else if !old.isEmpty, hasEnded {
                (
                    .unknown,
                    "Its BMC's event log has no dates, and shows only a fault that has ended: \(old.joined(separator: "; "))."
                )
            } else if !old.isEmpty {
                (.unknown, "Its BMC has logged a fault at an unknown time: \(old.joined(separator: "; ")).")
            } else if let gap {
                (.unknown, "Its BMC's event log shows no hardware fault, but \(gap.trimmingSuffix(".")).")
            } else {
                (.clean, "Its BMC's event log shows no hardware fault.")
            }
        return CrashReport(fencedAt: fencedAt, state, Printable.clean(text, limit: 500))
    }

    private func isEarly(_ time: Int64) -> Bool { time < fencedAt - Self.dying }

    private func isRecent(_ time: Int64) -> Bool { (fencedAt - Self.before...fencedAt + Self.after).contains(time) }

    private static func events(_ readings: [Reading], _ verdict: Verdict) -> [String] {
        SnapshotJudge.judge(readings).filter { $0.verdict == verdict }.prefix(3).map { part in
            let evidence: String = part.findings.first?.evidence.first ?? ""
            return (evidence.contains(part.component.name) ? evidence : "\(part.component.name): \(evidence)")
                .trimmingSuffix(".")
        }
    }
}

extension String {
    fileprivate func trimmingSuffix(_ end: Character) -> String { last == end ? String(dropLast()) : self }
}
