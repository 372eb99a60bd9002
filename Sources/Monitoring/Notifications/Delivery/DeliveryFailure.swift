/// Why a message was not delivered.
struct DeliveryFailure: Error, CustomStringConvertible {
    /// Holds no secret, and may be sent on other channels.
    let reason: String
    /// A hook's own output, which may hold a secret: for the log and `forewarn notify test` only.
    var output: String = ""
    /// The receiver objects to this message, and may accept another.
    var isRejection: Bool = false
    /// Seconds that the receiver asks to wait.
    var retryAfter: Int64 = 0
    /// Set if a mail reached some recipients: those that were refused for now.
    var deferred: [String]?
    /// With `deferred`: why others were refused for good.
    var refusal: String?

    var description: String { output.isEmpty ? reason : "\(reason): \(output)" }
}
