package import HealthModel

/// Every evacuation that was decided, made, only recorded or stopped by the gate, with the rules that called for it, and what a person said
/// of it later: whether the alarm was true. Beside them the decisions that move nothing: `DecisionLedger+WithoutMove`.
package struct DecisionLedger: Codable, Equatable, Sendable {
    package enum Verdict: String, Codable, Sendable, CaseIterable {
        case trueAlarm = "true"
        case falseAlarm = "false"
    }

    package struct Entry: Codable, Equatable, Sendable {
        /// Counts from 1 on this node.
        package var number: Int
        /// Seconds since 1970, for people.
        package var wall: Int64
        /// Ids of the findings that called for it.
        package var causes: [String]
        package var rules: [String]
        /// The value that was, or would have been, published.
        package var value: Int
        package var carriedOut: Bool
        /// How the action ended; nil for what was only recorded, or has not ended.
        package var outcome: String?
        package var verdict: Verdict?
        /// nil if it was not recorded.
        package var grounds: Grounds?
        /// The number of the evacuation to which this adds a power-off; nil if it is an evacuation itself.
        package var follows: Int?
        /// It was ordered, and the workload has not been seen running elsewhere since. nil is no.
        package var isUnfinished: Bool?
        /// While it is unfinished: how much workload ran in the whole cluster at the order.
        package var expectedWorkload: Int?
        /// The node ran no workload, so it was only marked. nil is no.
        package var wasEmpty: Bool?
    }

    /// Why it was decided, in short: the file has a fixed size, and the journal has every word.
    package struct Grounds: Codable, Equatable, Sendable {
        /// Where the ladder was to end.
        package var rung: Rung
        /// What was measured of the first causes.
        package var evidence: [String]
        /// The questions of the gate that were answered yes.
        package var gate: [String]
        /// The answers that have kept it from beginning, by question; nil where the gate let it pass.
        package var stoppedBy: [String: String]?

        package init(_ decision: Decision, causes: [Finding]) {
            rung = decision.wanted
            evidence = causes.prefix(2).compactMap { $0.evidence.first.map { String($0.prefix(120)) } }
            gate = decision.gate.filter { $0.verdict == .yes }.map(\.question.rawValue)
        }
    }

    /// The entry of what is called for now. Kept across a restart, which makes no second incident of it.
    private struct Incident: Codable, Equatable, Sendable {
        var number: Int
        var isCarriedOut = false
        /// What called for it before a power-off was; nil if nothing did.
        var earlierCauses: [String]?
        /// The number of that entry, which is the incident's again once a person has lifted what called for the power-off.
        var earlierNumber: Int?
        /// A person has lifted what called for its power-off; nil is no.
        var isCleared: Bool?
    }

    /// Verdicts on one rule, also of entries that are gone.
    package struct Tally: Codable, Equatable, Sendable {
        package var right = 0
        package var wrong = 0

        package init(right: Int = 0, wrong: Int = 0) {
            self.right = right
            self.wrong = wrong
        }

        package var total: Int { right + wrong }
        /// 0...1.
        package var precision: Double { total == 0 ? 1 : Double(right) / Double(total) }
    }

    package private(set) var entries: [Entry] = []
    /// Decisions to avoid this node, and to switch a peer off. They have room of their own, so
    /// that a warning that comes and goes pushes out no evacuation.
    package internal(set) var withoutMove: [Entry] = []
    /// The numbers of the entries whose findings still call for avoid.
    var standingAvoids: [Int]?
    package private(set) var tallies: [String: Tally] = [:]
    /// Seconds since 1970 of the newest entry that is gone; nil for none.
    package private(set) var forgottenUntil: Int64?
    private var last = 0
    private var incident: Incident?

    /// What is kept: the state file has a fixed size.
    static let entryLimit = 32
    package static let causeLimit = 4
    static let ruleLimit = 64

    package init() {}

    /// The entry of what is called for now; nil if nothing is, or it is gone.
    package var current: Entry? { currentIndex.map { entries[$0] } }

    private var currentIndex: Int? { entries.lastIndex { $0.number == incident?.number } }

    /// Whether an evacuation that is decided now is another one than the last: that was over, or was for other components, or its
    /// workload has come back, or it was not to end in a power-off.
    /// - Parameter isDone: the mode lets it be carried out.
    package func isNews(causes: [String], moves: Bool, wanted: Rung = .evacuate, isDone: Bool = false) -> Bool {
        guard let incident, let entry = current, escalated(to: wanted) == nil else { return true }
        // One that only says that a power-off was put off has no rule to which a move could be charged.
        if moves, entry.rules.isEmpty { return true }
        // What opened the gate is what a verdict has to count for.
        if moves, waiting != nil, causes.first != entry.causes.first { return true }
        // A finding's id is its rule's, a slash, and its component. A reading that swings between two thresholds changes the rule,
        // which matters only where it is now done: a verdict on that counts for the rule that moved.
        func subject(_ id: String) -> Substring {
            isDone && !entry.carriedOut ? id[...] : id[(id.firstIndex(of: "/") ?? id.startIndex)...]
        }
        let known = Set((entry.causes + (incident.earlierCauses ?? [])).map(subject))
        return (incident.isCarriedOut && moves) || (!causes.isEmpty && known.isDisjoint(with: causes.map(subject)))
    }

    /// The entry of what is called for now, if that was not to end in a power-off and `wanted` is one.
    package func escalated(to wanted: Rung) -> Entry? {
        guard wanted == .powerOff, let entry = current, let rung = entry.grounds?.rung else { return nil }
        return rung != .powerOff || incident?.isCleared == true ? entry : nil
    }

    /// How many entries are gone.
    package var forgotten: Int { last - entries.count - withoutMove.count }

    /// The entry of what is called for now, if the gate has not let it pass.
    package var waiting: Entry? {
        current?.grounds?.stoppedBy != nil ? current : nil
    }

    /// The gate stops what `waiting` stands for, or what has just been entered. Each question keeps its first answer: numbers in
    /// it count up, and every change is written to the disk.
    /// - Parameter reasons: by question, or by rung for what is no question of the gate.
    package mutating func stopped(by reasons: [(name: String, words: String)]) {
        guard let index = currentIndex, var grounds = entries[index].grounds else { return }
        let answers = reasons.map { ($0.name, String($0.words.prefix(120))) }
        let all = (grounds.stoppedBy ?? [:]).merging(answers) { first, _ in first }
        grounds.stoppedBy = all
        grounds.gate.removeAll { all[$0] != nil }
        entries[index].grounds = grounds
    }

    /// The gate lets pass what it had stopped, or what was only recorded is done now.
    /// - Parameter moves: a workload is to leave by it.
    /// - Returns: false if it needs an entry of its own: the one that there is tells of a cause that a person has lifted since.
    @discardableResult
    package mutating func passed(value: Int, wall: Int64, grounds: Grounds, isDone: Bool, moves: Bool = false) -> Bool {
        guard let index = currentIndex, waiting != nil || isDone && !entries[index].carriedOut else { return true }
        guard incident?.isCleared != true else { return false }
        (entries[index].value, entries[index].wall, entries[index].grounds) = (value, wall, grounds)
        if isDone, moves { entries[index].follows = nil }
        return true
    }

    /// The evacuation of the current entry was tried.
    /// - Parameters:
    ///   - moves: a workload has yet to leave.
    ///   - running: the workload of all nodes.
    package mutating func tried(_ outcome: ActionOutcome, moves: Bool = false, running: Int? = nil) {
        guard let open = incident, !open.isCarriedOut, waiting == nil else { return }
        ended(open.number, as: outcome.status.rawValue)
        incident?.isCarriedOut = outcome.succeeded
        guard let index = currentIndex else { return }
        entries[index].isUnfinished = moves || !outcome.succeeded ? true : nil
        entries[index].expectedWorkload = moves ? running : nil
        entries[index].wasEmpty = !moves && running != nil && entries[index].follows == nil ? true : nil
    }

    private var lastTried: Int? { entries.lastIndex { $0.carriedOut && $0.follows == nil } }

    /// The last evacuation that was tried has not been seen to its end.
    package var awaitsEmptying: Bool { lastTried.map { entries[$0].isUnfinished == true } ?? false }

    /// The node is evacuated, and carries nothing.
    /// - Parameter running: the workload of the other nodes.
    package mutating func emptied(running: Int = .max) {
        guard let lastTried, running >= entries[lastTried].expectedWorkload ?? 0 else { return }
        (entries[lastTried].isUnfinished, entries[lastTried].expectedWorkload) = (nil, nil)
    }

    /// A person has lifted what called for a power-off: the same finding again is news.
    package mutating func cleared() {
        guard current?.grounds?.rung == .powerOff else { return }
        guard let earlier = entries.first(where: { $0.number == incident?.earlierNumber }) else {
            incident?.isCleared = true
            return
        }
        let status = earlier.outcome.flatMap(ActionOutcome.Status.init(rawValue:))
        incident = Incident(number: earlier.number, isCarriedOut: status == .confirmed || status == .already)
    }

    /// Nothing calls for an evacuation any more.
    package mutating func calmed() { incident = nil }

    /// - Returns: the entry's number.
    @discardableResult
    package mutating func decided(
        causes: [String], rules: [String], value: Int, carriedOut: Bool, wall: Int64,
        grounds: Grounds? = nil, follows: Int? = nil
    ) -> Int {
        var entry = next(causes: causes, rules: rules, value: value, wall: wall, grounds: grounds)
        (entry.carriedOut, entry.follows) = (carriedOut, follows)
        let earlier = grounds.flatMap { escalated(to: $0.rung) }
        incident = Incident(
            number: entry.number, earlierCauses: earlier.map { incident?.earlierCauses ?? $0.causes },
            earlierNumber: earlier?.grounds?.rung == .powerOff ? nil : earlier?.number)
        entries.append(entry)
        handRulesOver(to: entry)
        while entries.count > Self.entryLimit {
            // A fault that comes and goes before a shut gate must not push out what was done.
            forget(entries.remove(at: entries.dropLast().firstIndex { $0.grounds?.stoppedBy != nil } ?? 0))
        }
        return entry.number
    }

    /// An entry with the next number.
    mutating func next(
        causes: [String], rules: [String], value: Int, wall: Int64, grounds: Grounds?
    ) -> Entry {
        last += 1
        return Entry(
            number: last, wall: wall, causes: Array(causes.prefix(Self.causeLimit)),
            rules: Array(rules.prefix(Self.causeLimit)), value: value, carriedOut: false, outcome: nil, verdict: nil,
            grounds: grounds)
    }

    mutating func forget(_ gone: Entry) { forgottenUntil = max(gone.wall, forgottenUntil ?? gone.wall) }

    /// Of both kinds.
    package var allEntries: [Entry] { entries + withoutMove }

    package mutating func ended(_ number: Int, as outcome: String) {
        guard let index = entries.firstIndex(where: { $0.number == number }) else { return }
        entries[index].carriedOut = true
        entries[index].outcome = outcome
    }

    /// A later word replaces an earlier one.
    /// - Returns: the entry; nil if there is none of that number.
    package mutating func judge(_ number: Int, _ verdict: Verdict) -> Entry? {
        guard var entry = allEntries.first(where: { $0.number == number }) else { return nil }
        let before = entry.verdict
        entry.verdict = verdict
        entries = entries.map { $0.number == number ? entry : $0 }
        withoutMove = withoutMove.map { $0.number == number ? entry : $0 }
        for rule in Set(entry.rules) {
            guard tallies[rule] != nil || tallies.count < Self.ruleLimit else { continue }
            var tally = tallies[rule] ?? Tally()
            if let before { tally.count(before, -1) }
            tally.count(verdict, 1)
            tallies[rule] = tally
        }
        return entry
    }

    /// All but the numbers and what was said of each rule.
    /// - Returns: whether there was anything to forget.
    package mutating func forgetEntries() -> Bool {
        let gone = allEntries
        for entry in gone { forget(entry) }
        (entries, withoutMove) = ([], [])
        return !gone.isEmpty
    }
}

extension DecisionLedger.Tally {
    fileprivate mutating func count(_ verdict: DecisionLedger.Verdict, _ step: Int) {
        switch verdict {
        case .trueAlarm: right = max(0, right + step)
        case .falseAlarm: wrong = max(0, wrong + step)
        }
    }
}
