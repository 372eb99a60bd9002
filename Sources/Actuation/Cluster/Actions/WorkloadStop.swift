internal import HealthModel

/// Sets and lifts the standby of all nodes for an ending UPS battery. Each is one CIB change, because a node that followed
/// later would be given the other's workload. An operator's standby is never touched.
struct WorkloadStop: Sendable {
    let runner: any CommandRunner
    let clock: ActuatorClock

    func stop(_ mark: StandbyMark) async throws(ClusterError) -> ActionOutcome {
        guard mark.wellFormed, mark.owner == StandbyMark.upsOwner else {
            throw ClusterError(.badRequest, "Only a well-formed mark of the UPS stops the workload.")
        }
        let serving: [StandbyEntry] = try await entries().filter { Self.condition(for: $0) != nil }
        guard !serving.isEmpty else { return clock.outcome(.already, "Every node is in standby.") }
        let path: String = "//configuration/nodes" + serving.compactMap(Self.condition).map { "[\($0)]" }.joined()
        let change: XMLTree = XMLTree("nodes", [:], serving.map { $0.change(to: mark) })
        return await write(
            ["--modify", "--xpath", path, "--xml-text", change.serialised], "Every node is in standby for the UPS"
        ) {
            Self.condition(for: $0) == nil
        }
    }

    func resume() async throws(ClusterError) -> ActionOutcome {
        let paths: [String] = try await entries().compactMap(Self.stopPath)
        guard !paths.isEmpty else { return clock.outcome(.already, "No node is in standby for the UPS.") }
        return await write(
            ["--delete-all", "--force", "--xpath", paths.joined(separator: " | ")],
            "No node is in standby for the UPS any more"
        ) { Self.stopPath(of: $0) == nil }
    }

    /// The node's present state as XPath; nil if it stays in standby anyway. An agent would lift its own standby to serve.
    private static func condition(for entry: StandbyEntry) -> String? {
        switch entry.state {
        case .none, .leftover: entry.servingPath
        case .ours(let mark) where mark.owner == StandbyMark.agentOwner: entry.nodePath(marked: mark.attributeValue)
        case .ours, .foreign: nil
        }
    }

    private static func stopPath(of entry: StandbyEntry) -> String? {
        guard case .ours(let mark) = entry.state, mark.owner == StandbyMark.upsOwner else { return nil }
        return entry.markedPath(mark.attributeValue)
    }

    /// The peer may make the same change at the same time, so the read-back decides even after a refusal.
    private func write(_ arguments: [String], _ goal: String, isDone: (StandbyEntry) -> Bool) async -> ActionOutcome {
        let command: PacemakerCommand = PacemakerCommand(.cibadmin, arguments)
        let failure: ClusterError? = ClusterError(await runner.run(command), of: command)
        let isSeen: Bool = await ReadBack.confirms(clock, pauses: failure == nil ? ReadBack.pauses : [.zero]) {
            () async throws(ClusterError) in try await entries().allSatisfy(isDone)
        }
        return isSeen
            ? clock.outcome(.confirmed, "\(goal).")
            : clock.outcome(
                .unconfirmed, failure?.message ?? "The standby change was written but could not be read back.")
    }

    private func entries() async throws(ClusterError) -> [StandbyEntry] {
        let cib: CIBReading = try CIBReading(try await runner.document(CIBReading.command))
        return try cib.nodeNames.filter { cib.nodeEntry($0)?["type"] != "remote" }.map { name throws(ClusterError) in
            try StandbyEntry(of: name, in: cib)
        }
    }
}
