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
    /// What was there before the agent; nil if it had a memory from before it kept this.
    package var firstLook: SELFirstLook?
    /// What was there at the upgrade from 0.1.0: history for the rules that did not latch then. nil without such an upgrade.
    var upgradeLook: SELFirstLook?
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
        lastErase: Int64? = nil, recordID: Int = 0, timestamp: Int64? = nil, disbelieved: [Int] = [],
        firstLook: SELFirstLook? = nil, upgradeLook: SELFirstLook? = nil
    ) {
        self.lastErase = lastErase
        self.recordID = recordID
        self.timestamp = timestamp
        self.disbelieved = disbelieved
        self.upgradeLook = upgradeLook
        self.firstLook = firstLook
    }

    package static let none = SELAcknowledgement()

    /// The file that this is kept in has a fixed size.
    static let disbelievedLimit = 32

    func covers(recordID: Int, timestamp: Int64?) -> Bool {
        guard recordID <= self.recordID else { return false }
        guard let timestamp, let own = self.timestamp else { return true }
        return timestamp <= own
    }

    private static let latchedInFirstRelease: Set<String> = [
        "memory.uncorrectable-error", "processor.internal-error", "processor.thermal-trip",
        "critical-interrupt.fatal-nmi",
        "critical-interrupt.bus-fatal-error",
    ]

    /// Takes in a part of the log that is read from its beginning.
    mutating func sawBeginning(_ entries: [SELEntry], _ status: SELStatus) {
        if let firstLook, firstLook.ruleSet == nil, upgradeLook == nil { upgradeLook = SELFirstLook() }
        if firstLook?.progress != .over { firstLook?.saw(entries, status) }
        if upgradeLook?.progress != .over { upgradeLook?.saw(entries, status) }
    }

    mutating func endLooks() {
        if firstLook?.progress == .begun { firstLook?.progress = .over }
        if upgradeLook?.progress == .begun { upgradeLook?.progress = .over }
    }

    /// Nobody was asked to clear such an entry, so its fault may have been repaired long ago.
    func predatesRule(_ entry: SELEntry, _ rule: Rule, lastErase: Int64) -> Bool {
        !Self.latchedInFirstRelease.contains(rule.id) && upgradeLook?.covers(entry, lastErase: lastErase) == true
    }

    mutating func wasLatched(recordID: Int, timestamp: Int64?) {
        latched = Reach(
            recordID: max(latched?.recordID ?? 0, recordID),
            timestamp: [latched?.timestamp, timestamp].compactMap(\.self).max())
    }

    /// The list is short, and ends with an erase or a clear while the record may stay in the log: so it is history as well.
    mutating func disbelieve(recordID: Int, timestamp: Int64?) {
        firstLook?.doubt(recordID, timestamp, lastErase: lastErase)
        guard !disbelieved.contains(recordID) else { return }
        disbelieved.append(recordID)
        if disbelieved.count > SELAcknowledgement.disbelievedLimit { disbelieved.removeFirst() }
    }

    /// A log that was erased has no acknowledged entries. It may only have forgotten them for a moment, or lost one other
    /// record: if they come back they are history by their time, and switch no repaired node off.
    mutating func logWasErased(lastErase: Int64) {
        if let timestamp { firstLook?.reach(recordID, timestamp) }
        self = SELAcknowledgement(lastErase: lastErase, firstLook: firstLook, upgradeLook: upgradeLook)
    }
}
