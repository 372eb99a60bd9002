internal import AgentAPI
internal import HealthModel

/// Follows the daemon's status until a condition holds. The daemon may restart meanwhile.
struct StatusWatch {
    let client: APIClient
    let console: Console

    /// - Parameters:
    ///   - remedy: for the error after the timeout.
    ///   - pending: what is still missing; nil ends the wait.
    @discardableResult
    func wait(_ timeout: Duration, remedy: String, while pending: (StatusDocument) async throws -> String?) async throws
        -> StatusDocument
    {
        let start: ContinuousClock.Instant = .now
        var shown: (text: String, at: ContinuousClock.Instant) = ("", start)
        while true {
            var reason: String = "forewarnd does not answer"
            if let status: StatusDocument = try? await client.status() {
                guard let missing: String = try await pending(status) else { return status }
                reason = missing
            }
            guard .now < start + timeout else {
                throw OperationsError("After \(DurationText.format(timeout)), \(reason). \(remedy)")
            }
            // Progress figures change every second.
            if reason.filter(\.isLetter) != shown.text.filter(\.isLetter)
                || (reason != shown.text && .now > shown.at + .seconds(30))
            {
                console.say(reason, label: "waiting: ")
                shown = (reason, .now)
            }
            try await Task.sleep(for: .milliseconds(500))
        }
    }

    func run(_ name: String, _ body: () async throws -> Int32) async -> Int32 { await console.run(name, body) }

    /// As `run`, and never beside another such command.
    func exclusively(_ name: String, _ body: () async throws -> Int32) async -> Int32 {
        await run(name) { try await MaintenanceLock.holding(console, body) }
    }

    func statusOfCluster() async throws -> StatusDocument {
        let status: StatusDocument = try await client.status()
        if let adapter: Platform.Adapter = status.platform?.adapter(on: status.node) {
            throw OperationsError(
                "This is a \(adapter.name) node. Take it out with \(adapter.drainCommand), and bring it back with \(adapter.undrainCommand)."
            )
        }
        guard status.standalone != true else {
            throw OperationsError("This server is standalone, so it has no cluster. See forewarn setup.")
        }
        return status
    }
}
