internal import AgentCore
internal import HealthModel
internal import HealthPolicy
internal import Logging

/// Turns the state machine's records into journal entries and log lines.
struct JournalRecorder {
    typealias Note = Chronicle.Note

    /// When a decision was journalled whose alternatives have not been.
    var unexplainedSince: MonotonicInstant?
    private(set) var count: Int = 0

    private let journal: any JournalPort
    private let logger: Logger
    private var chronicle: Chronicle = Chronicle()
    private var writeError: String?
    /// An action that keeps failing in the same way is journalled once.
    private var lastFailure: [String]?
    private var failedRepair: RepairDecision?

    init(_ journal: any JournalPort, logger: Logger) {
        self.journal = journal
        self.logger = logger
    }

    var alarm: Alarm? {
        (journal.trouble() ?? writeError).map {
            Alarm(.journalUnwritable, .warning, "The journal cannot be written: \($0)")
        }
    }

    mutating func update(_ alarms: [Alarm], node: String, at now: Moment) {
        write(chronicle.alarms(alarms), node: node, at: now)
    }

    mutating func write(_ record: Record, node: String, at now: Moment) {
        write(notes(for: record, node: node), node: node, at: now)
    }

    mutating func write(_ notes: [Note], node: String, at now: Moment) {
        count += notes.count
        for note in notes {
            let level: Logger.Level = [.alarm, .fence, .refused].contains(note.kind) ? .warning : .info
            logger.log(level: level, "\(note.kind.rawValue)", metadata: ["message": "\(note.message)"])
            do {
                try journal.append(
                    JournalEntry(
                        kind: note.kind, at: now.instant, wallTime: now.wall, node: node, message: note.message,
                        detail: note.detail))
                writeError = nil
            } catch {
                if writeError == nil { logger.error("journal not written", metadata: ["error": "\(error)"]) }
                writeError = "\(error)"
            }
        }
    }

    private mutating func notes(for record: Record, node: String) -> [Note] {
        switch record {
        case .reviewed(let assessment, let statements):
            return chronicle.changes(assessment) + chronicle.requests(statements, besides: node)
        case .decided(let decision, let carriedOut):
            guard let note = chronicle.decided(decision, carriedOut: carriedOut) else { break }
            unexplainedSince = decision.decidedAt
            return [note]
        case .finished(let action, let outcome): return finished(action, outcome)
        case .repaired(let decision, let outcome): return repaired(decision, outcome)
        case .abandoned(let action):
            let message: String = "\(action.kind.word): not started, because an operator command or a reload came first"
            return [Note(kind: .refused, message: message, detail: ["verb": .string(action.kind.word)])]
        // A refusal is journalled with the command's last line.
        case .operatorActed(let action, let outcome) where outcome.status != .refused:
            return [Self.note(.drain, action, outcome)]
        case .holdExpired(let hold):
            let alarm: Alarm = Alarm(
                .holdExpired, .warning,
                "The hold set by \(hold.owner) has expired (\(hold.reason)). It no longer blocks automatic moves.")
            return [
                Chronicle.note(.alarm, alarm, adding: ["owner": hold.owner, "reason": hold.reason, "hold": "over"])
            ]
        case .verdict(let entry, let owner): return [Self.note(entry, owner: owner)]
        case .mode(let mode, let previous, let underWay): return [Self.note(mode, previous: previous, underWay)]
        case .unreachable(let failure, isNew: true):
            logger.warning(
                "cluster unreachable", metadata: ["code": "\(failure.code)", "message": "\(failure.message)"])
        case .stepLimitReached: logger.warning("evaluation reached its step limit")
        default: break
        }
        return []
    }

    private mutating func finished(_ action: Action, _ outcome: ActionOutcome) -> [Note] {
        // Every attempt at a statement has a new nonce.
        let target: String = action.kind.isStatement ? "" : action.kind.value
        let summary: [String] = [action.kind.word, target, outcome.status.rawValue, outcome.message]
        guard summary != lastFailure else { return [] }
        lastFailure = outcome.succeeded ? nil : summary
        if outcome.succeeded { chronicle.actionSucceeded() }
        let kind: JournalEntry.Kind =
            switch action.kind {
            case .fencePeer: .fence
            case .requestPowerOff where outcome.succeeded: .powerOffRequested
            default: outcome.status == .refused ? .refused : .action
            }
        return [Self.note(kind, action, outcome)]
    }

    private mutating func repaired(_ decision: RepairDecision, _ outcome: ActionOutcome) -> [Note] {
        defer { failedRepair = outcome.succeeded ? nil : decision }
        guard outcome.succeeded || decision != failedRepair, decision.repair != .recordRejoin(nil) else { return [] }
        return [
            Note(
                kind: .repair, message: "\(decision.repair.word): \(decision.reason). \(outcome.message)",
                detail: [
                    "verb": .string(decision.repair.word), "value": .string(decision.repair.node ?? ""),
                    "reason": .string(decision.reason), "status": .string(outcome.status.rawValue),
                    "outcome": .string(outcome.message),
                ])
        ]
    }

    private static func note(_ kind: JournalEntry.Kind, _ action: Action, _ outcome: ActionOutcome) -> Note {
        Note(
            kind: kind, message: "\(action.kind.word): \(outcome.message)",
            detail: [
                "verb": .string(action.kind.word), "value": .string(action.kind.value),
                "reason": .string(action.reason), "status": .string(outcome.status.rawValue),
                "outcome": .string(outcome.message),
                "finished_ms": .integer(outcome.finishedAt.nanoseconds / 1_000_000),
            ])
    }

    private static func note(_ entry: DecisionLedger.Entry, owner: String) -> Note {
        let verdict: String = entry.verdict?.rawValue ?? ""
        return Note(
            kind: .verdict,
            message:
                "Entry \(entry.number) (\(entry.causes.map(Finding.label).joined(separator: ", "))) was a \(verdict) alarm",
            detail: [
                "entry": .integer(Int64(entry.number)), "verdict": .string(verdict), "owner": .string(owner),
                "rules": .array(entry.rules.map(JSONValue.string)),
            ])
    }

    private static func note(_ mode: AgentMode, previous: String?, _ underWay: Action?) -> Note {
        let meaning: String = mode == .act ? "decisions are carried out" : "decisions are recorded but not carried out"
        let change: String = previous.map { ", it was \($0)" } ?? ""
        let begun: String = underWay.map { "; an action that had already started continues: \($0.reason)" } ?? ""
        return Note(
            kind: .mode, message: "Mode \(mode)\(change): \(meaning)\(begun)",
            detail: ["mode": .string(mode.rawValue), "before": previous.map(JSONValue.string) ?? .null])
    }
}
