internal import HealthModel

/// How much of the BMC's event log a person has already answered for. Entries up to here make no finding.
///
/// Record ids begin anew when the log is cleared, so the position holds for one erase only, and an entry that is newer by
/// the BMC's clock is never covered.
package struct SELAcknowledgement: Codable, Equatable, Sendable {
    /// The log's erase time by Get SEL Info (IPMI 2.0 section 31.2); nil while no log was seen.
    package var lastErase: Int64?
    /// The newest acknowledged record; 0 for none.
    package var recordID: Int
    /// That record's own time, or the later one of a record that latches; nil if they had none.
    package var timestamp: Int64?
    /// Records that arrived while the BMC was talking nonsense: suspicions, and no more, also after a restart.
    package var disbelieved: [Int]
    /// nil until the log has been read to its end.
    package internal(set) var mark: SELMark? {
        didSet { if mark != nil { unmarkedHistory = nil } }
    }
    /// What is known of a log that has been read without leaving a mark; nil for any other.
    var unmarkedHistory: [SELSpan]?
    /// True once the log was seen to overwrite old entries when it is full.
    var wraps: Bool?

    /// How far the records go that were latched and are not answered for yet; nil for none. A clear covers them, also where the
    /// log has not been read again since a restart.
    private(set) var latched: Reach?

    struct Reach: Codable, Equatable, Sendable {
        var recordID: Int
        var timestamp: Int64?
    }

    package init(
        lastErase: Int64? = nil, recordID: Int = 0, timestamp: Int64? = nil, disbelieved: [Int] = []
    ) {
        self.lastErase = lastErase
        self.recordID = recordID
        self.timestamp = timestamp
        self.disbelieved = disbelieved
    }

    package static let none = SELAcknowledgement()

    /// The file that this is kept in has a fixed size.
    static let disbelievedLimit = 32

    func covers(recordID: Int, timestamp: Int64?) -> Bool {
        guard recordID <= self.recordID else { return false }
        guard let timestamp, let own = self.timestamp else { return true }
        return timestamp <= own
    }

    /// Whether the entry was taken for history, or answered for, when the log was read without leaving a mark.
    func isUnmarkedHistory(_ entry: SELEntry, _ rule: Rule, lastErase: Int64) -> Bool {
        guard let unmarkedHistory else { return false }
        let isSameLog: Bool = self.lastErase ?? lastErase == lastErase
        return unmarkedHistory.contains { $0.covers(entry, rule, lastErase: lastErase) }
            || isSameLog && disbelieved.contains(entry.recordID)
            || (isSameLog || entry.timestamp != nil && timestamp != nil)
                && covers(recordID: entry.recordID, timestamp: entry.timestamp)
    }

    mutating func wasLatched(recordID: Int, timestamp: Int64?) {
        latched = Reach(
            recordID: max(latched?.recordID ?? 0, recordID),
            timestamp: [latched?.timestamp, timestamp].compactMap(\.self).max())
    }

    mutating func disbelieve(recordID: Int) {
        guard !disbelieved.contains(recordID) else { return }
        disbelieved.append(recordID)
        if disbelieved.count > SELAcknowledgement.disbelievedLimit { disbelieved.removeFirst() }
    }

    /// A log that was erased has no acknowledged entries. If it has only hidden them, they come back as history.
    mutating func logWasErased(lastErase: Int64) {
        (self.lastErase, recordID, timestamp, disbelieved, latched) = (lastErase, 0, nil, [], nil)
    }
}
