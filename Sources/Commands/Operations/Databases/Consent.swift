internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// Gets an operator's yes before a rejoin discards data.
struct Consent {
    /// The question that nobody has answered.
    struct Missing: Error {
        let question: RejoinRecord
    }

    let say: (_ loss: String) -> Void
    let isGiven: (_ loss: String, _ question: String) throws -> Bool

    /// From the terminal, or from `--discard-data`.
    static func asked(_ console: Console, isGiven: Bool) -> Consent {
        Consent(say: { console.say($0) }, isGiven: { _, question in isGiven || console.confirms(question) })
    }

    /// Without a terminal.
    /// - Parameter answered: the digest of the one question that `forewarn recover` has had answered.
    static func recorded(_ answered: String?) -> Consent {
        Consent(say: { _ in }) { loss, _ in
            let record: RejoinRecord = RejoinRecord(.asks, Printable.clean(loss, limit: 900))
            guard answered == digest(of: record) else { throw Missing(question: record) }
            Console().say(loss, label: "Confirmed by an operator: ")
            return true
        }
    }

    static func digest(of question: RejoinRecord) -> String { ShortDigest.of(question.text) }

    /// - Parameter loss: what is discarded. It has to be the same text for as long as the loss is.
    func require(
        for loss: String, asking question: String = "Continue?",
        otherwise refusal: String = "The database was not changed. To go ahead, add --discard-data."
    ) throws {
        say(loss)
        guard try isGiven(loss, question) else { throw OperationsError(refusal) }
    }
}
