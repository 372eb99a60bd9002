internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Gets an operator's yes before a rejoin discards data.
enum Consent {
    /// From the terminal, or from `--discard-data`.
    case asked(Console, isGiven: Bool)
    /// Without a terminal. The word is the digest of the one question that `forewarn recover` has had answered.
    case recorded(String?)

    /// The question that nobody has answered.
    struct Missing: Error {
        let question: RejoinRecord
    }

    static func digest(of question: RejoinRecord) -> String { ShortDigest.of(question.text) }

    /// - Parameter loss: what is discarded. It has to be the same text for as long as the loss is.
    func require(
        for loss: String, asking question: String = "Continue?",
        otherwise refusal: String = "The database was not changed. To go ahead, add --discard-data."
    ) throws {
        switch self {
        case .asked(let console, let isGiven):
            console.say(loss)
            guard isGiven || console.confirms(question) else { throw OperationsError(refusal) }
        case .recorded(let answered):
            let record: RejoinRecord = RejoinRecord(.asks, Printable.clean(loss, limit: 900))
            guard answered == Self.digest(of: record) else { throw Missing(question: record) }
            Console().say(loss, label: "Confirmed by an operator: ")
        }
    }
}
