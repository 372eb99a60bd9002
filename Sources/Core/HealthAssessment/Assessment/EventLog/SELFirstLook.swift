internal import HealthModel

/// What stood in the BMC's event log when a release up to 0.4.0 first looked. It is consulted once, until there is a `SELMark`.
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

    /// nil if version 0.1.0 took the look, whose rules latched fewer kinds of entry.
    private(set) var ruleSet: Int? = 2

    /// What an ill BMC wrote later is history too.
    private var doubts: SELDoubt?
    /// Ids of the records that stood there and could not be read, as the probe told them; nil if it read all.
    private var unreadable: [Int]?
    /// The log's last addition then, if its clock was set: none of those is later.
    private var unreadableUntil: Int64?

    package init() {}

    /// Whether a record of the log's beginning was there at the look. By the BMC's clock where both have a time, because
    /// the deletion of one record changes the erase time of all; by the erase time where there is none.
    func covers(_ entry: SELEntry, lastErase: Int64) -> Bool {
        guard progress == .over else { return true }
        if doubts?.covers(entry.recordID, entry.timestamp, lastErase: lastErase) == true { return true }
        func stood(until latest: Int64?) -> Bool {
            guard let time = entry.timestamp, let latest else { return lastErase == self.lastErase }
            return time <= latest
        }
        return unreadable?.contains(entry.recordID) == true && stood(until: unreadableUntil)
            || entry.recordID <= recordID && stood(until: timestamp)
    }
}
