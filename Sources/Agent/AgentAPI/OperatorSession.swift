internal import HealthModel
internal import TerminalText

/// One command that changes something, from the request to its last line. In JSON that is always a single `done` event,
/// also after a rollback or a wait.
package final class OperatorSession {
    private struct DrainResult: Encodable {
        let line: ProgressLine
        let isSafe: Bool

        func encode(to encoder: any Encoder) throws {
            try line.encode(to: encoder)
            try ["safeToPowerOff": isSafe].encode(to: encoder)
        }
    }

    private let command: Command
    private let terminal: Terminal = .standardOutput
    private let start: ContinuousClock.Instant = .now
    private var request: OperatorRequest
    private var text: ProgressText
    private var events: [ProgressLine.Event] = []

    private var node: String { request.node }
    private var isDryRun: Bool { request.dryRun == true }

    package init(_ request: OperatorRequest, _ command: Command, listsChecks: Bool = false) {
        self.request = request
        self.command = command
        text = ProgressText(on: terminal, listsChecks: listsChecks)
    }

    /// For the commands that take effect at once.
    package func run(_ path: String) async throws(APIError) -> CommandOutcome {
        finish(try await send(path))
    }

    /// - Parameter confirms: asks a question on a terminal; nil without one.
    package func clear(confirms: ((String) -> Bool)?) async throws(APIError) -> CommandOutcome {
        if confirms != nil || node == OperatorRequest.thisNode {
            let status: StatusDocument = try await command.client.status()
            if node == OperatorRequest.thisNode { request.node = status.node }
            let dangerous: [FindingDocument] = status.assessment.findings.filter {
                $0.consequence == .corruptsData && $0.latched
            }
            if let confirms, node == status.node, !dangerous.isEmpty {
                let names: [String] = dangerous.map { "\($0.title ?? $0.component) (\($0.rule))" }
                let question: String =
                    "This also clears a fault that can corrupt data: \(names.joined(separator: ", ")). Has it been repaired?"
                guard confirms(question.withoutControls) else {
                    throw APIError(.refused, "Nothing was cleared. To clear one part, run forewarn clear PART.")
                }
            }
        }
        return finish(try await send("/v1/clear"))
    }

    // MARK: - Drain

    /// An empty node that is not safe to power off is a failure.
    /// - Parameters:
    ///   - isLeaving: the caller says what follows a success.
    ///   - otherGuests: the risk from guests outside the cluster on a node, given its name and the status.
    package func drain(
        rollsBack: Bool, isLeaving: Bool = false,
        otherGuests: (String, StatusDocument) -> String? = { _, _ in nil }
    ) async throws(APIError) -> CommandOutcome {
        let before: StatusDocument = try await command.client.status()
        if node == OperatorRequest.thisNode { request.node = before.node }
        guard !isDryRun, before.standalone != true else { return finish(try await send("/v1/drain")) }
        let wasInStandby: Bool = before.cluster.nodes.contains { $0.name == node && $0.standby }
        InterruptNotice.set(
            terminal.paragraph(
                "Interrupted. The drain continues in the background\(rollsBack ? ", without rollback" : ""). "
                    + "Run forewarn drain \(node) to follow it, or "
                    + "forewarn undrain \(node) to cancel it.") + verdict(risk: "the drain is not confirmed"))
        defer { InterruptNotice.clear() }
        var done: ProgressLine
        do {
            done = try await send("/v1/drain")
        } catch {
            let outcome: CommandOutcome = command.fail(error)
            if command.format == .text { command.print(verdict(risk: "the drain is not confirmed")) }
            return outcome
        }
        // A refusal has changed nothing, unless it is that of a second plan, made after the VMs were migrated.
        let hasChanged: Bool =
            events.contains(.outcome) && (done.result != .refused || events.count { $0 == .plan } > 1)
        if rollsBack || done.needsUndrain == true, done.result != .ok, hasChanged, !wasInStandby {
            progress(done.message)
            done.message = await rollBack()
        }
        let after: StatusDocument? = try? await command.client.status()
        var risk: String? = "forewarnd does not answer"
        if let after { risk = MaintenanceCheck.powerOffRisk(of: node, in: after) }
        if done.result != .ok {
            risk = risk ?? "the drain did not complete"
        } else if request.duration != nil, wasInStandby {
            progress("--for was not applied, because \(node) was already drained")
        }
        if risk == nil, let after { risk = otherGuests(node, after) }
        done.elapsedMilliseconds = elapsed
        switch command.format {
        case .json: command.print(json: DrainResult(line: done, isSafe: risk == nil))
        case .text: command.print(text.lines(done) + (isLeaving && risk == nil ? [] : verdict(risk: risk)))
        }
        return done.result == .ok && risk != nil ? .refused : CommandOutcome(done.result)
    }

    private func verdict(risk: String?) -> [String] {
        guard let risk else {
            return terminal.paragraph(
                "to power off \(node). Afterwards, run forewarn undrain \(node).", label: "SAFE ", style: .green)
        }
        return terminal.paragraph("to power off \(node): \(risk.asSentence)", label: "NOT SAFE ", style: .red)
    }

    /// - Returns: the last message of the drain.
    private func rollBack() async -> String {
        progress("rolling back")
        request = OperatorRequest(node: node)
        var failure: String = ""
        // Pacemaker is usually still busy, which can invalidate the simulation that an undrain starts with.
        for _ in 0..<3 {
            do {
                let done: ProgressLine = try await send("/v1/undrain")
                if done.result == .ok {
                    return "The drain was rolled back; resources that had moved may stay on the peer"
                }
                failure = done.message
                guard done.result == .unknown else { break }
            } catch {
                failure = error.message
                break
            }
        }
        return "Neither the drain nor its rollback completed. \(failure.asSentence) Check forewarn status"
    }

    // MARK: - Undrain

    package func undrain(waits: Bool) async throws(APIError) -> CommandOutcome {
        try await resolveNode()
        guard !isDryRun else { return finish(try await send("/v1/undrain")) }
        InterruptNotice.set(
            terminal.paragraph("Interrupted. The undrain continues in the background; see forewarn status."))
        var done: ProgressLine = try await send("/v1/undrain")
        guard waits, done.result == .ok else { return finish(done) }
        let timeout: Duration = request.timeout.flatMap(DurationText.parse) ?? .seconds(3600)
        done.message = "\(node) is back in service, and no replica is behind"
        while let pending = await pendingReturn() {
            guard start.duration(to: .now) < timeout else {
                done.result = .failed
                done.message =
                    "\(node) is undrained, but not ready after \(DurationText.format(timeout)): \(pending.asSentence) "
                    + "Run the command again to keep waiting"
                break
            }
            progress("waiting: \(pending)")
            try? await Task.sleep(for: .seconds(1))
        }
        done.elapsedMilliseconds = elapsed
        return finish(done)
    }

    /// A resynchronisation can outlast a restart of the daemon.
    private func pendingReturn() async -> String? {
        do {
            return MaintenanceCheck.pendingReturn(of: node, in: try await command.client.status())
        } catch {
            return error.message
        }
    }

    // MARK: - Exchange

    private var elapsed: Int64 { start.duration(to: .now).wholeMilliseconds }

    private func resolveNode() async throws(APIError) {
        if node == OperatorRequest.thisNode { request.node = try await command.client.status().node }
    }

    /// Prints the daemon's progress and returns its last line unprinted.
    private func send(_ path: String) async throws(APIError) -> ProgressLine {
        var done: ProgressLine?
        let offset: Int64 = events.isEmpty ? 0 : elapsed
        try await command.client.order(path, request) { bytes in
            guard var line = try? APIClient.decode(ProgressLine.self, bytes) else { return }
            line.elapsedMilliseconds += offset
            events.append(line.event)
            if line.event == .done { done = line } else { show(line) }
        }
        guard let done else {
            throw APIError(.unreadable, "forewarnd did not report a result." + UnreachableDaemon.orderMayStand)
        }
        return done
    }

    private func progress(_ message: String) {
        show(ProgressLine(.progress, node: node, message, elapsedMilliseconds: elapsed))
    }

    private func finish(_ done: ProgressLine) -> CommandOutcome {
        show(done)
        return CommandOutcome(done.result)
    }

    private func show(_ line: ProgressLine) {
        switch command.format {
        case .json: command.print(json: line)
        case .text: command.print(text.lines(line))
        }
    }
}
