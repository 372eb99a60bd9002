internal import HealthModel

/// A change to observe or avoid moves nothing by itself. Two of them at once can: each was simulated without the other. So it is
/// announced and read back like an evacuation, and simulated once more after that. A peer's change is then either in the
/// statements that were read back, or in the CIB that is simulated, or it comes later and finds ours.
///
/// Each is a transition of the cluster as well, so they have a budget: one of their own, because a warning that comes and goes
/// must not use up what an evacuation needs.
extension DecisionEngine {
    /// Changes between observe and avoid in 24 hours, after which a node stays on avoid.
    package static let mildChangesPerDay = 24

    /// The value to announce before `action` is carried out; nil if it is no change to observe or avoid. A value that was absent
    /// is none: the node's first one, or one that attrd has lost.
    package static func nextValue(before action: Action, _ input: DecisionInput) -> Int? {
        guard case .publishHealth(let value) = action.kind, value > RungValue.evacuate,
            case .view(let view) = input.cluster, case .integer(let standing)? = view.local?.transientHealth,
            standing != value
        else { return nil }
        return value
    }

    /// Why an announced value must not be published now, in words; nil if nothing speaks against it.
    /// - Parameters:
    ///   - input: with the statements that were read back, and the hardware judged anew.
    ///   - decided: what the change was decided on.
    package func objection(toAnnouncement input: DecisionInput, decided: DecisionInput) -> String? {
        guard case .view(let view) = input.cluster else { return "the cluster cannot be asked" }
        if input.assessment.health == .red, decided.assessment.health != .red { return "this node has turned red" }
        var heard = self
        heard.hear(input)
        let rival = view.peers.first { heard.peerKnowledge(of: $0.name, at: input.now).fresh?.nextValue != nil }
        return rival.map { "\($0.name) announced a change of its health value at the same time" }
    }

    /// The same by what `crm_simulate` says.
    /// - Parameter input: with a preview that was made after the statements were read back.
    package func objection(toPublishing value: Int, _ input: DecisionInput) -> String? {
        guard case .view(let view) = input.cluster else { return "the cluster cannot be asked" }
        return switch preview(.health(node: view.localNode, value: value), input) {
        case .ready(let preview) where preview.changesNothing: nil
        case .ready(let preview): "it would now move \(preview.leaving.map(\.resource).joined(separator: ", "))"
        case .failed(let message): Self.isAlone(in: view) ? nil : message
        case .needed: "crm_simulate took too long to say whether it would move anything"
        }
    }

    /// Of two nodes that were both refused, the one whose name comes first tries again first.
    static func mildRefusalPause(_ input: DecisionInput) -> Duration {
        guard case .view(let view) = input.cluster else { return .seconds(2) }
        return .seconds(2 + view.peers.count { $0.name < view.localNode })
    }

    /// How long a node that is avoided has to stay so, because the budget of changes is spent; nil if it need not.
    func mildBudgetWait(_ input: DecisionInput) -> Duration? {
        let ages = (state.mildChanges ?? []).map { $0.age(at: input.now, boot: input.boot) }.filter { $0 < Self.day }
        guard configuration.movesPerDay != nil, ages.count >= Self.mildChangesPerDay else { return nil }
        return ages.max().map { Self.day - $0 }
    }
}
