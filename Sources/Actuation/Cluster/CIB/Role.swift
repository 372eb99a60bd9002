/// The role of a resource, under its current or its former name.
package enum Role: Sendable {
    case stopped, started, unpromoted, promoted

    package init?(_ text: String?) {
        switch text?.lowercased() {
        case "stopped": self = .stopped
        case "started": self = .started
        case "unpromoted", "slave": self = .unpromoted
        case "promoted", "master": self = .promoted
        default: return nil
        }
    }
}
