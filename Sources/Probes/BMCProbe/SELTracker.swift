internal import HealthModel

/// Answer to Get SEL Info (IPMI 2.0 section 31.2).
struct SELInfo: Hashable {
    var entries: UInt16
    var freeBytes: UInt16
    var lastAddition: UInt32
    var lastErase: UInt32
    var overflow: Bool

    /// Without the timestamp of the last addition a log that is full, or was cleared and filled again, has the same count as
    /// before (section 31.2: 0xFFFFFFFF is unspecified; several BMCs leave it at 0, or at a time before their clock was set,
    /// section 37.1).
    var tellsAdditions: Bool { lastAddition > 0x2000_0000 && lastAddition != .max }

    func status(_ change: SELStatus.Change) -> SELStatus {
        SELStatus(
            change: change, entries: Int(entries), freeBytes: Int(freeBytes), overflow: overflow,
            lastAddition: Int64(lastAddition), lastErase: Int64(lastErase))
    }
}

/// Knows which SEL entries were reported already, whatever the BMC does with ids, timestamps and order. Pure.
///
/// A record counts as reported if `SELMemory` knows it. Ids alone do not tell: they begin anew after a clear on many BMCs,
/// and they wrap. Timestamps alone do not tell either: several BMCs leave those of Get SEL Info at zero.
struct SELTracker {
    /// What to request next.
    enum Plan: Hashable {
        case nothing
        /// Read on after `anchor`, from the beginning if nil, at most `limit` records.
        case read(after: SELRecord?, limit: Int)
    }

    /// What the requests brought.
    struct Batch: Hashable {
        /// The anchor was still there with the same content.
        var isAnchored = true
        var records: [SELRecord] = []
        /// The end of the log was seen.
        var isComplete = false
        /// A record in the middle could not be read.
        var stuckAt: UInt16?
        /// One that could not be read in the look before either, and behind which reading went on.
        var passedOver: UInt16?
        /// Ids from that one to the record behind it.
        var skipped = 0
    }

    enum Step: Hashable {
        /// `isComplete`: the reader stands at the end of the log.
        case done(change: SELStatus.Change, new: [SELRecord], isComplete: Bool)
        /// The place was lost: plan and read again, from the beginning.
        case again
    }

    private enum Phase: Hashable {
        case first(remaining: Int?)
        /// Reading the whole log anew; `before` records were in it, `survivors` of them were met again.
        case rescan(before: Int, survivors: Int, erased: Bool, new: [SELRecord])
        case following
    }

    /// Most records that one report carries; the rest follows in the next ones.
    static let batchLimit = 512
    /// A BMC's timestamps count whole seconds: what comes within the same second changes none of them.
    private static let settlingTime = Duration.seconds(2)

    /// The record that the look before this one could not read.
    var stuckAt: UInt16?
    /// Records that were passed over because they could not be read; asked for again at each look.
    private(set) var leftOut: [UInt16] = []
    /// Records that stood in the log at the first look and could not be read.
    private(set) var unreadAtFirst: [UInt16] = []
    /// New records that the latest rescan found in front of known ones.
    private(set) var inserted: Set<SELRecord> = []
    /// Ids that the first look went past.
    private var skipped = 0
    /// The smallest step between two ids of the first look: mostly one, but some BMCs count bytes.
    private var idStep: UInt16?
    private var phase = Phase.first(remaining: nil)
    private var memory: SELMemory = SELMemory()
    /// When the log was last read to its end: how many more records were counted than read, and the time of the last addition.
    private var atEnd: (surplus: Int, lastAddition: UInt32) = (0, 0)
    private var anchor: SELRecord?
    private var entryCount = 0
    /// So often a log may still count records and show none, before the count is taken for what is wrong.
    private var emptyLooksLeft = 10
    /// The log as it was when it was last read to its end.
    private var info: SELInfo?
    private var changedAt: MonotonicInstant?

    /// The first look is not over: more of it may follow.
    var isAtBeginning: Bool {
        if case .first = phase { true } else { false }
    }

    /// What to read, now that Get SEL Info has answered `current`.
    mutating func plan(for current: SELInfo, at now: MonotonicInstant) -> Plan {
        switch phase {
        case .first(let remaining):
            // A log that claims to be empty is asked for one record all the same.
            let left = remaining ?? Int(current.entries)
            phase = .first(remaining: left)
            return .read(after: anchor, limit: min(max(1, left), Self.batchLimit))
        case .rescan:
            return .read(after: anchor, limit: Self.batchLimit)
        case .following:
            return planFollowing(current, at: now)
        }
    }

    private mutating func planFollowing(_ current: SELInfo, at now: MonotonicInstant) -> Plan {
        guard let info else { return .read(after: anchor, limit: Self.batchLimit) }
        if changedAt == nil { memory.settle() }
        if current != info {
            changedAt = now
        } else if changedAt == nil, current.tellsAdditions || anchor == nil {
            return .nothing
        }
        if current.lastErase != info.lastErase || current.entries < info.entries {
            beginRescan(erased: current.lastErase != info.lastErase)
        }
        return .read(after: anchor, limit: Self.batchLimit)
    }

    private mutating func beginRescan(erased: Bool) {
        // What a broken-off look has found and not reported yet is known already, and would never come again.
        var found: [SELRecord] = []
        if case .rescan(_, _, _, let new) = phase { found = new } else { inserted = [] }
        phase = .rescan(before: entryCount, survivors: 0, erased: erased, new: found)
        anchor = nil
        memory.rewind()
    }

    /// Nothing was requested, because nothing changed.
    func unchanged() -> Step {
        .done(change: .unchanged, new: [], isComplete: true)
    }

    /// Takes in what was read for the plan.
    mutating func absorb(_ batch: Batch, info current: SELInfo, at now: MonotonicInstant) -> Step {
        guard batch.isAnchored, phase != .following || !batch.records.contains(where: memory.mayHaveMoved) else {
            // During the first look there is no old and new yet: begin it again.
            if case .first = phase {
                anchor = nil
                memory.rewind()
                phase = .first(remaining: nil)
            } else {
                beginRescan(erased: info.map { $0.lastErase != current.lastErase } ?? false)
            }
            return .again
        }
        if isAtBeginning {
            let ids = (anchor.map { [$0.id] } ?? []) + batch.records.map(\.id)
            idStep = (zip(ids, ids.dropFirst()).map { $1 &- $0 }.filter { $0 > 0 } + [idStep].compactMap(\.self)).min()
        }
        anchor = batch.records.last ?? anchor
        let new = batch.records.filter { memory.take($0) }
        switch phase {
        case .first(let remaining):
            return absorbFirst(batch, remaining: remaining ?? 0, info: current)
        case .rescan(let before, let survivors, let erased, let earlier):
            let met = survivors + batch.records.count - new.count
            let unseen: Set<SELRecord> = Set(new)
            if let last: Int = batch.records.lastIndex(where: { !unseen.contains($0) }) {
                inserted.formUnion(earlier + batch.records[..<last].filter(unseen.contains))
            }
            guard batch.isComplete else {
                phase = .rescan(before: before, survivors: met, erased: erased, new: earlier + new)
                return .done(change: .unchanged, new: [], isComplete: false)
            }
            let all = earlier + new
            settle(current, count: met + all.count, isWhole: batch.stuckAt == nil, at: now)
            let isCleared = before > 0 ? met == 0 : erased
            return .done(
                change: isCleared ? .cleared : all.isEmpty ? .unchanged : .appended, new: all, isComplete: true)
        case .following:
            entryCount += new.count
            let isMissingOne: Bool = batch.isComplete && batch.stuckAt == nil && lacksRecord(current, found: new)
            if isMissingOne, new.isEmpty {
                beginRescan(erased: false)
                return .again
            }
            if batch.isComplete, !isMissingOne {
                settle(current, count: entryCount, isWhole: batch.stuckAt == nil, at: now)
            } else {
                info = nil
            }
            return .done(change: new.isEmpty ? .unchanged : .appended, new: new, isComplete: batch.isComplete)
        }
    }

    /// The log has gained a record that does not stand behind the last known one.
    private func lacksRecord(_ current: SELInfo, found new: [SELRecord]) -> Bool {
        if Int(current.entries) - memory.readCount > atEnd.surplus { return true }
        guard new.isEmpty, current.tellsAdditions else { return false }
        return current.lastAddition != atEnd.lastAddition && current.lastAddition != anchor?.seconds
    }

    /// All of the first look is old, up to as many entries as there were when it began.
    private mutating func absorbFirst(_ batch: Batch, remaining: Int, info current: SELInfo) -> Step {
        if batch.isComplete, batch.records.isEmpty, entryCount == 0, current.entries > 0, emptyLooksLeft > 0 {
            // To end the look here would make news of the whole log.
            emptyLooksLeft -= 1
            phase = .first(remaining: nil)
            return .done(change: .first, new: [], isComplete: false)
        }
        entryCount += batch.records.count
        skipped += batch.skipped
        // A record where there should be none: the count is not to be trusted, so everything up to the end is old.
        let left = remaining == 0 && !batch.records.isEmpty ? Int.max : remaining - min(remaining, batch.records.count)
        let isOver = batch.isComplete || left == 0
        if isOver {
            unreadAtFirst = leftOut + hidden(behind: batch, unread: left, info: current)
            phase = .following
            atEnd = (max(0, Int(current.entries) - memory.readCount), current.lastAddition)
            info = batch.isComplete && batch.stuckAt == nil && batch.records.count >= remaining ? current : nil
        } else {
            phase = .first(remaining: left)
        }
        return .done(change: .first, new: batch.records, isComplete: isOver)
    }

    /// The ids that records would have which were counted and not led to; more than a few are a wrong count.
    ///
    /// A log that seems whole has them only if its clock says that something was added after its last record. Should the count
    /// be what is wrong, those ids go to new records, and only their time tells that they are new.
    /// - Parameter unread: so many more records were counted than were read.
    private func hidden(behind batch: Batch, unread: Int, info current: SELInfo) -> [UInt16] {
        let hole = batch.stuckAt == batch.passedOver ? nil : batch.stuckAt
        let endsEarly = current.tellsAdditions && anchor?.seconds != current.lastAddition
        guard let last = hole ?? (endsEarly ? anchor?.id : nil) else { return [] }
        // Records are gone past by counting on by one.
        let toHole = hole.flatMap { hole in anchor.map { hole &- $0.id } }
        let step = skipped > 0 ? 1 : max(1, [idStep, toHole].compactMap(\.self).min() ?? 1)
        let missing = unread - skipped - (hole == nil ? 0 : 1)
        guard (1...8).contains(missing) else { return [] }
        return (1...UInt16(missing)).map { last &+ $0 &* step }
    }

    /// - Parameter isWhole: every record was read; one that was not may be readable at the next look.
    private mutating func settle(_ current: SELInfo, count: Int, isWhole: Bool, at now: MonotonicInstant) {
        phase = .following
        info = isWhole ? current : nil
        entryCount = count
        atEnd = (max(0, Int(current.entries) - memory.readCount), current.lastAddition)
        if let changedAt, changedAt.age(at: now) >= Self.settlingTime { self.changedAt = nil }
    }

    mutating func leaveOut(_ id: UInt16) {
        if !leftOut.contains(id), leftOut.count < 8 { leftOut.append(id) }
    }

    /// One of `leftOut` can be read now.
    /// - Returns: whether it is new.
    mutating func takeUp(_ record: SELRecord, at id: UInt16) -> Bool {
        leftOut.removeAll { $0 == id }
        guard memory.take(record) else { return false }
        entryCount += 1
        return true
    }
}
