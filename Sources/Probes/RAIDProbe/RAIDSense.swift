internal import HealthModel
package import LinuxAccess
package import ProbeRuntime

/// Reports the controllers, volumes, drives and cache batteries that the configured vendor tools list.
package struct RAIDSense: Sense {
    package let name: String = "raid"
    package var source: String { queries.map(\.tool.name).joined(separator: ", ") }

    private let queries: [ToolQuery]
    private let interval: Duration
    private let deadline: Duration

    /// - Parameters:
    ///   - deadline: for all commands of one tool.
    ///   - owner: the user who must own the tools; root except in tests.
    package init(tools: [RAIDTool], interval: Duration, deadline: Duration, owner: UInt32 = 0) {
        queries = tools.map { ToolQuery($0, owner: owner) }
        self.interval = interval
        self.deadline = deadline
    }

    package var limits: SenseLimits {
        SenseLimits(shortest: interval, longest: validity, deadline: deadline * queries.count + .seconds(5))
    }

    /// A report outlasts one failed pass: some tools refuse to run while an operator is using them.
    private var validity: Duration { interval * 2 + deadline }

    package func read(_ request: SenseRequest) async -> SenseResult {
        var readings: [Reading] = []
        var problems: [String] = []
        for query in queries {
            var inventory: RAIDInventory = RAIDInventory(tool: query.tool.name)
            do {
                try await query.run(into: &inventory, until: MonotonicClock.now().advanced(by: deadline))
            } catch {
                problems.append(error.description)
            }
            readings += inventory.measurements.map { .measurement($0) }
        }
        let outcome: ProbeOutcome =
            problems.isEmpty
            ? .complete
            : ProbeOutcome(
                status: readings.isEmpty ? .failed : .partial, code: "tool-failed",
                message: Printable.clean(problems.joined(separator: " "), limit: 512))
        return SenseResult(outcome: outcome, readings: readings, sweep: true, next: interval, nextWithin: validity)
    }

    package func wakes() -> AsyncStream<SenseWake> { AsyncStream { $0.finish() } }
}
