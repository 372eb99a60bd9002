internal import HealthModel

/// One thing that `FencePlan` has done for a node.
struct FenceTask: Hashable, Sendable {
    enum Kind: Hashable, Sendable {
        /// Connects to the kubelet's port.
        case probe
        case readPower
        case countPods
        /// Looks for one pod or volume that another node could take.
        case findPlace
        /// Records on the Node that its power is about to be cut.
        case claim
        /// Records on the Node that its BMC has read off while it ran, and where its port has accepted a connection.
        case recordTrust
        case powerOff
        case taint
        case deletePods
        case readLog
        /// Records on the Node that it is about to be powered on, so that this happens once.
        case claimRestart
        case powerOn
        case countAttachments
        /// Removes Forewarn's taint and record.
        case release
        /// Removes the record of a fault that has been repaired.
        case forgetFault

        /// Shadow mode runs the others.
        var changesSomething: Bool {
            ![.probe, .readPower, .countPods, .findPlace, .readLog, .countAttachments].contains(self)
        }

        var mostAtOnce: Int { self == .probe ? 64 : self == .readLog ? 2 : 12 }
    }

    enum Outcome: Equatable, Sendable {
        case done
        /// Without an address, the connection was only refused: by the kernel, or by a firewall on the way.
        case answers(acceptedAt: [String])
        case silent
        case on
        case off
        /// Of the pods that are not the node's own: those that the taint releases, and all.
        case pods(releasable: Int, all: Int)
        /// With the names of those whose template names the node.
        case deleted(Int, pinned: [String])
        case count(Int)
        case cause(CrashReport)
        /// The Node has changed since it was read.
        case conflict
        case failed(String)

        var failure: String? { if case .failed(let text) = self { text } else { nil } }
        /// nil without an answer.
        var accepting: [String]? { if case .answers(let addresses) = self { addresses } else { nil } }
    }

    let kind: Kind
    let node: String

    init(_ kind: Kind, _ node: String) { (self.kind, self.node) = (kind, node) }
}
