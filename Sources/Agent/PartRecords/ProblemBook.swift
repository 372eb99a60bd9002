internal import AgentAPI
internal import HealthAssessment
internal import HealthModel

/// This node's open and past problems.
struct ProblemBook: Codable, Sendable {
    /// Advisories have their own limit, so that they displace no fault.
    private static let pastLimit: (faults: Int, advisories: Int) = (300, 50)
    private static let carriedLimit: Int = 128

    private var open: [String: OpenProblem] = [:]
    /// In the order of their end.
    private(set) var past: [ProblemDocument] = []

    var isEmpty: Bool { open.isEmpty }
    /// Worst first.
    var problems: [ProblemDocument] {
        open.values.map(\.document).sorted { ($1.severity, $0.id) < ($0.severity, $1.id) }
    }

    var names: [PartNames] { open.values.compactMap(\.names) }

    /// The same with advice for this situation, and with each repetition of a fault marked.
    func problems(operatorMoves: Bool) -> [ProblemDocument] {
        let all: [ProblemDocument] = problems.compactMap { open[$0.id]?.document(operatorMoves: operatorMoves) }
        func kind(_ problem: ProblemDocument) -> Substring { problem.id.prefix { $0 != "/" } }
        return all.enumerated().map { index, problem in
            var marked: ProblemDocument = problem
            if RuleFacts.isAboutGroup(problem.rule) {
                marked.repeats =
                    all.first {
                        kind($0) == kind(problem) && !RuleFacts.isAboutGroup($0.rule) && $0.severity >= problem.severity
                    }?.id
            } else if kind(problem) == ComponentKind.memory.rawValue, let slot: String = problem.part?.location {
                marked.repeats = all[..<index].first { kind($0) == kind(problem) && $0.part?.location == slot }?.id
            }
            return marked
        }
    }

    func replacedDrives(_ evidence: FaultEvidence) -> [Component] {
        open.values.compactMap { $0.replacedDrive(evidence) }
    }

    mutating func resume(at now: MonotonicInstant, _ clocks: Clocks) -> [CarriedFinding] {
        Array(problems.flatMap { open[$0.id]?.resume(at: now, clocks) ?? [] }.prefix(Self.carriedLimit))
    }

    /// - Returns: whether the book has to be stored.
    mutating func update(_ look: HardwareLook) -> Bool {
        let before: [String: Set<String>] = open.mapValues(\.signature)
        let confirmed: [String: [Finding]] = Dictionary(
            grouping: look.findings.values.filter { $0.confidence == .confirmed }
        ) {
            ProblemDocument.id(ofFinding: $0.id, $0.attention)
        }
        for (id, findings) in confirmed where open[id] == nil {
            open[id] = findings.max { $0.id < $1.id }.map { OpenProblem($0, look) }
        }
        for id in open.keys.sorted() {
            guard let ending: OpenProblem.Ending = open[id]?.update(confirmed: confirmed[id] ?? [], look),
                var ended: ProblemDocument = open.removeValue(forKey: id)?.peak
            else { continue }
            (ended.outcome, ended.reason, ended.endedAt) = (ending.outcome, ending.reason, look.wall)
            past.append(ended)
            let isAdvisory: Bool = ended.severity == .advisory
            let alike: [Int] = past.indices.filter { (past[$0].severity == .advisory) == isAdvisory }
            if alike.count > (isAdvisory ? Self.pastLimit.advisories : Self.pastLimit.faults) {
                past.remove(at: alike[0])
            }
        }
        return open.mapValues(\.signature) != before
    }
}
