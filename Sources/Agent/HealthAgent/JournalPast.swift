internal import AgentAPI
internal import HealthModel
internal import HealthPolicy

/// What stood at a time that is over: the journal's entries, taken in their order, one at a time.
struct JournalPast: Sendable {
    /// Seconds since 1970.
    let at: Double
    /// Of the newest entry that was taken.
    var lastTime: Double? { before.last?.wallTime }

    private var started: JournalDocument?
    private var stoppedAt: Double?
    private var mode: String?
    private var health = "unknown"
    private var score: Int?
    private var found: [String: PastDocument.Found] = [:]
    private var decision: JournalDocument?
    private var otherwise: JournalDocument?
    private var actions: [JournalDocument] = []
    private var alarms: [JournalDocument] = []
    private var hold: JournalDocument?
    private var before: [JournalDocument] = []
    private var after: [JournalDocument] = []
    /// Another decision took the place of the one in force.
    private var isFollowed = false
    /// The decision with which the last evacuation began, and what was done since.
    private var evacuation: (decision: JournalDocument, actions: [JournalDocument], isOver: Bool, isCalledOff: Bool)?

    /// Entries shown before the time, and after it.
    private static let around = (before: 15, after: 8)
    private static let actionLimit = 30
    /// The report cuts a time down to the second, and people to the minute, which counts where no evacuation held.
    private static let lookAhead = (second: 1.0, minute: 60.0)
    /// Findings of one moment; more are not those of a node.
    private static let foundLimit = 4096
    private static let doing: Set<JournalEntry.Kind> = [.action, .fence, .powerOffRequested, .refused, .drain, .clear]

    init(at: Double) {
        self.at = at
    }

    mutating func take(_ entry: JournalDocument) {
        let kind = JournalEntry.Kind(rawValue: entry.kind)
        before.append(entry)
        if before.count > Self.around.before { before.removeFirst() }
        judge(kind, entry)
        act(kind, entry)
        trackEvacuation(kind, entry, mayBegin: true)
        if evacuation?.isOver == true { evacuation = nil }
    }

    /// An entry of after the time: it changes nothing of what stood, and tells how that ended.
    mutating func follow(_ entry: JournalDocument) {
        let kind = JournalEntry.Kind(rawValue: entry.kind)
        if after.count < Self.around.after { after.append(entry) }
        if kind == .decision || kind == .start { isFollowed = true }
        if !isFollowed { act(kind, entry) }
        let ahead = evacuation.map { $0.decision.wallTime > at ? 0 : Self.lookAhead.second } ?? Self.lookAhead.minute
        trackEvacuation(kind, entry, mayBegin: entry.wallTime - at < ahead)
    }

    private mutating func trackEvacuation(_ kind: JournalEntry.Kind, _ entry: JournalDocument, mayBegin: Bool) {
        if kind == .decision {
            let begins = entry.detail["step"]?.string == "announce"
            let holds = ["held", "wanted"].contains { key in
                entry.detail[key]?.string.flatMap(Rung.init(rawValue:))?.isEvacuation == true
            }
            if begins, mayBegin {
                evacuation = (entry, [], false, false)
            } else if evacuation?.isOver == false {
                // Only an announcement that has moved nothing yet is withdrawn.
                if entry.detail["step"]?.string == "withdraw" { evacuation?.isCalledOff = true }
                evacuation?.isOver = begins || !holds
            }
        } else if Self.doing.contains(kind),
            evacuation.map({ !$0.isOver && $0.actions.count < Self.actionLimit }) == true
        {
            evacuation?.actions.append(entry)
        }
    }

    private mutating func act(_ kind: JournalEntry.Kind, _ entry: JournalDocument) {
        if Self.doing.contains(kind), actions.count < Self.actionLimit { actions.append(entry) }
    }

    private mutating func judge(_ kind: JournalEntry.Kind, _ entry: JournalDocument) {
        switch kind {
        case .start, .stop:
            // Whatever is still there is written down again.
            started = kind == .start ? entry : nil
            stoppedAt = kind == .stop ? entry.wallTime : nil
            mode = entry.detail["mode"]?.string
            health = "unknown"
            score = nil
            found = [:]
            decision = nil
            otherwise = nil
            actions = []
        case .mode: mode = entry.detail["mode"]?.string
        case .firstBad, .confirmed, .changed: find(entry, confirmed: kind == .confirmed)
        case .gone: entry.detail["finding"]?.string.map { found[$0] = nil }
        case .health:
            health = entry.detail["to"]?.string ?? "unknown"
            score = entry.detail["score"]?.whole
        case .score: score = entry.detail["score"]?.whole
        case .decision:
            decision = entry
            otherwise = nil
            actions = []
        case .otherwise: otherwise = entry
        case .alarm:
            if entry.detail["hold"] != nil { hold = entry }
            alarms.append(entry)
            if alarms.count > Self.actionLimit { alarms.removeFirst() }
        case .hold: hold = entry
        default: break
        }
    }

    private mutating func find(_ entry: JournalDocument, confirmed: Bool) {
        guard let id = entry.detail["finding"]?.string, found[id] != nil || found.count < Self.foundLimit else {
            return
        }
        func word(_ key: String) -> String { entry.detail[key]?.string ?? "unknown" }
        let known = found[id]
        found[id] = PastDocument.Found(
            finding: id, rule: word("rule"), component: word("component"), severity: word("severity"),
            confidence: word("confidence"), scope: word("scope"), consequence: word("consequence"),
            latched: entry.detail["latched"]?.truth ?? false,
            evidence: JournalStore.unfolded(entry).detail["evidence"]?.strings ?? [],
            firstSeen: known?.firstSeen ?? entry.wallTime,
            confirmedAt: known?.confirmedAt ?? (confirmed ? entry.wallTime : nil),
            penalty: entry.detail["penalty"]?.whole)
    }

    // MARK: - The answer

    /// - Parameter begins: of the whole journal.
    func document(node: String, begins: Double) -> PastDocument {
        let order = ["failed", "failing", "degraded", "advisory"]
        func rank(_ found: PastDocument.Found) -> (Int, String) {
            (order.firstIndex(of: found.severity) ?? order.count, found.finding)
        }
        let decision = decision.map(JournalStore.unfolded)
        var document = PastDocument(
            node: node, at: at, begins: begins, startedAt: started?.wallTime, mode: mode, health: health, score: score,
            findings: found.values.sorted { rank($0) < rank($1) }, decision: decision,
            gate: decision?.detail["gate"]?.answers ?? [],
            alarms: decision?.detail["decision"]?["alarms"]?.strings ?? [],
            alarmsSaid: alarms.filter { at - $0.wallTime <= 3600 }.map(JournalStore.unfolded),
            hold: hold.map(JournalStore.unfolded), actions: actions.map(JournalStore.unfolded),
            journal: (before + after).map(JournalStore.unfolded),
            changes: otherwise.map(JournalStore.unfolded)?.detail["changes"]?.strings ?? [])
        document.stoppedAt = stoppedAt
        document.evacuation = evacuation.map { evacuation in
            let decision = JournalStore.unfolded(evacuation.decision)
            return PastDocument.Evacuation(
                decision: decision, gate: decision.detail["gate"]?.answers ?? [],
                actions: evacuation.actions.map(JournalStore.unfolded), calledOff: evacuation.isCalledOff ? true : nil)
        }
        if stoppedAt == nil, after.first?.kind == JournalEntry.Kind.start.rawValue {
            document.lastSignOfLife = before.last?.wallTime
        }
        return document
    }
}

// MARK: - Details, as they are kept and as they were

extension JSONValue {
    fileprivate var whole: Int? {
        switch self {
        case .integer(let value): Int(exactly: value)
        case .string(let text): Int(text)
        default: nil
        }
    }

    fileprivate var answers: [GateDocument]? {
        guard case .array(let elements) = self else { return nil }
        return elements.compactMap { element in
            guard let question = element["question"]?.string else { return nil }
            return GateDocument(
                name: question,
                verdict: GateDocument.Verdict(rawValue: element["verdict"]?.string ?? "") ?? .unknown,
                evidence: element["evidence"]?.string ?? "",
                ageMilliseconds: element["age_ms"]?.whole.map(Int64.init))
        }
    }
}
