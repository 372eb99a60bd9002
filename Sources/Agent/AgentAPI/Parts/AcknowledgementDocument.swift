internal import HealthModel

/// The error counts of one part that an operator has accepted with `forewarn ack`.
package struct AcknowledgementDocument: Codable, Equatable, Sendable {
    package var title: String
    /// The part as one shell word.
    package var argument: String
    package var counts: [String: Double]

    package init(title: String, argument: String, counts: [String: Double]) {
        (self.title, self.argument, self.counts) = (title, argument, counts)
    }

    var note: String {
        let list: String = counts.map { "\($0) \(SensorsText.number($1))" }.sorted().joined(separator: ", ")
        return "Acknowledged on \(title): \(list). To undo that, run forewarn ack --undo \(argument)."
    }
}
