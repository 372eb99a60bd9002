internal import HealthModel
package import TerminalText

/// `forewarn status`: whether the pair is protected, one row per node, then what needs attention.
package enum StatusText {
    /// On a terminal, messages that do not fit the screen are counted instead, unless `isVerbose`.
    package static func lines(_ status: StatusDocument, isVerbose: Bool = false, on terminal: Terminal = .plain)
        -> [String]
    {
        let protection: Protection = Protection(status)
        var lines: [String] = terminal.paragraph(
            protection.summary, label: "\(protection.label): ", style: style(protection.state))
        if !protection.isProtected || protection.pausedUntil != nil, let outlook = protection.outlook {
            lines += terminal.paragraph(outlook.line)
        }
        if let next: NextStep = protection.next { lines += terminal.paragraph(next.text, label: "\(next.label): ") }
        if let server: String = status.server?.words,
            isVerbose || status.openProblems.contains(where: { $0.severity > .advisory })
        {
            lines += terminal.paragraph(server, label: "Server: ")
        }
        lines += [""] + nodes(status, on: terminal)
        let messages: [[String]] = StatusMessage.all(in: status, protection).map {
            terminal.paragraph($0.text, label: $0.level.label.padded(to: 10), style: $0.level.style)
        }
        if !messages.isEmpty { lines.append("") }
        guard !isVerbose else { return lines + messages.joined() + [""] + DetailText.lines(status) }
        // One row is for the shell's prompt.
        let room: Int = (terminal.rows ?? .max) - 1
        guard lines.count + messages.joined().count > room else { return lines + messages.joined() }
        for (index, message) in messages.enumerated() {
            guard index == 0 || lines.count + message.count < room else {
                return lines + ["\(messages.count - index) more: run forewarn status --verbose"]
            }
            lines += message
        }
        return lines
    }

    private static func nodes(_ status: StatusDocument, on terminal: Terminal) -> [String] {
        let names: [String] = Set([status.node] + status.peer.map(\.node) + status.cluster.nodes.map(\.name)).sorted()
        let columns: Int = status.standalone == true ? 3 : 5
        let header: [String] = ["NODE", "HEALTH", "SCORE", "FENCING", "RUNNING"]
        var table: TextTable = TextTable(header: Array(header.prefix(columns)))
        let used: Int = max(4, names.map(\.count).max() ?? 0) + "  unknown  SCORE  not ready  ".count
        for name in names {
            let peer: PeerDocument? = status.peer.first { $0.node == name }
            let health: NodeHealth = name == status.node ? status.health : peer?.health ?? .unknown
            let score: Int? = name == status.node ? status.score : peer?.score
            let canFence: Bool = status.fencingProblem(of: name) == nil
            let cells: [String] = [
                name, health.rawValue, score.map(String.init) ?? "-",
                canFence ? "ready" : status.cluster.reachable ? "not ready" : "unknown",
                running(on: name, status, width: (terminal.columns ?? .max) - used),
            ]
            table.row(Array(cells.prefix(columns)), styles: [1: style(health), 3: canFence ? .green : .red])
        }
        return table.lines(on: terminal)
    }

    /// "vip, vm-erp, +3 more", or "(drained)".
    private static func running(on name: String, _ status: StatusDocument, width: Int) -> String {
        guard let node = status.cluster.nodes.first(where: { $0.name == name }) else { return "unknown" }
        var states: [String] = node.unclean ? ["unclean"] : node.online ? [] : ["offline"]
        if node.standby {
            states.append(
                [nil, StandbyMark.agentOwner, StandbyMark.upsOwner].contains(node.standbyOwner) ? "standby" : "drained")
        }
        let state: [String] = states.isEmpty ? [] : ["(\(states.joined(separator: ", ")))"]
        let workload: [String] = status.workload(on: name)
        guard !workload.isEmpty else { return state.first ?? "-" }
        for count in (1...workload.count).reversed() {
            let rest: String = count < workload.count ? ", +\(workload.count - count) more" : ""
            let text: String = ([workload.prefix(count).joined(separator: ", ") + rest] + state).joined(separator: " ")
            if text.count <= width { return text }
        }
        return (["\(workload.count) active"] + state).joined(separator: " ")
    }

    private static func style(_ state: Protection.State) -> TextStyle {
        switch state {
        case .protected: .green
        case .monitoringOnly: .yellow
        case .notProtected: .red
        case .standalone: .bold
        }
    }

    private static func style(_ health: NodeHealth) -> TextStyle {
        switch health {
        case .green: .green
        case .yellow, .unknown: .yellow
        case .red: .red
        }
    }
}
