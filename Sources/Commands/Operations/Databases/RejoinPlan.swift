internal import HealthModel

/// What the cluster knows about a copy beside a running primary.
struct RepairSituation: Equatable, Sendable {
    var local: String
    var primary: String
    /// The names or addresses by which the two replicate.
    var localHost: String
    var primaryHost: String
    var succession: Succession = Succession()
    /// Pacemaker has given up starting it.
    var isUnstartable: Bool = false
    /// The operator has asked for a new copy.
    var rebuilds: Bool = false
    /// An operator has asked for the repair, so replication was not stopped on purpose.
    var isRequested: Bool = true

    var lag: ReplicaLag? { succession.lag[local] }
}

/// What a copy needs in order to follow the primary, and what that costs.
struct CopyState: Equatable, Sendable {
    enum Need: Equatable, Sendable {
        case nothing
        /// Its running server has to be connected to this host.
        case attach(to: String)
        /// It may start as it is.
        case release
        case rewind
        /// From the primary on this node, which reaches this copy as `receiver`.
        case newCopy(from: String, receiver: String)
        case finishSwap
    }

    /// What the copy has and the primary lacks.
    enum Loss: Equatable, Sendable {
        /// Nothing, by the logs of both.
        case none
        /// Nothing but these transactions.
        case logged(DiscardedLog)
        case unknown
    }

    var need: Need
    var loss: Loss = .none
    /// What the repair does. With a loss it is the question, and has to stay the same text for as long as the loss does.
    var text: String = ""
}

enum RejoinStep: Equatable, Sendable {
    case attach(to: String)
    /// Writes the transactions to a file, and reads it back.
    case save(DiscardedLog)
    /// Sets the node's own files aside, and replays the log.
    case prepareRewind
    /// Makes a complete copy beside the old data.
    case fetch(from: String, receiver: String)
    case markIncomplete(isSwap: Bool)
    case rewind
    /// Moves the old data away and the new copy into its place.
    case swap
    case markComplete(keepsOld: Bool)
    /// Lets the resource agent start it.
    case release

    /// It cannot finish without the primary.
    var readsPrimary: Bool {
        switch self {
        case .attach, .fetch, .rewind: true
        default: false
        }
    }
}

/// The steps that repair a copy. Only `rewind` and `swap` change its data, and both stand between the two marks.
struct RejoinPlan: Equatable {
    let steps: [RejoinStep]
    let needsConsent: Bool
    let needsStoppedServer: Bool

    init(_ state: CopyState) {
        needsConsent = state.loss != .none
        switch state.need {
        case .nothing: (steps, needsStoppedServer) = ([], false)
        case .attach(let host): (steps, needsStoppedServer) = ([.attach(to: host)], false)
        case .release: (steps, needsStoppedServer) = ([.release], false)
        case .rewind:
            needsStoppedServer = true
            steps = [.prepareRewind, .markIncomplete(isSwap: false), .rewind, .markComplete(keepsOld: true), .release]
        case .newCopy(let primary, let receiver):
            needsStoppedServer = true
            let saving: [RejoinStep] = if case .logged(let log) = state.loss { [.save(log)] } else { [] }
            steps =
                saving + [
                    .fetch(from: primary, receiver: receiver), .markIncomplete(isSwap: true), .swap,
                    .markComplete(keepsOld: state.loss == .unknown), .release,
                ]
        // Nothing tells any more whether the old data may go.
        case .finishSwap: (steps, needsStoppedServer) = ([.swap, .markComplete(keepsOld: true), .release], true)
        }
    }
}
