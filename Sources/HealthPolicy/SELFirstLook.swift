internal import HealthModel

/// What stood in the BMC's event log before this agent ever looked: the history of years, mended long ago or not.
///
/// Nobody can tell which, so it is worth a person's look and no power-off. Kept across restarts, because an entry that
/// arrived while the daemon was down is no history.
package struct SELFirstLook: Codable, Equatable, Sendable {
    package enum Progress: String, Codable, Sendable {
        /// Nothing of the log was seen yet.
        case awaited
        /// The log is long and comes in more than one report.
        case begun
        case over
    }

    package internal(set) var progress = Progress.awaited
    /// The highest record id of the look; 0 for an empty log.
    package internal(set) var recordID = 0
    /// The latest time in the look, which need not be its newest record's: a BMC's clock may have been set back.
    package internal(set) var timestamp: Int64?
    /// The log's erase time then; nil once the log was seen to begin anew.
    package internal(set) var lastErase: Int64?

    /// What an ill BMC wrote later is history too.
    private var doubts: SELDoubt?
    /// How far the records may go that the log counted and did not give; nil if it gave all.
    private var unread: SELAcknowledgement.Reach?

    package init() {}

    mutating func saw(_ entries: [SELEntry], lastErase: Int64) {
        progress = .begun
        self.lastErase = lastErase
        for entry in entries { reach(entry.recordID, entry.timestamp) }
    }

    /// The log may count more records than could be read. They may be its newest, and readable some day: ids mostly count on
    /// by one. Many more are a wrong count. Only a clock tells them from the next real error, which must count.
    /// - Parameter status: of the look's beginning; what was added while it lasted is news.
    mutating func ended(read: Int, of status: SELStatus) {
        // Below: since the BMC's start; all ones: unspecified (IPMI 2.0 section 37.1).
        guard (1...8).contains(status.entries &- read), (0x2000_0001..<0xFFFF_FFFF).contains(status.lastAddition) else {
            return
        }
        unread = SELAcknowledgement.Reach(recordID: recordID &+ status.entries &- read, timestamp: status.lastAddition)
    }

    /// History goes at least as far as this record.
    mutating func reach(_ recordID: Int, _ timestamp: Int64?) {
        self.recordID = max(self.recordID, recordID)
        self.timestamp = [self.timestamp, timestamp].compactMap(\.self).max()
    }

    mutating func doubt(_ recordID: Int, _ timestamp: Int64?, lastErase: Int64?) {
        var known = doubts ?? SELDoubt()
        known.add(recordID, timestamp, lastErase: lastErase)
        doubts = known
    }

    /// Whether a record of the log's beginning was there at the look. By the BMC's clock where both have a time, because
    /// the deletion of one record changes the erase time of all; by the erase time where there is none.
    func covers(_ entry: SELEntry, lastErase: Int64) -> Bool {
        guard progress == .over else { return true }
        if doubts?.covers(entry.recordID, entry.timestamp, lastErase: lastErase) == true { return true }
        guard entry.recordID <= recordID else {
            guard let unread, let time = entry.timestamp, let latest = unread.timestamp else { return false }
            return entry.recordID <= unread.recordID && time <= latest
        }
        guard let time = entry.timestamp, let timestamp else { return lastErase == self.lastErase }
        return time <= timestamp
    }
}
