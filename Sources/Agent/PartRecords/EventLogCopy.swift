internal import AgentAPI
internal import HealthAssessment
internal import HealthModel

/// The newest entries of the BMC's event log, and the advisories among those that are new.
struct EventLogCopy: Codable, Sendable {
    private enum CodingKeys: CodingKey {
        case readUntil, advisories, uptimes
    }

    private static let limit: Int = 500
    /// Seconds for which an advisory is offered to the monitor, and its repetitions are not.
    private static let advisoryLifetime: Int64 = 3600

    /// Not stored, because the probe sends the whole log to each new daemon.
    private(set) var entries: [SELEntry]?
    private var advisories: [ProblemDocument] = []
    /// When each advisory began, by its ID.
    private var uptimes: [String: Int64]?
    /// The BMC's time of the last entry; nil until the log has been read to its end once.
    private var readUntil: Int64?

    func hasAdvisories(at now: Clocks) -> Bool { !advisories(at: now).isEmpty }

    func advisories(at now: Clocks) -> [ProblemDocument] {
        advisories.compactMap { advisory in
            var aged: ProblemDocument = advisory
            let age: Int64 = now.age(of: advisory.startedAt ?? 0, uptime: uptimes?[advisory.id])
            aged.ageMilliseconds = age &* 1000
            return age < Self.advisoryLifetime ? aged : nil
        }
    }

    /// - Returns: whether it has to be stored.
    mutating func received(_ report: ProbeReport, overrides: [HealthOverride], at now: Clocks) -> Bool {
        var changes: [SELStatus.Change] = []
        var sent: [SELEntry] = []
        for reading in report.readings {
            if case .selStatus(let status) = reading { changes.append(status.change) }
            if case .selEntry(let entry) = reading { sent.append(entry) }
        }
        guard !changes.isEmpty, entries == nil || readUntil == nil || changes != [.unchanged] else { return false }
        let kept: [SELEntry] = changes.contains(.cleared) ? [] : entries ?? []
        let ids: Set<Int> = Set(sent.map(\.recordID))
        entries = (kept.filter { !ids.contains($0.recordID) } + sent).suffix(Self.limit)
        advisories = advisories(at: now)
        uptimes = uptimes?.filter { id, _ in advisories.contains { $0.id == id } }
        let before: (count: Int, readUntil: Int64?) = (advisories.count, readUntil)
        // A watchdog reset is logged while the daemon is down, and arrives with the old entries.
        for entry in sent where !changes.contains(.first) || entry.timestamp ?? 0 > before.readUntil ?? .max {
            guard let advisory: ProblemDocument = Self.advisory(entry, at: report.observedAt, wall: now.wall),
                !advisories.contains(where: { $0.id == advisory.id }),
                !overrides.contains(where: { $0.effect == .ignore && $0.limits(advisory.rule, entry.component) })
            else { continue }
            advisories.append(advisory)
            uptimes = (uptimes ?? [:]).merging([advisory.id: now.uptime]) { $1 }
        }
        if report.outcome.status == .complete {
            readUntil = max(readUntil ?? 0, entries?.compactMap(\.timestamp).max() ?? 0)
        }
        return advisories.count != before.count || (readUntil == nil) != (before.readUntil == nil)
    }

    private static func advisory(_ entry: SELEntry, at now: MonotonicInstant, wall: Int64) -> ProblemDocument? {
        guard let (rule, advice) = RuleFacts.advisory(for: entry) else { return nil }
        let time: String = entry.timestamp.map { " (\(CivilDate.text($0)) BMC time)" } ?? ""
        let finding: Finding = Finding(
            id: "\(rule)/log/\(entry.component.id)/\(entry.eventOffset ?? 0)", rule: rule, component: entry.component,
            severity: .advisory, confidence: .confirmed, scope: .node, consequence: .none, penalty: 0, firstSeen: now,
            lastSeen: now, latched: false, evidence: ["SEL record \(entry.recordID)\(time): \(entry.event)"],
            advice: advice)
        var advisory: ProblemDocument = ProblemDocument(FindingDocument(finding, at: now), others: [])
        (advisory.isEvent, advisory.startedAt) = (true, wall)
        return advisory
    }
}
