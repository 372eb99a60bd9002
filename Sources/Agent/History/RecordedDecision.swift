/// A decision in words. A replay lists it, and never makes it again.
package struct RecordedDecision: Codable, Equatable, Sendable {
    /// As in the journal: "wait", "announce", ...
    package var step: String
    package var wanted: String
    package var held: String
    package var causes: [String]
    /// The checks of the gate that did not pass.
    package var closed: [String]
    package var reason: String

    package init(step: String, wanted: String, held: String, causes: [String], closed: [String], reason: String) {
        (self.step, self.wanted, self.held) = (step, wanted, held)
        (self.causes, self.closed, self.reason) = (causes, closed, reason)
    }

    /// The reason is not compared, because it can count seconds.
    package func repeats(_ other: RecordedDecision?) -> Bool {
        var other: RecordedDecision? = other
        other?.reason = reason
        return self == other
    }
}
