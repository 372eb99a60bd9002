internal import HealthModel

/// Moves a primary before an operator's standby, where that shortens the clients' wait (`DatabaseKind.handsOverFirst`).
struct PrimaryHandover: Sendable {
    let runner: any CommandRunner
    let clock: ActuatorClock

    /// Bans the role from `node`, and waits a few seconds for the promotion. The standby does whatever is left.
    ///
    /// - Returns: whether the drain's ban may have been written.
    func begin(on node: String) async throws(ClusterError) -> Bool {
        let cib: CIBReading = try CIBReading(try await runner.document(CIBReading.command))
        let clones: [(id: String, primitive: String)] = cib.resources.topLevel.compactMap { clone in
            guard clone.kind == .clone, let primitive: Resource = clone.children.first,
                primitive.agent.database?.handsOverFirst == true
            else { return nil }
            return (clone.id, primitive.id)
        }
        guard !clones.isEmpty, cib.nodeEntry(node) != nil else { return false }
        let monitor: MonitorReading = try await read()
        let leaving: [(id: String, primitive: String)] = clones.filter { clone in
            Self.primaries(of: clone.primitive, monitor) == [node]
        }
        guard !leaving.isEmpty, !OtherNodes(besides: node, monitor: monitor, cib: cib).serving.isEmpty else {
            return false
        }
        let id: String = ConstraintView.drainBan(on: node)
        let set: XMLTree = XMLTree(
            "resource_set", ["id": "\(id)-primaries", "role": cib.promotedRole],
            leaving.map { XMLTree("resource_ref", ["id": $0.id]) })
        let ban: XMLTree = XMLTree("rsc_location", ["id": id, "node": node, "score": "-INFINITY"], [set])
        let command: PacemakerCommand = PacemakerCommand(
            .cibadmin,
            ["--modify", "--scope", "constraints", "--xml-text", XMLTree("constraints", [:], [ban]).serialised])
        if case .failed = WriteResult(await runner.run(command), of: command) { return false }
        _ = await ReadBack.confirms(clock, pauses: Array(repeating: .milliseconds(400), count: 12)) {
            () async throws(ClusterError) in
            let now: MonitorReading = try await read()
            return leaving.allSatisfy { Self.primaries(of: $0.primitive, now).contains { $0 != node } }
        }
        return true
    }

    private func read() async throws(ClusterError) -> MonitorReading {
        try MonitorReading(try await runner.document(MonitorReading.command))
    }

    private static func primaries(of primitive: String, _ monitor: MonitorReading) -> [String] {
        monitor.resources.filter { $0.id.prefix { $0 != ":" } == primitive && $0.role == "Promoted" }.flatMap(\.nodes)
    }
}
