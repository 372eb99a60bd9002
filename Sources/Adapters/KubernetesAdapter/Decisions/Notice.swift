/// Something to report about a node, as an Event and in the log.
struct Notice: Hashable, Sendable {
    let node: String
    let reason: String
    let message: String
    let isWarning: Bool

    init(_ node: String, _ reason: String, _ message: String, isWarning: Bool = false) {
        (self.node, self.reason, self.message, self.isWarning) = (node, reason, message, isWarning)
    }
}
