internal import FoundationEssentials
internal import HealthModel

/// Passes the nodes' summaries of the timeline through a private attribute, which starts no transition.
struct EventExchange: Sendable {
    private static let attribute: String = "forewarn-events"
    private static let sizeLimit: Int = 48 * 1024

    let runner: any CommandRunner
    let reader: ClusterReader

    /// Writes only a change, or what attrd has lost.
    /// - Returns: the other nodes' summaries.
    func share(_ summary: String) async throws(ClusterError) -> [String: String] {
        guard summary.utf8.count <= Self.sizeLimit, Data(base64Encoded: summary)?.isEmpty == false else {
            throw ClusterError(.badRequest, "A summary of events must be Base64 of at most \(Self.sizeLimit) bytes.")
        }
        let query: PacemakerCommand = PacemakerCommand(
            .attrdUpdater, ["-Q", "-A", "-n", Self.attribute, "--output-as=xml"])
        var all: [String: String] = try StatementReading.parse(await runner.run(query), named: Self.attribute)
        if all.removeValue(forKey: try await reader.localName()) != summary {
            try await runner.succeed(PacemakerCommand(.attrdUpdater, ["-n", Self.attribute, "-U", summary, "-p"]))
        }
        return all
    }
}
