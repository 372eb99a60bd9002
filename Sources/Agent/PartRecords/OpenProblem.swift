internal import AgentAPI
internal import HealthAssessment
internal import HealthModel

/// The faults of one component that have not been shown to be over.
struct OpenProblem: Codable, Sendable {
    typealias Ending = (outcome: ProblemDocument.Outcome, reason: String?)

    private struct Fault: Codable, Sendable {
        /// As it was last confirmed.
        var finding: Finding
        var isConfirmed: Bool = true
        /// Seconds since 1970. A restart loses the readings that showed growth, so none is believed to be absent until then.
        var heldUntil: Int64 = 0
        var heldUntilUptime: Int64 = 0

        /// In seconds.
        func remainingHold(at now: Clocks) -> Int64 {
            max(0, 0 &- now.age(of: heldUntil, uptime: heldUntilUptime))
        }
    }

    private(set) var document: ProblemDocument
    /// `document` when it was worst.
    private(set) var peak: ProblemDocument
    private var faults: [String: Fault] = [:]
    private var faulty: FaultyPart = FaultyPart()
    private var growth: CounterGrowth = CounterGrowth()
    /// nil until the first update.
    private var advice: Advice?
    /// Thresholds that are overridden later silence it; these do not.
    private let overridesAtStart: [String]

    init(_ finding: Finding, _ look: HardwareLook) {
        document = ProblemDocument(FindingDocument(finding, at: look.now), others: [])
        // A latched finding may be from an earlier boot, whose instants mean nothing now.
        document.startedAt = look.wall - (finding.latched ? 0 : document.ageMilliseconds / 1000)
        peak = document
        overridesAtStart = look.overrides.filter { $0.selects(finding.component) }.map(\.summary)
    }

    /// Changes when the record has to be stored.
    var signature: Set<String> {
        Set(
            faults.map { "\($0) \($1.isConfirmed) \($1.finding.severity.order)" } + [
                document.part?.serial ?? "", "\(growth.doublings)", "\(document.isMissing == true)",
            ] + (faulty.arrays ?? []))
    }

    var names: PartNames? {
        shown.first.map {
            PartNames(
                $0.finding.component, title: document.title, serial: document.part?.serial,
                place: document.part?.location)
        }
    }

    /// With advice for this situation, and a command that names this part.
    func document(operatorMoves: Bool) -> ProblemDocument {
        var fitted: ProblemDocument = document
        if let advice, let names {
            fitted.advice = advice.text(operatorMoves: operatorMoves, clearCommand: Self.clearCommand(names))
        }
        return fitted
    }

    /// A fault of the BMC or of a whole probe belongs to no part.
    private static func clearCommand(_ names: PartNames) -> String {
        names.component.kind == .bmc ? "forewarn clear" : "forewarn clear \(names.argument)"
    }

    func replacedDrive(_ evidence: FaultEvidence) -> Component? {
        faults.values.first.map(\.finding.component).flatMap { evidence.isReplacedInArrays($0, faulty) ? $0 : nil }
    }

    /// Call once when the daemon starts.
    mutating func resume(at now: MonotonicInstant, _ clocks: Clocks) -> [CarriedFinding] {
        for (id, fault) in faults {
            let window: Int64 = RuleFacts(fault.finding.rule).window.components.seconds
            let hold: Int64 = fault.isConfirmed ? window : min(window, fault.remainingHold(at: clocks))
            faults[id] = Fault(
                finding: fault.finding, isConfirmed: false,
                heldUntil: clocks.wall + hold,
                heldUntilUptime: clocks.uptime &+ hold)
        }
        return shown.compactMap {
            CarriedFinding(
                $0.finding, of: faulty, heldUntil: now.advanced(by: .seconds($0.remainingHold(at: clocks))), at: now)
        }
    }

    /// - Returns: how it has ended; nil while it is open.
    mutating func update(confirmed: [Finding], _ look: HardwareLook) -> Ending? {
        var endings: [Ending] = []
        for (id, fault) in faults where !confirmed.contains(where: { $0.id == id }) {
            faults[id]?.isConfirmed = false
            let (old, name): (String, String) = (
                fault.finding.component.name, look.evidence.name(of: fault.finding.component)
            )
            if name != old {
                faults[id]?.finding.component.name = name
                faults[id]?.finding.evidence = fault.finding.evidence.map { $0.replacing(old, with: name) }
            }
            if let ending: Ending = ending(of: fault, look) {
                faults[id] = nil
                endings.append(ending)
            } else if look.findings[id]?.confidence == .confirmed {
                // The workload no longer needs the part, which repairs nothing.
                faults[id]?.finding.severity = min(fault.finding.severity, .degraded)
            }
        }
        for finding in confirmed {
            faults[finding.id] = Fault(
                finding: finding, heldUntil: faults[finding.id]?.heldUntil ?? 0,
                heldUntilUptime: faults[finding.id]?.heldUntilUptime ?? 0)
        }
        let shown: [Fault] = shown
        guard !shown.isEmpty else {
            return endings.first { !$0.outcome.isRepair } ?? endings.first ?? (.unobserved, nil)
        }
        describe(shown, look)
        return nil
    }

    /// Worst first, without those that a worse state of the same fault replaces.
    private var shown: [Fault] {
        func order(_ fault: Fault) -> (Finding.Severity, Finding.Severity, Int) {
            (
                fault.finding.attention, fault.finding.partSeverity ?? fault.finding.severity,
                RuleFacts(fault.finding.rule).rank
            )
        }
        let rules: [RuleFacts] = faults.values.map { RuleFacts($0.finding.rule) }
        return faults.values.filter { fault in
            let own: RuleFacts = RuleFacts(fault.finding.rule)
            return fault.isConfirmed || !rules.contains { $0.family == own.family && $0.rank > own.rank }
        }.sorted { order($0) == order($1) ? $0.finding.id > $1.finding.id : order($0) > order($1) }
    }

    private func ending(of fault: Fault, _ look: HardwareLook) -> Ending? {
        let finding: Finding = fault.finding
        let present: Finding? = look.findings[finding.id]
        let hiding: [HealthOverride.Effect] =
            finding.attention == .advisory ? [.ignore] : [.ignore, .cap(severity: .advisory)]
        if let entry: HealthOverride = look.overrides.first(where: {
            hiding.contains($0.effect) && $0.limits(finding.rule, finding.component)
        }) {
            return (.silenced, entry.reason)
        }
        if let outcome: ProblemDocument.Outcome = look.dismissal?.outcome(for: finding.component),
            present?.confidence != .suspected, outcome != .cleared || !look.evidence.outlastsClear(finding, faulty)
        {
            return (outcome, nil)
        }
        guard present == nil else { return nil }
        switch look.evidence.state(of: finding, faulty) {
        case .standing: return nil
        case .replaced: return (.replaced, nil)
        case .gone: return (.unobserved, nil)
        case .unobserved: return finding.attention == .advisory && look.isComplete ? (.unobserved, nil) : nil
        case .good:
            guard fault.remainingHold(at: look.clocks) == 0 else { return nil }
            let raised: HealthOverride? = look.overrides.first {
                $0.setsThresholds && $0.selects(finding.component) && !overridesAtStart.contains($0.summary)
            }
            return raised.map { (.silenced, $0.reason) } ?? (.resolved, nil)
        }
    }

    private mutating func describe(_ shown: [Fault], _ look: HardwareLook) {
        let findings: [FindingDocument] = shown.map { FindingDocument($0.finding, at: look.now) }
        let worst: Finding = shown[0].finding
        let isConfirmed: Bool = shown.contains(where: \.isConfirmed)
        var next: ProblemDocument = ProblemDocument(findings[0], others: Array(findings.dropFirst()))
        (next.startedAt, next.part) = (document.startedAt, document.part)
        next.ageMilliseconds = max(0, look.wall - (next.startedAt ?? look.wall)) * 1000
        // A receding or latched finding may already be read from the replacement.
        if isConfirmed, next.part?.serial == nil || (worst.isReceding != true && !worst.latched) {
            let identity: [String: String] = look.evidence.identity(of: worst.component)
            look.evidence.remember(worst.component, in: &faulty)
            let part: Part? = look.catalog.part(of: worst.component, identity: identity)
            // A missing drive keeps its serial number. A new supply's fault does not get the old one's.
            if part?.serial != nil || next.part?.serial == nil
                || (worst.rule != document.rule && worst.component.kind == .powerSupply)
            {
                next.part = part ?? next.part
            }
        }
        for fault in shown where fault.finding.rule != RuleFacts.unreadSinceFault {
            let rule: RuleFacts = RuleFacts(fault.finding.rule)
            next.levels[rule.family] = max(next.levels[rule.family] ?? 0, rule.rank)
        }
        if let members: (working: Int, all: Int) = look.members(of: worst) {
            next.levels["members"] = members.all - members.working
            next.evidence.append("\(members.working) of \(members.all) members work")
        }
        let isAbsent: Bool = shown.contains { RuleFacts($0.finding.rule).isAboutAbsence }
        next.observed =
            isAbsent
            || shown.contains { fault in
                fault.finding.latched || (fault.isConfirmed && fault.finding.component.kind == .bmc)
                    || look.evidence.state(of: fault.finding, faulty) != .unobserved
            }
        var advice: Advice = worst.advice
        let needsClear: Bool = worst.latched || (!isConfirmed || isAbsent) && next.severity > .advisory
        if needsClear, advice.clear == nil { advice.clear = .afterRepair }
        let isFoundMissing: Bool = RuleFacts.missing.contains {
            look.findings["\($0)/\(next.id)"] != nil || faults["\($0)/\(next.id)"] != nil
        }
        // After a restart, the assessor does not miss a drive that carried nothing when it went.
        let isStillMissing: Bool = document.isMissing == true && !next.observed && !look.evidence.lists(worst.component)
        if isFoundMissing || isStillMissing {
            advice = describeMissing(&next)
        } else if worst.component.kind == .array, next.severity == .degraded,
            look.evidence.says(.arrayRebuilding, worst.component)
        {
            next.isRebuilding = true
            next.rebuildPercent = look.evidence.value(.rebuildProgress, of: worst.component).flatMap {
                Int(exactly: $0.rounded(.down))
            }
            advice = "No action is needed. This ends by itself when the rebuild is complete."
        }
        let counts: [String: Double] = shown.filter(\.isConfirmed).reduce(into: [:]) {
            $0.merge(look.evidence.counts(behind: $1.finding), uniquingKeysWith: max)
        }
        let hasGrown: Bool = growth.read(counts)
        if growth.doublings > 0 { next.levels["doublings"] = growth.doublings }
        next.advice = advice.text()
        (document, self.advice) = (next, advice)

        let isSamePart: Bool = next.isMissing != true && next.part?.serial == peak.part?.serial
        let (rank, peakRank): ((Finding.Severity, Finding.Severity, Int), (Finding.Severity, Finding.Severity, Int)) = (
            (next.partSeverity, next.severity, isSamePart ? RuleFacts(next.rule).rank : 0),
            (peak.partSeverity, peak.severity, RuleFacts(peak.rule).rank)
        )
        if next.isMissing == true ? next.severity > peak.severity : rank > peakRank || (hasGrown && rank == peakRank) {
            peak = next
        }
        if peak.part?.serial == nil { peak.part = next.part }
    }

    /// Pulling a faulty part is the first step of its repair, so only a greater risk to the workload makes it worse. Its
    /// name and slot may belong to its replacement by now, which nobody must be told to pull.
    private func describeMissing(_ next: inout ProblemDocument) -> Advice {
        next.isMissing = true
        if peak.isMissing == true || peak.rule != next.rule {
            next.levels = document.levels.merging(["severity": next.severity.order]) { $1 }
        }
        guard let arrays: [String] = faulty.arrays else {
            return .thenClear("Reseat or replace it, unless it was removed on purpose.")
        }
        return .unlessRemoved(
            "Reseat or replace it. After a replacement, this ends by itself when \(arrays.joined(separator: " and ")) has been rebuilt."
        )
    }
}
