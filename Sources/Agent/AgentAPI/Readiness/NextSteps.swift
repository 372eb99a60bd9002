internal import HealthModel

/// Decides the one next step for each cause of NOT PROTECTED. Every view shows what this returns.
struct NextSteps {
    static let doctor: String = "forewarn doctor"

    let status: StatusDocument

    /// The check with its step, which also replaces its remedy and commands where they differ.
    func resolved(_ check: Check) -> Check {
        guard check.verdict != .passed else { return check }
        var result: Check = check
        let own: NextStep = ownStep(of: check)
        result.next = own
        guard let node = status.cluster.nodes.first(where: { $0.name == check.awaits }),
            let step: NextStep = step(toBringBack: node, for: check)
        else { return result }
        // The check's own words say more, such as what to do if that node is lost for good.
        if step.kind == own.kind, step.command == own.command, step.node == own.node, node.rejoin == nil,
            node.crash?.state != .fault, !check.remedy.isDoctor
        {
            return result
        }
        (result.next, result.remedy) = (step, Remedy(step.text))
        result.remedy.commands = step.command.map { [ShellCommand($0, on: step.node)] } ?? []
        return result
    }

    /// nil while a rejoin there neither runs nor waits for a person.
    func step(ofRejoinOn node: NodeDocument) -> NextStep? {
        let (name, command): (String, String) = (node.name, "forewarn rejoin")
        return switch node.rejoin {
        case nil: nil
        case let record? where record.isUnderWay:
            NextStep(.repair, "Forewarn is rejoining the copy on \(name).")
        case let record? where record.state == .asks:
            NextStep(
                .person, "Run \(command) on \(name), which asks before it discards data.", command: command, on: name)
        case let record?:
            NextStep(
                .person,
                "Remove the cause, then run \(command) on \(name). The automatic rejoin has failed: \(record.text.asSentence)",
                command: command, on: name)
        }
    }

    private func ownStep(of check: Check) -> NextStep {
        let kind: NextStep.Kind = check.isPassing == true ? .wait : .person
        let (remedy, first): (Remedy, ShellCommand?) = (check.remedy, check.remedy.commands.first)
        if check.reason == .alarm {
            let advice: String = AlarmFacts(Alarm.Code(rawValue: check.code.rawValue)).advice
            return NextStep(kind, first.map { "Run \($0.text)" } ?? advice, command: first?.text)
        }
        if status.cluster.transition == .active, !check.isPlanned, first == nil,
            [.crash, .resource].contains(check.code) || check.reason == .gate
        {
            return NextStep(.wait, "Pacemaker is at work. If this lasts, run \(Self.doctor).", command: Self.doctor)
        }
        guard remedy.isDoctor || remedy.advice.isEmpty else {
            return NextStep(kind, remedy.advice, command: first?.text, on: first?.node)
        }
        guard let first, remedy.commands.count <= 2 else {
            return NextStep(kind, Remedy.doctor.advice, command: Self.doctor)
        }
        let words: [String] = remedy.commands.map { "`\($0.text)`" + ($0.node.map { " on \($0)" } ?? "") }
        let text: String = "Run \(words.joined(separator: ", then ")). For details, run \(Self.doctor)."
        return NextStep(kind, text, command: first.text, on: first.node)
    }

    /// The first thing that keeps the node, or its copy of a database, from serving. nil leaves it to the check.
    private func step(toBringBack node: NodeDocument, for check: Check) -> NextStep? {
        let (name, word): (String, String) = (node.name, node.name.shellWord)
        let peer: PeerDocument? = status.peer.first { $0.node == name }
        let isAboutNode: Bool = check.subject == name && [.node, .readiness].contains(check.code)
        if node.crash?.state == .restarting {
            return NextStep(.repair, "Forewarn has powered \(name) on, and returns it to service once it is healthy.")
        }
        if status.rehearsal == name { return NextStep(.wait, "The rehearsal ends by itself.") }
        if node.unclean, status.cluster.quorate { return nil }
        guard node.online else {
            if node.crash?.isOpen == true, node.isMarked != true, !node.isDrained {
                let command: String = "forewarn recover \(word)"
                return NextStep(
                    .wait, "Forewarn is reading the event log of \(name). If that lasts, run \(command).",
                    command: command)
            }
            if node.isDrained, !node.wasFencedWhileDrained {
                let text: String = "Run forewarn rejoin on \(name) when the work is done."
                return NextStep(.person, text, command: "forewarn rejoin", on: name)
            }
            let isFaulty: Bool = node.isMarked == true || node.crash?.state == .fault
            let command: String = "forewarn recover \(word)"
            return NextStep(.person, "\(isFaulty ? "Repair \(name), then run" : "Run") \(command).", command: command)
        }
        let isLatched: Bool =
            peer == nil && status.assessment.findings.contains { $0.latched && $0.severity >= .failing }
        if node.isMarked == true || isLatched {
            return NextStep(
                .person, "Repair \(name), then run forewarn clear there.", command: "forewarn clear", on: name)
        }
        if node.isDrained {
            let text: String = "Run forewarn undrain \(name) when the work is done."
            return NextStep(.person, text, command: "forewarn undrain \(word)")
        }
        guard !isAboutNode, !node.standby else { return nil }
        if let lost: NodeDocument = status.cluster.nodes.first(where: \.unclean) {
            return NextStep(.wait, "Nothing is repaired until Pacemaker has fenced \(lost.name).")
        }
        if let step: NextStep = step(ofRejoinOn: node) { return step }
        if peer?.health ?? status.health == .red {
            return NextStep(.person, "Repair \(name) first; forewarn status there names the fault.")
        }
        let kind: NextStep.Kind = check.isPassing == true || status.cluster.transition == .active ? .wait : .person
        return NextStep(
            kind, "\(kind == .wait ? "If that lasts, run" : "Run") forewarn rejoin on \(name).",
            command: "forewarn rejoin", on: name)
    }
}

extension NextStep {
    /// The step to show first. Whatever needs a person comes before a running repair, and Forewarn's own commands first.
    static func first(of checks: [Check]) -> NextStep? {
        let steps: [NextStep] = checks.compactMap(\.next)
        let personal: [NextStep] = steps.filter { $0.kind == .person }
        let specific: [NextStep] = personal.filter { $0.command != nil && $0.command != NextSteps.doctor }
        if let step: NextStep = specific.first(where: { $0.command?.hasPrefix("forewarn ") == true }) ?? specific.first
            ?? personal.first
        {
            return step
        }
        guard let repair: NextStep = steps.first(where: { $0.kind == .repair }) else { return steps.first }
        return NextStep(.repair, "\(repair.text.dropLast()); there is nothing to do.")
    }
}
