package import AgentAPI
package import HealthAssessment
package import HealthModel

/// What the daemon keeps for operators rather than for decisions: problems, parts, the event log and a mute. It does no I/O.
/// Its JSON is `problems.json`.
package struct NodeRecords: Codable, Sendable {
    private enum CodingKeys: CodingKey {
        case version, book, catalog, log, mute, partMutes, fencings, uptime, drains, cluster, timeline
    }

    /// Grows whenever the records have to be stored.
    package private(set) var revision: Int = 0
    package private(set) var mute: NotificationsDocument.Mute? {
        didSet { if mute != oldValue { revision += 1 } }
    }
    private var partMutes: PartMutes? {
        didSet { if partMutes != oldValue { revision += 1 } }
    }
    private var drains: DrainReminders? {
        didSet { if drains != oldValue { revision += 1 } }
    }
    /// The cluster's name, which must not come and go with Pacemaker.
    package private(set) var cluster: String? {
        didSet { if cluster != oldValue { revision += 1 } }
    }
    package var timeline: Timeline? {
        didSet { if timeline != oldValue { revision += 1 } }
    }
    private var uptime: SummedUptime?
    private var fencings: [EventsDocument.Fencing]?
    private var version: Int = 1
    private var book: ProblemBook = ProblemBook()
    private var catalog: PartCatalog = PartCatalog()
    private var log: EventLogCopy = EventLogCopy()

    package init() {}

    package var hasOpenProblems: Bool { !book.isEmpty }

    /// Call once when the daemon starts.
    /// - Returns: the value for `AssessorMemory.carried`.
    package mutating func resume(at now: MonotonicInstant, wall: Int64, boot: String = "") -> [CarriedFinding] {
        uptime = uptime ?? SummedUptime(boot: boot, at: now)
        uptime?.advance(to: now, boot: boot)
        if hasOpenProblems { revision += 1 }
        catalog.forgetParts()
        return book.resume(at: now, advance(to: now, wall: wall))
    }

    /// Ends the mutes whose time is up.
    @discardableResult
    package mutating func advance(to instant: MonotonicInstant, wall: Int64) -> Clocks {
        uptime = uptime ?? SummedUptime(boot: "", at: instant)
        uptime?.advance(to: instant)
        let now: Clocks = clocks(wall)
        mute = mute?.running(at: now)
        partMutes?.advance(to: now)
        let isMuted: Bool = mute != nil || partMutes?.mutes.isEmpty == false
        if isMuted || hasOpenProblems || drains != nil || log.hasAdvisories(at: now),
            uptime?.takeWrite(isMuted: isMuted) == true
        {
            revision += 1
        }
        return now
    }

    private func clocks(_ wall: Int64) -> Clocks { Clocks(wall: wall, uptime: uptime?.seconds ?? 0) }

    /// It replaces an earlier mute of the same part, or of the node.
    package mutating func add(_ new: NotificationsDocument.Mute, at now: MonotonicInstant, wall: Int64) {
        guard let running: NotificationsDocument.Mute = new.running(at: advance(to: now, wall: wall)) else { return }
        guard new.components != nil else { return mute = running }
        partMutes = partMutes ?? PartMutes()
        partMutes?.add(running)
    }

    /// - Parameter keys: of components; nil for all, and for the node.
    /// - Returns: whether anything was muted.
    package mutating func unmute(_ keys: [String]?, at now: MonotonicInstant, wall: Int64) -> Bool {
        advance(to: now, wall: wall)
        let wasPartMuted: Bool = partMutes?.end(keys) == true
        return (keys == nil && mute.take() != nil) || wasPartMuted
    }

    /// - Returns: the reminders of drains that have outlasted their planned end, by node.
    package mutating func overdueDrains(in view: ClusterView, at now: MonotonicInstant, wall: Int64) -> [String: String]
    {
        var reminders: DrainReminders = drains ?? DrainReminders()
        let due: [String: String] = reminders.update(view, at: advance(to: now, wall: wall))
        drains = reminders.isEmpty ? nil : reminders
        return due
    }

    /// Call `advance` first, as for the documents.
    package mutating func received(_ report: ProbeReport, overrides: [HealthOverride], wall: Int64) {
        if catalog.received(report) { revision += 1 }
        if log.received(report, overrides: overrides, at: clocks(wall)) { revision += 1 }
    }

    package mutating func update(
        from assessor: Assessor, after dismissal: Dismissal? = nil, at now: MonotonicInstant, wall: Int64
    ) {
        let clocks: Clocks = advance(to: now, wall: wall)
        if book.update(HardwareLook(assessor, catalog, after: dismissal, at: now, clocks)) { revision += 1 }
    }

    /// Pacemaker forgets its fencings when the cluster restarts.
    package mutating func read(_ view: ClusterView) {
        cluster = view.name ?? cluster
        for outage in view.networkOutages ?? []
        where !(fencings ?? []).contains(where: { $0.isWithdrawn && outage.covers($0.time) }) {
            var record: EventsDocument.Fencing = EventsDocument.Fencing(
                node: view.peers.first?.name ?? "", action: EventsDocument.Fencing.withdrawn, time: outage.endedAt)
            record.cause = outage.sentence
            fencings = (fencings ?? []).suffix(99) + [record]
            revision += 1
        }
        for node in view.nodes {
            guard let record: FencingRecord = node.lastFencing, record.succeeded,
                !(fencings ?? []).contains(where: { $0.node == node.name && $0.time == record.completed })
            else { continue }
            fencings =
                (fencings ?? []).suffix(99) + [
                    EventsDocument.Fencing(node: node.name, action: record.action, time: record.completed)
                ]
            revision += 1
        }
        for node in view.nodes {
            guard let report: CrashReport = node.crash, !report.isOpen,
                let index: Int = fencings?.lastIndex(where: { $0.node == node.name && $0.time == report.fencedAt }),
                fencings?[index].cause != report.text
            else { continue }
            fencings?[index].cause = report.text
            revision += 1
        }
    }

    /// The parameters are those of `TimelineWriter`.
    package mutating func writeTimeline(
        _ status: StatusDocument, with writer: inout TimelineWriter, decision: Int?, closes: Bool, wall: Int64
    ) {
        var next: Timeline = timeline ?? Timeline()
        let open: [ProblemDocument] = book.problems(operatorMoves: false).filter { $0.repeats == nil }
        writer.write(
            status, problems: book.past + open, fencings: fencings ?? [], decision: decision, closes: closes, to: &next,
            at: wall)
        timeline = next
    }

    /// The faulty drives that are gone, and whose arrays are whole again.
    package func replacedDrives(_ assessor: Assessor, at now: MonotonicInstant) -> [Component] {
        let drives: [Component] = book.replacedDrives(assessor.evidence(at: now))
        // Until every probe has reported, the assessor would keep the finding of a problem that had ended.
        var trial: Assessor = assessor
        guard !drives.isEmpty, case .cleared = trial.clear(parts: drives, at: now) else { return [] }
        return drives
    }

    package func part(named name: String, _ readings: [ComponentReading]) throws(PartChoice.Refusal) -> PartChoice {
        try PartChoice(name, among: readings.map(names), faulty: book.names)
    }

    package func names(of reading: ComponentReading) -> PartNames {
        let part: Part? = part(of: reading)
        return PartNames(reading.component, title: reading.title, serial: part?.serial, place: part?.location)
    }

    // MARK: - Documents

    /// Adds problems and parts, and fits the advice to where the workload is.
    package func complete(_ status: inout StatusDocument, wall: Int64) {
        (status.problems, status.server) = (book.problems, catalog.server)
        if status.standalone == true { status.protection = Protection(status) } else { status.cluster.name = cluster }
        let operatorMoves: Bool = FaultResponse(status).operatorMoves
        let problems: [ProblemDocument] = book.problems(operatorMoves: operatorMoves) + log.advisories(at: clocks(wall))
        status.problems = problems
        for (index, finding) in status.assessment.findings.enumerated() {
            let problem: ProblemDocument? = problems.first { $0.findings.contains(finding.id) }
            status.assessment.findings[index].part = problem?.part
            if let problem, problem.rule == finding.rule { status.assessment.findings[index].advice = problem.advice }
        }
    }

    package func addMutes(to document: inout NotificationsDocument, wall: Int64) {
        document.mute = mute?.shown(at: clocks(wall))
        document.partMutes = (partMutes?.mutes ?? []).map { $0.shown(at: clocks(wall)) }
    }

    package func part(of reading: ComponentReading) -> Part? {
        catalog.part(of: reading.component, identity: reading.identity)
    }

    package func inventory(node: String, _ readings: [ComponentReading]) -> InventoryDocument {
        catalog.inventory(node: node, readings)
    }

    /// A part that is no longer there is found by its past faults.
    package func evidence(of name: String, _ sensors: SensorsDocument, _ readings: [ComponentReading], wall: Int64)
        throws(PartChoice.Refusal) -> EvidenceDocument
    {
        let all: [ProblemDocument] = (book.past + book.problems).sorted { $0.startedAt ?? 0 < $1.startedAt ?? 0 }
        let choice: PartChoice
        do { choice = try part(named: name, readings) } catch {
            guard !error.isAmbiguous else { throw error }
            choice = try PartChoice(name, among: [], faulty: all.reversed().map(\.names))
        }
        let keys: Set<String> = Set(choice.components.map(\.key))
        var document: EvidenceDocument = EvidenceDocument(node: sensors.node, title: choice.title, at: wall)
        (document.cluster, document.server, document.bmcVersion) = (cluster, catalog.server, catalog.bmcVersion)
        // A slot can have held several parts.
        let isSerial: Bool = (all.map(\.part) + sensors.components.map(\.part)).contains {
            $0?.serial?.lowercased() == name.lowercased()
        }
        document.problems = all.filter {
            keys.contains($0.names.component.key) && (!isSerial || $0.part?.serial?.lowercased() == name.lowercased())
        }
        document.components = sensors.components.filter { keys.contains($0.names.component.key) }
        document.part = document.problems.last?.part ?? document.components.lazy.compactMap(\.part).first
        let cited: String = document.problems.flatMap(\.evidence).joined(separator: " ") + " "
        let own: [SELEntry] = (log.entries ?? []).filter { entry in
            keys.contains(entry.component.key) || entry.namedModule.map { keys.contains($0.key) } == true
                || [" ", ":"].contains { cited.contains("SEL record \(entry.recordID)\($0)") }
        }
        let times: [Int64] = own.compactMap(\.timestamp)
        document.sel = log.entries?.filter { entry in
            own.contains(entry) || entry.timestamp.map { time in times.contains { abs($0 - time) <= 300 } } == true
        }.map { EventsDocument.LogEntry($0, entity: nil) }
        return document
    }

    package func events(node: String, _ readings: [ComponentReading]) -> EventsDocument {
        let places: [Component: String?] = Dictionary(readings.map { ($0.component, part(of: $0)?.location) }) {
            first, _ in first
        }
        var events: EventsDocument = EventsDocument(
            node: node, problems: book.past + book.problems,
            sel: log.entries?.map { EventsDocument.LogEntry($0, entity: places[$0.component] ?? nil) })
        events.fencings = fencings
        return events
    }
}

extension ProblemDocument {
    fileprivate var names: PartNames {
        let key: [Substring] = id.trimmingPrefix("advisory/").split(separator: "/", maxSplits: 1)
        let kind: ComponentKind = ComponentKind(rawValue: String(key.first ?? ""))
        return PartNames(
            Component(kind: kind, id: String(key.last ?? ""), name: component), title: title, serial: part?.serial,
            place: part?.location)
    }
}
