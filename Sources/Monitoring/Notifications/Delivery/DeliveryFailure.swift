/// Why a message was not delivered.
struct DeliveryFailure: Error, CustomStringConvertible {
    /// Holds no secret, and may be sent on other channels.
    let reason: String
    /// A hook's own output, which may hold a secret: for the log and `forewarn notify test` only.
    var output: String = ""
    /// The receiver objects to this message, and may accept another.
    var isRejection: Bool = false

    var description: String { output.isEmpty ? reason : "\(reason): \(output)" }
}
