package import HealthModel

/// What status says while a `Succession` keeps a database down, or would after a crash.
struct SuccessionFaults {
    let record: SuccessionRecord
    let view: ClusterView

    private var succession: Succession { record.succession }
    private var copies: [ResourceView] { view.resources.filter { $0.id == record.resource && !$0.nodes.isEmpty } }
    private var primary: String? {
        copies.first { Role($0.role) == .promoted || $0.role == "Promoting" }?.nodes.first
    }

    /// nil if it has a primary, or a running copy that may become one.
    var outage: Check? {
        let running: [String] = copies.flatMap(\.nodes)
        guard primary == nil, let last = succession.lastPrimary, !running.contains(where: succession.mayPromote),
            view.resources.contains(where: { $0.id == record.resource && $0.managed && $0.isOff != true })
        else { return nil }
        // With a quorum device, the last primary waits for the nodes that may have replaced it.
        let awaited: String =
            running.contains(last)
            ? view.nodes.first { !$0.online && succession.mayHaveTakenOver($0.name) }?.name ?? last : last
        let node: NodeView? = view.node(named: awaited)
        let (step, command): (String, ShellCommand) =
            node?.online != true
            ? ("forewarn recover \(awaited)", "forewarn recover \(awaited.shellWord)")
            : ("forewarn rejoin on \(awaited)", ShellCommand("forewarn rejoin", on: awaited))
        let other: String? = (running + view.nodes.filter(\.online).map(\.name)).first { $0 != awaited }
        return Check(
            .resource, subject: record.clone, affects: .both, "\(record.resource) has no primary",
            detail: other.map { "the copy on \($0) \(succession.loss(on: $0, comparedTo: awaited))" }
                ?? "\(awaited) has the most complete copy",
            remedy: Remedy(
                "Run \(step)."
                    + (other.map { " Only if that copy is lost for good, run forewarn rejoin --promote on \($0)." }
                        ?? "")),
            commands: [command], awaits: awaited)
    }

    /// The crash simulation would find this too, but later.
    var lackOfSuccessor: Check? {
        let replicas: [String] = copies.flatMap(\.nodes).filter { $0 != primary }
        guard let primary, !replicas.contains(where: succession.mayPromote) else { return nil }
        let unstartable: String? = view.serving.map(\.name).first { record.instances[$0] == .unstartable }
        let diverged: String? = replicas.first { succession.lag[$0] == .diverged }
        guard let node = diverged ?? replicas.first ?? unstartable else { return nil }
        let isLasting: Bool = node == diverged || node == unstartable
        let state: String =
            node == diverged
            ? "has commits that the primary lacks"
            : isLasting ? "has failed to start" : "does not follow the primary, and would not be promoted"
        return Check(
            .replication, subject: record.clone, affects: .both, "\(record.resource) cannot fail over from \(primary)",
            detail: "the copy on \(node) \(state)",
            remedy: "\(isLasting ? "Run" : "If that lasts, check replication, and run") forewarn rejoin on \(node).",
            commands: [ShellCommand("forewarn rejoin", on: node)], awaits: node,
            isPassing: !isLasting && ![.outdated, .disconnected].contains(succession.lag[node]))
    }
}

extension Succession {
    /// A predicate for a sentence about the copy on `node`.
    package func loss(on node: String, comparedTo complete: String) -> String {
        guard let absence = absences[node] else { return "may lack writes that \(complete) has acknowledged" }
        guard absence.role != .recalled else { return "lacks writes that \(complete) has acknowledged" }
        return "lacks what \(complete) has written since about \(CivilDate.text(absence.since)) UTC"
    }
}
