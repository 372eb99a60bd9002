internal import HealthModel

/// What the fencer has found out about one node. Answers count only in the phase in which they were asked for.
struct FenceCase {
    enum Phase {
        /// Also while its silence cannot be measured.
        case alive
        case silent
        /// It has a fault that corrupts data, and is being drained.
        case corrupting
        case fenced
        /// A person has added the out-of-service taint.
        case manual
    }

    struct Answer {
        let outcome: FenceTask.Outcome
        let askedAt: MonotonicInstant
        let at: MonotonicInstant
    }

    /// What is known holds for this server only, not for another that takes its name.
    let server: [String]
    private(set) var phase: Phase = .alive
    private(set) var openedAt: MonotonicInstant
    private(set) var answers: [FenceTask.Kind: Answer] = [:]
    /// The start of the first of the probes that have all found silence.
    var portSilentSince: MonotonicInstant?
    /// The BMC has read off while the node ran, and has not read on since.
    var isDisproved: Bool
    /// Where its port accepted a connection when it last ran. Only there does silence mean something.
    var provenAddresses: [String]
    /// The end of the first of the probes that have all been refused or lost.
    private(set) var portClosedSince: MonotonicInstant?

    init(_ node: KubeNode, at now: MonotonicInstant) {
        (server, openedAt) = (node.server, now)
        (isDisproved, provenAddresses) = (node.fence.isDisproved, node.fence.provenAddresses)
    }

    subscript(kind: FenceTask.Kind) -> FenceTask.Outcome? { answers[kind]?.outcome }

    var hasNothingToRelease: Bool { if case .pods(0, _) = self[.countPods] { true } else { false } }

    /// nil while its regular test has no result.
    var passesTest: Bool? {
        guard phase == .alive || phase == .corrupting, let power: FenceTask.Outcome = self[.readPower],
            let port: FenceTask.Outcome = self[.probe]
        else { return nil }
        return power == .on && port.accepting?.isEmpty == false
    }

    /// From the first lost connection attempt to the latest.
    var portSilence: Duration { answers[.probe].flatMap { portSilentSince?.age(at: $0.askedAt) } ?? .zero }

    /// nil if there is no answer this young.
    func outcome(of kind: FenceTask.Kind, within limit: Duration, at now: MonotonicInstant) -> FenceTask.Outcome? {
        answers[kind].flatMap { $0.at.age(at: now) <= limit ? $0.outcome : nil }
    }

    mutating func enter(_ next: Phase, at now: MonotonicInstant) {
        guard next != phase else { return }
        (phase, openedAt, answers, portSilentSince, portClosedSince) = (next, now, [:], nil, nil)
    }

    mutating func record(_ answer: Answer, to kind: FenceTask.Kind) {
        guard answer.askedAt >= openedAt else { return }
        if kind == .probe {
            let isUnbroken: Bool = answers[.probe].map { $0.at.age(at: answer.askedAt) <= .seconds(5) } == true
            portSilentSince = answer.outcome == .silent ? (isUnbroken ? portSilentSince : nil) ?? answer.askedAt : nil
            let isClosed: Bool = answer.outcome == .silent || answer.outcome.accepting == []
            portClosedSince = isClosed ? portClosedSince ?? answer.at : nil
        }
        if answer.outcome == .on { isDisproved = false }
        if let accepting: [String] = answer.outcome.accepting {
            if !accepting.isEmpty, phase != .silent { provenAddresses = accepting }
            // A kernel that answers now outweighs what the BMC said before.
            for (kind, off) in [(FenceTask.Kind.readPower, FenceTask.Outcome.off), (.powerOff, .done)]
            where answers[kind].map({ $0.outcome == off && $0.at < answer.askedAt }) == true {
                (answers[kind], isDisproved) = (nil, true)
            }
        }
        answers[kind] = answer
    }
}
