package import HealthModel
package import HealthPolicy

extension ActuatorVerb {
    /// The one place where a decision becomes a request.
    ///
    /// nil for the four actions that are a change of our own statement: they are carried out by saying the statement
    /// that the engine has after them.
    package init?(_ action: Action) {
        switch action.kind {
        case .announce, .withdraw, .requestPowerOff, .withdrawPowerOffRequest: return nil
        case .move(let level): self = .move(level: level)
        case .publish(let level): self = .publish(level: level)
        case .recordPermanentHealth(let value): self = .recordPermanentHealth(value: value)
        case .updatePreferences: self = .updatePreferences
        case .standby(let node, let mark): self = .standby(node: node, mark: mark)
        case .liftStandby(let node, let markID): self = .liftStandby(node: node, markID: markID)
        case .banGuests(let node, let guests): self = .banGuests(node: node, guests: guests)
        case .retryMigration(let resource): self = .retryMigration(resource: resource)
        case .stopWorkload(let mark): self = .stopWorkload(mark: mark)
        case .resumeWorkload: self = .resumeWorkload
        case .powerOnPeer(let node, let nonce): self = .powerOnPeer(node: node, nonce: nonce)
        case .fencePeer(let node, let nonce, let reason):
            // The peer wrote the reason as a sentence, or anybody else did: it goes into the fencer's record as one word.
            self = .fencePeer(node: node, nonce: nonce, reason: PlainText.word(reason, or: "requested"))
        }
    }
}

extension Action.Kind {
    /// The stable word for the journal and the API.
    package var word: String {
        switch self {
        case .announce: "announce"
        case .withdraw: "withdraw"
        case .move, .publish: "publish-health"
        case .recordPermanentHealth: "record-permanent-health"
        case .updatePreferences: "update-preferences"
        case .standby: "standby"
        case .liftStandby: "lift-standby"
        case .requestPowerOff: "request-power-off"
        case .withdrawPowerOffRequest: "withdraw-power-off-request"
        case .banGuests: "ban-guests"
        case .retryMigration: "retry-migration"
        case .stopWorkload: "stop-workload"
        case .resumeWorkload: "resume-workload"
        case .powerOnPeer: "power-on-peer"
        case .fencePeer: "fence-peer"
        }
    }

    /// What it sets, for the journal: a health value, a node, a nonce.
    package var value: String {
        switch self {
        case .announce(let intent): "\(intent.value) \(intent.nonce)"
        case .withdraw, .withdrawPowerOffRequest, .updatePreferences, .resumeWorkload: ""
        case .stopWorkload(let mark): mark.id
        case .move(let level), .publish(let level): level.description
        case .recordPermanentHealth(let value): String(value)
        case .standby(let node, let mark): "\(node) \(mark.id)"
        case .liftStandby(let node, let markID): "\(node) \(markID)"
        case .banGuests(let node, let guests): ([node] + guests).joined(separator: " ")
        case .retryMigration(let resource): resource
        case .requestPowerOff(let request): request.nonce
        case .fencePeer(let node, let nonce, _), .powerOnPeer(let node, let nonce): "\(node) \(nonce)"
        }
    }

    /// Its outcome would undo a clear that is made meanwhile.
    var marksNode: Bool { if case .standby = self { true } else { isMove || self == .record(.marked) } }

    /// Takes seconds, and must not hold up the loop.
    package var takesLong: Bool {
        switch self {
        case .fencePeer, .powerOnPeer: true
        default: false
        }
    }

    /// Only our own statement changes; nothing in the cluster's configuration or state does.
    package var isStatement: Bool {
        switch self {
        case .announce, .withdraw, .requestPowerOff, .withdrawPowerOffRequest: true
        default: false
        }
    }
}

extension Decision.Step {
    /// The stable word for the journal and the API.
    package var word: String {
        switch self {
        case .wait: "wait"
        case .refresh: "refresh"
        case .preview: "preview"
        case .act(let action): action.kind.word
        }
    }
}
