internal import HealthModel

/// Entries of the BMC's event log that count as history.
struct SELSpan: Codable, Equatable, Sendable {
    /// nil for the whole log.
    private let ids: ClosedRange<Int>?
    /// By the BMC's clock, which decides where the entry has a time too: deleting one record changes the erase time of all.
    private let times: ClosedRange<Int64>?
    /// The log's erase time, which decides otherwise.
    private let lastErase: Int64?
    /// The rules whose entries it does not cover.
    private let exceptRules: [String]

    func covers(_ entry: SELEntry, _ rule: Rule, lastErase: Int64) -> Bool {
        guard !exceptRules.contains(rule.id) else { return false }
        guard let ids else { return true }
        guard ids.contains(entry.recordID) else { return false }
        guard let time: Int64 = entry.timestamp, let times else { return lastErase == self.lastErase }
        return times.contains(time)
    }
}
