package import AgentAPI
internal import AgentCore
internal import HealthModel
internal import HealthPolicy
internal import LinuxAccess

/// Receives the lines of a reply as they happen. A command continues when nobody reads them.
package typealias ProgressSink = @Sendable (ProgressLine) -> Void

package enum OperatorVerb: String, CaseIterable, Sendable {
    case drain, undrain, hold, unhold, clear, verdict, ack, unack
}

/// How long an operator's command waits for `forewarn-actuator`.
package struct OrderPatience: Equatable, Sendable {
    /// Until the first progress line. A hold waits this long for the peer to be informed.
    package var firstWord: Duration
    /// Between further progress lines.
    package var period: Duration
    /// Until a read or preview is abandoned.
    package var total: Duration

    package init(firstWord: Duration = .seconds(2), period: Duration = .seconds(5), total: Duration = .seconds(12)) {
        self.firstWord = firstWord
        self.period = period
        self.total = total
    }
}

/// One operator command from request to last line: validates it, submits it to the state machine, words the answers, and
/// follows a drain until its services have arrived.
struct CommandSession {
    enum Step {
        case submit(OperatorCommand)
        case timeOut
        case timer(Duration)
        case line(ProgressLine)
        case journal(JournalEntry.Kind, String, JSONValue)
    }

    private enum Phase {
        case submitted
        /// A local command has taken effect, and its result is given once the state is saved.
        case applied(ProgressLine.Result, String)
        case planned(DrainPlan, wasOnline: Bool)
        /// Between two reads of the cluster.
        case sleeping(DrainWatch)
        case reading(DrainWatch)
        /// The message is given once the request to be powered off has ended.
        case withdrawing(String, isReading: Bool)
    }

    let emit: ProgressSink
    /// The components of the part that the request names.
    let parts: [Component]?
    private let verb: OperatorVerb
    private let request: OperatorRequest
    private let owner: String
    private let node: String
    private let time: AgentTime
    private let patience: OrderPatience
    private let startedAt: MonotonicInstant
    private let markID: String
    private var phase: Phase = .submitted
    /// How long the present request will have taken when the timer fires.
    private var waited: Duration = .zero
    /// Guests that a first round has moved.
    private var moved: [DrainMove] = []
    /// The confirmed faults before a clear, which also ends those of missing parts.
    private var faults: [Finding] = []
    /// Before a clear.
    private var wasEvacuated: Bool = false
    private var withdrawal: WithdrawalWatch?

    init(
        _ verb: OperatorVerb, _ request: OperatorRequest, parts: [Component]? = nil, owner: String, localNode: String,
        time: AgentTime,
        patience: OrderPatience, emit: @escaping ProgressSink
    ) {
        self.verb = verb
        self.parts = parts
        self.request = request
        self.owner = owner
        self.time = time
        self.patience = patience
        self.emit = emit
        let isLocal: Bool = [.hold, .unhold, .ack, .unack].contains(verb) || parts != nil
        node = verb == .verdict || (isLocal && request.node == OperatorRequest.thisNode) ? localNode : request.node
        startedAt = time.now()
        markID = time.nonce()
    }

    private var needsCluster: Bool { verb == .drain || verb == .undrain }
    private var isDryRun: Bool { needsCluster && request.dryRun == true }
    private var login: String { PlainText.word(owner, or: "operator") }
    private var elapsed: Int64 { startedAt.age(at: time.now()).wholeMilliseconds }

    // MARK: - Submitting

    mutating func start(_ machine: AgentStateMachine) -> [Step] {
        if let (result, message) = objection(machine) { return done(result, message) }
        let duration: Duration? = request.duration.flatMap(DurationText.parse)
        phase = .submitted
        if verb == .clear || verb == .hold { withdrawal = WithdrawalWatch(machine, at: time.now()) }
        switch verb {
        case .drain:
            let wall: Int64 = Int64(time.wall())
            let mark: StandbyMark = StandbyMark(
                owner: PlainText.word(StandbyMark.owner(ofPerson: owner), or: "operator"),
                reason: PlainText.word(request.reason ?? "", or: "maintenance"), since: wall,
                until: duration.map { wall + $0.wholeMilliseconds / 1000 }, id: markID)
            let options: DrainOptions = DrainOptions(
                allowsStops: request.allowStop == true, skippedChecks: request.skipChecks ?? [])
            return submit(.cluster(.drain(node: node, mark: mark, options: options, isDryRun: isDryRun)))
        case .undrain: return submit(.cluster(.undrain(node: node, owner: login, isDryRun: isDryRun)))
        case .hold:
            let reason: String = Printable.clean(request.reason ?? "", limit: OperatorRequest.longestReason)
            return submit(.hold(owner: login, reason: reason.isEmpty ? "no reason given" : reason, duration: duration))
        case .unhold: return submit(.unhold)
        case .clear:
            faults = machine.assessor.assess(at: time.now()).findings.filter { finding in
                finding.confidence == .confirmed && finding.severity > .advisory
                    && parts?.contains { $0.key == finding.component.key } != false
            }
            wasEvacuated =
                machine.engine.state.held.isEvacuation && (parts == nil || faults.contains { $0.severity >= .failing })
            return submit(parts.map(OperatorCommand.clearParts) ?? .clear)
        case .ack: return submit(.acknowledge(component: parts?.first?.id ?? Printable.clean(request.component ?? "")))
        case .unack: return submit(.revokeAcknowledgement(parts ?? []))
        case .verdict:
            guard let entry = Int(request.node), let verdict = DecisionLedger.Verdict(rawValue: request.reason ?? "")
            else { return done(.refused, "A verdict needs an entry number from forewarn report, and true or false") }
            return submit(.verdict(entry: entry, verdict, owner: owner))
        }
    }

    private func objection(_ machine: AgentStateMachine) -> (ProgressLine.Result, String)? {
        if let defect = request.defect { return (.refused, defect) }
        if needsCluster, let adapter: Platform.Adapter = machine.settings.platform.adapter(on: node) {
            let command: String = verb == .drain ? adapter.drainCommand : adapter.undrainCommand
            return (.refused, "\(machine.node) is a \(adapter.name) node. Run \(command)")
        }
        if machine.settings.isStandalone {
            let standalone: String = "\(machine.node) is a standalone server (node.standalone = true)"
            if needsCluster { return (.refused, "\(standalone), and forewarn \(verb) needs a Pacemaker cluster") }
            return node == machine.node ? nil : (.refused, "\(standalone) and knows no node \(node)")
        }
        if verb == .clear, machine.cluster.lastView == nil {
            let cause: String = machine.cluster.alarm?.message ?? "The cluster has not been read yet."
            return (.unknown, "This node's name is not known yet. \(cause)")
        }
        guard !needsCluster, node != machine.node else { return nil }
        if let view = machine.cluster.lastView, view.node(named: node) == nil { return (.refused, view.lacks(node)) }
        return verb == .clear
            ? (.refused, "Each node keeps its own findings: run forewarn clear \(node) on \(node)")
            : (
                .refused,
                "Each node keeps its own \([.ack, .unack].contains(verb) ? "findings" : "hold"): run forewarn \(verb) on \(node)"
            )
    }

    private mutating func submit(_ command: OperatorCommand) -> [Step] { [restartTimer(), .submit(command)] }

    private mutating func restartTimer() -> Step {
        waited = patience.firstWord
        return .timer(waited)
    }

    mutating func timerFired(_ machine: AgentStateMachine) -> [Step] {
        if case .sleeping(let watch) = phase {
            phase = .reading(watch)
            return submit(.cluster(.read))
        }
        if case .withdrawing(let message, isReading: false) = phase {
            phase = .withdrawing(message, isReading: true)
            return submit(.cluster(.read))
        }
        let limit: Duration = needsCluster ? patience.total : patience.firstWord
        let isOverdue: Bool = waited >= limit
        let pause: Duration = isOverdue ? patience.period : min(patience.period, limit - waited)
        let progress: [Step] =
            waited == limit ? [] : [.line(line(.progress, "waiting: \(machine.delay(at: time.now()))"))]
        waited += pause
        return progress + [.timer(pause)] + (isOverdue ? [.timeOut] : [])
    }

    // MARK: - Answers

    mutating func received(_ answer: CommandAnswer, _ machine: AgentStateMachine) -> [Step] {
        switch answer {
        case .working: return [restartTimer()]
        case .planned(let plan):
            phase = .planned(plan, wasOnline: machine.cluster.view?.node(named: node)?.online == true)
            var line: ProgressLine = line(.plan, plan.verdict)
            (line.gate, line.moves) = (plan.gate.map(GateDocument.init), plan.moves.map(MoveDocument.init))
            line.stops = plan.stops.map(\.resource)
            return [.line(line)]
        case .unplanned(let reason):
            if case .reading(let watch) = phase { return follow(watch, machine) }
            if case .withdrawing(let message, _) = phase { return awaitWithdrawal(message, machine) }
            return done(.unknown, "\(unchanged): \(reason)")
        case .finished(let outcome): return finished(outcome, machine)
        case .alreadyHeld(let hold):
            return done(
                .refused, "\(hold.owner) holds this node already: \(hold.reason). Run forewarn unhold first."
            )
        case .holdSet(let hold):
            let end: String = request.duration.map { "for \(Printable.clean($0, limit: 40))" } ?? "until it is lifted"
            return holdChanged(hold, "\(login) holds \(node) \(end): \(hold.reason)")
        case .holdLifted(let hold?):
            return holdChanged(hold, "\(login) lifted the hold set by \(hold.owner): \(hold.reason)")
        case .holdLifted(nil): return done(.ok, "No hold is set; nothing to do")
        case .acknowledged(.accepted(let component, let values)): return acknowledged(component, values)
        case .revoked(false):
            return done(.refused, "That part has no acknowledged counts. forewarn status lists those that do")
        case .revoked(true):
            let message: String =
                "\(login) ended the acknowledgement of \(parts?.first?.name ?? ""); its counts apply again from its next readings"
            phase = .applied(.ok, message)
            return [.journal(.ack, message, ["owner": .string(login), "component": .string(parts?.first?.id ?? "")])]
        case .cleared(.refused(let reason)), .acknowledged(.refused(let reason)): return done(.refused, reason)
        case .cleared(.cleared(let lifted, let remaining)): return cleared(lifted, remaining: remaining, machine)
        case .judged(nil):
            return done(.refused, "The ledger of \(node) has no entry \(request.node); see forewarn report")
        case .judged(let entry?):
            let place: String =
                entry.isRequestOfPeer ? "on the node that asked to be powered off" : "of the evacuation"
            let hint: String = entry.rules.isEmpty ? "; to rate a rule, give the verdict on the entry \(place)" : ""
            phase = .applied(.ok, "Entry \(entry.number) is a \(request.reason ?? "") alarm\(hint)")
            return []
        }
    }

    private mutating func holdChanged(_ hold: DecisionState.OperatorHold, _ message: String) -> [Step] {
        phase = .applied(.ok, message)
        return [.journal(.hold, message, ["owner": .string(login), "reason": .string(hold.reason)])]
    }

    private mutating func acknowledged(_ component: Component, _ values: [String: Double]) -> [Step] {
        let counts: String = values.map { "\($0) \(UInt64(exactly: $1)?.description ?? $1.description)" }.sorted()
            .joined(separator: ", ")
        let message: String = "\(login) acknowledged \(counts) on \(component.name); growth is reported again"
        phase = .applied(.ok, message)
        let reason: String = Printable.clean(request.reason ?? "", limit: OperatorRequest.longestReason)
        return [
            .journal(
                .ack, message, ["owner": .string(login), "component": .string(component.id), "reason": .string(reason)])
        ]
    }

    private mutating func cleared(_ lifted: [String], remaining: [String], _ machine: AgentStateMachine) -> [Step] {
        func names(_ ids: [String]) -> String {
            ids.map { id in faults.first { $0.id == id }?.label ?? Finding.label(ofID: id) }.joined(separator: ", ")
        }
        let ended: [String] = lifted + faults.map(\.id).filter { !(lifted + remaining).contains($0) }
        var message: String =
            remaining.isEmpty
            ? (ended.isEmpty ? "Nothing was latched" : "Cleared: \(names(ended))")
            : "still faulty, not cleared: \(names(remaining))" + (ended.isEmpty ? "" : ". Cleared: \(names(ended))")
        let assessment: Assessment = machine.assessor.assess(at: time.now())
        if wasEvacuated, assessment.health != .unknown,
            !assessment.findings.contains(where: { $0.confidence == .confirmed && $0.severity >= .failing })
        {
            message += ". \(node) can take services again"
        }
        let detail: JSONValue = [
            "lifted": .array(lifted.map(JSONValue.string)), "remaining": .array(remaining.map(JSONValue.string)),
            "owner": .string(owner),
        ]
        phase = .applied(remaining.isEmpty ? .ok : .failed, message)
        return [.journal(.clear, message, detail)]
    }

    private mutating func finished(_ outcome: ActionOutcome?, _ machine: AgentStateMachine) -> [Step] {
        switch phase {
        case .submitted, .sleeping: return []
        case .reading(let watch): return follow(watch, machine)
        case .applied(.ok, let message) where withdrawal != nil:
            return [.line(line(.progress, "waiting: \(node) is withdrawing its request to be powered off"))]
                + awaitWithdrawal(message, machine)
        case .applied(let result, let message): return applied(result, message, machine)
        case .withdrawing(let message, _): return awaitWithdrawal(message, machine)
        case .planned(let plan, let wasOnline):
            let report: [Step] = outcome.map { [.line(line(.outcome, $0.message))] } ?? []
            if let (result, message) = ending(of: plan, outcome, machine) { return report + done(result, message) }
            let watch: DrainWatch = DrainWatch(
                plan, markID: verb == .drain ? plan.standing?.id ?? markID : nil, wasOnline: wasOnline,
                wait: request.timeout.flatMap(DurationText.parse).map {
                    OrderWait(from: startedAt, timeout: $0, isFixed: true)
                }
                    ?? OrderWait(from: time.now(), timeout: machine.settings.decision.vacateDeadline))
            return report + follow(watch, machine)
        }
    }

    private mutating func awaitWithdrawal(_ message: String, _ machine: AgentStateMachine) -> [Step] {
        switch withdrawal?.check(machine, at: time.now()) ?? .withdrawn {
        case .withdrawn: return applied(.ok, message, machine)
        case .failed(let reason): return done(.failed, "The \(verb) is recorded, but \(reason)")
        case .waiting:
            phase = .withdrawing(message, isReading: false)
            return [.timer(machine.settings.watchInterval)]
        }
    }

    private func applied(_ result: ProgressLine.Result, _ message: String, _ machine: AgentStateMachine) -> [Step] {
        guard let failure = machine.persistence.writeAlarm else { return done(result, message + caveats(machine)) }
        return done(.failed, "\(message); but this may be lost at a restart. \(failure.message)")
    }

    private func caveats(_ machine: AgentStateMachine) -> String {
        guard verb == .hold || verb == .unhold, !machine.settings.isStandalone else { return "" }
        let isStated: Bool = machine.confirmedStatement.map { ($0.hold == true) == (verb == .hold) } ?? false
        let begun: Action? = verb == .hold ? machine.underWay : nil
        return (isStated && machine.cluster.isReachable ? "" : "; the peer has not been informed yet")
            + (begun.map { "; an action that had already started continues: \($0.reason)" } ?? "")
    }

    // MARK: - Drains

    private var unchanged: String {
        moved.isEmpty ? "Nothing was changed" : "The virtual machines have moved, but \(node) is not drained"
    }

    /// nil if there is something to follow.
    private func ending(
        of plan: DrainPlan, _ outcome: ActionOutcome?, _ machine: AgentStateMachine
    ) -> (ProgressLine.Result, String)? {
        guard plan.allowed else {
            let isUndecided: Bool = !plan.gate.isEmpty && plan.gate.closed.allSatisfy { $0.verdict == .unknown }
            return (isUndecided || !machine.cluster.isReachable ? .unknown : .refused, plan.verdict)
        }
        guard !isDryRun else { return (.ok, "Dry run: nothing was done") }
        guard let outcome else { return plan.standing == nil ? (.ok, plan.verdict) : nil }
        switch outcome.status {
        case .confirmed, .already: return nil
        case .refused: return (.refused, "\(unchanged): \(outcome.message)")
        case .failed: return (.failed, outcome.message)
        case .unconfirmed:
            let remedy: String =
                verb == .drain
                ? "\(node) may be in standby. Check forewarn status. To undo: forewarn undrain \(node)"
                : "Check forewarn status, and repeat the command if needed"
            return (.unknown, "The change was requested but not confirmed: \(outcome.message) \(remedy)")
        }
    }

    private mutating func follow(_ current: DrainWatch, _ machine: AgentStateMachine) -> [Step] {
        var watch: DrainWatch = current
        switch watch.check(machine.cluster, at: time.now()) {
        case .failed(let reason): return done(machine.cluster.isReachable ? .failed : .unknown, reason)
        case .stranded(let reason):
            var last: ProgressLine = line(.done, reason)
            (last.result, last.needsUndrain) = (.failed, true)
            return [.line(last)]
        case .guestsMoved(let arrived):
            moved += arrived
            return start(machine)
        case .reached(let arrived, let view): return prove(moved + arrived, view)
        case .waiting(let news, let remaining, let arrived):
            phase = .sleeping(watch)
            let sleep: Step = .timer(machine.settings.watchInterval)
            guard let news else { return [sleep] }
            var line: ProgressLine = line(.progress, "waiting: \(news)")
            (line.remaining, line.moves) = (remaining, (moved + arrived).map(MoveDocument.init))
            return [.line(line), sleep]
        }
    }

    /// What runs where now.
    private func prove(_ moves: [DrainMove], _ view: ClusterView) -> [Step] {
        let running: String = view.resources.filter { $0.isWorkload && !$0.nodes.isEmpty }
            .map { "\($0.id) on \($0.nodes.joined(separator: ", "))" }.joined(separator: "; ")
        let arrived: String = moves.map { "\($0.resource) (\($0.role)) on \($0.to)" }.joined(separator: ", ")
        let state: String = "\(node) is \(view.node(named: node)?.standby == true ? "in standby" : "not in standby")"
        var proof: ProgressLine = line(
            .proof,
            "\(state); \(moves.isEmpty ? "" : "moved: \(arrived); ")running: \(running.isEmpty ? "nothing" : running); the DC is idle"
        )
        proof.moves = moves.isEmpty ? nil : moves.map(MoveDocument.init)
        proof.stops = view.resources.filter { !$0.isWorkload && $0.nodes.contains(node) }.map(\.id)
        return [.line(proof), .journal(.drain, state, ["target": .string(node), "elapsed_ms": .integer(elapsed)])]
            + done(.ok, verb == .drain ? "\(node) is drained" : "\(node) is back in service")
    }

    // MARK: - Lines

    private func line(_ event: ProgressLine.Event, _ message: String) -> ProgressLine {
        ProgressLine(event, node: node, message, elapsedMilliseconds: elapsed)
    }

    /// The last line. Every refusal is journalled.
    private func done(_ result: ProgressLine.Result, _ message: String) -> [Step] {
        var last: ProgressLine = line(.done, message)
        last.result = result
        guard result == .refused, !isDryRun else { return [.line(last)] }
        let detail: JSONValue = [
            "verb": .string(verb.rawValue), "target": .string(Printable.clean(node)), "owner": .string(owner),
        ]
        return [.journal(.refused, "\(verb): \(message)", detail), .line(last)]
    }
}

extension MoveDocument {
    fileprivate init(_ move: DrainMove) {
        self.init(resource: move.resource, role: move.role, from: move.from, to: move.to, method: move.method?.rawValue)
    }
}
