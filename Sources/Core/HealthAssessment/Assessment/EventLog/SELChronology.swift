internal import HealthModel

/// Tells new log entries from history.
///
/// An entry is new if it was appended to a known record, which needs no clock, or if the same BMC dates it after the
/// last look. Record IDs, erase times and the probe's own idea of what is new prove nothing: a BMC may hide its log
/// for a while, and a used mainboard brings its own. A BMC may also renumber or reorder its log, so when that is read from
/// its beginning, an entry that its clock dates before the last look is never new.
struct SELChronology: Sendable {
    /// Seconds of watching an idle log after which the mark moves on. It does not move at once, because the log may
    /// only look empty, and because each move is a write to the disk.
    private static let renewal: Double = 3600
    /// A BMC that restarts may both lose its time and show an empty log, for up to this many seconds.
    private static let longestHiding: Double = 300
    /// A look that left no mark was at most this many seconds ago.
    private static let longestUnmarked: Int64 = 86_400

    /// nil until the log has been read to its end once.
    private(set) var mark: SELMark?
    /// What the mark becomes at the end of the log.
    private var next: SELMark?
    /// The next entry would be appended to a known record.
    private var isLinked: Bool = false
    private var hasRecords: Bool = false
    /// A pass that was under way when the probe connected arrives before the log's beginning, and must not move the mark.
    private var hasSeenBeginning: Bool = false
    /// The IDs so far, while the log is being read from its beginning.
    private var listed: Set<Int>?
    private var read: [SELMark.Record] = []
    /// Since the log was last read from its beginning: how many entries had the mark's latest time, and the latest of all.
    private var atMark: Int = 0
    private var newest: (time: Int64, count: Int)?
    private var watched: Double = 0

    init(_ mark: SELMark?) {
        (self.mark, next) = (mark, mark)
    }

    func isOfAnotherBMC(_ status: SELStatus) -> Bool {
        guard let known: String = mark?.guid, let present: String = status.guid else { return false }
        return known != present
    }

    /// Record IDs may be used again, and only its time tells an entry from an earlier one with the same ID.
    mutating func logWasErased() {
        mark?.records.removeAll { $0.time == nil }
        mark?.unreadable = []
        next?.unreadable = []
    }

    /// - Parameters:
    ///   - entries: in the log's order.
    ///   - wasRead: the log has been read before, although there is no mark.
    mutating func ages(of entries: [SELEntry], _ status: SELStatus, wall: Int64, wasRead: Bool) -> [LogEvent.Age] {
        let clocks: SELMark.Clocks = SELMark.Clocks(wall: wall, offset: status.clockOffset ?? next?.clocks.offset ?? 0)
        follow(status, from: entries.first, clocks)
        if mark == nil, status.change != .first { reachedEnd() }
        var since: SELMark? = mark
        if since == nil, wasRead {
            since = SELMark(clocks: SELMark.Clocks(wall: wall &- Self.longestUnmarked, offset: clocks.offset))
        } else if since == nil, status.change != .first {
            since = next
        }
        let ages: [LogEvent.Age] =
            since.map { judge(entries, status, since: $0, now: clocks) } ?? entries.map { _ in .history }
        remember(entries)
        return ages
    }

    /// Call when every entry of the log has been judged.
    mutating func reachedEnd() {
        isLinked = hasRecords
        guard hasSeenBeginning, var moved: SELMark = next else { return }
        let earlier: [SELMark.Record] = mark?.guid ?? moved.guid == moved.guid ? mark?.records ?? [] : []
        moved.records = (earlier.filter { !read.contains($0) } + read).suffix(SELMark.recordLimit)
        let mayBeHidden: Bool = !hasRecords && watched < Self.longestHiding
        let wasClockSet: Bool = listed == nil && !mayBeHidden && mark?.clocks.offset != moved.clocks.offset
        (listed, read) = (nil, [])
        if let mark, mark.guid == moved.guid, mark.records == moved.records, mark.latest == moved.latest,
            watched < Self.renewal, !wasClockSet
        {
            moved.clocks = mark.clocks
        } else {
            watched = 0
        }
        mark = moved
    }

    private mutating func follow(_ status: SELStatus, from first: SELEntry?, _ clocks: SELMark.Clocks) {
        let isRepeated: Bool = first.map { listed?.contains($0.recordID) == true } ?? false
        if status.change == .cleared || status.change == .first && (listed == nil || isRepeated) {
            (isLinked, hasRecords, read, watched) = (false, false, [], 0)
            (atMark, newest) = (0, nil)
            listed = status.change == .first ? [] : nil
        }
        if status.change == .first { hasSeenBeginning = true }
        var moved: SELMark = next ?? SELMark(clocks: clocks)
        // An outage is no watching.
        watched += min(max(0, Double(clocks.wall) - Double(moved.clocks.wall)), 60)
        (moved.guid, moved.clocks) = (status.guid ?? moved.guid, clocks)
        // The probe names sixteen at most, and the state file has a fixed size.
        if let ids: [Int] = status.unreadable { moved.unreadable = Array(ids.prefix(16)) }
        next = moved
    }

    private mutating func judge(_ entries: [SELEntry], _ status: SELStatus, since: SELMark, now: SELMark.Clocks)
        -> [LogEvent.Age]
    {
        let isSameBMC: Bool = !isOfAnotherBMC(status)
        let isListing: Bool = status.change == .first && status.clockOffset != nil
        let records: [SELMark.Record] = entries.map(SELMark.Record.init)
        // Those that are not where they were may be here under another ID or sensor number.
        let moved: [SELMark.Record] = isListing ? since.records.filter { !records.contains($0) } : []
        let isKnown: [Bool] = zip(entries, records).map { entry, record in
            since.records.contains(record)
                || entry.timestamp != nil && moved.contains { $0.time == record.time && $0.data == record.data }
        }
        let lastKnown: Int = isKnown.lastIndex(of: true) ?? -1
        let isRecent: [Bool?] = entries.map { $0.timestamp.map { isSameBMC && since.clocks.passed($0, until: now) } }
        let lastOld: Int = isRecent.lastIndex(of: false) ?? -1
        let wasLinked: Bool = isLinked && isSameBMC
        let mayPrecedeKnown: Bool = status.hasMore == true && !since.records.isEmpty
        var followsRecent: Bool = false
        isLinked = wasLinked || lastKnown >= 0
        return entries.enumerated().map { index, entry in
            defer { followsRecent = isRecent[index] ?? followsRecent }
            let isAtMark: Bool = entry.timestamp != nil && entry.timestamp == since.latest
            if isAtMark { atMark += 1 }
            if isKnown[index] { return .history }
            let isFurther: Bool = isAtMark && atMark > since.latestCount ?? .max
            if isListing, !isFurther, since.covers(entry, at: now) { return .history }
            let wasUnreadable: Bool = next?.unreadable.contains(entry.recordID) == true
            let isInFront: Bool = index < lastKnown || entry.isInserted == true
            if isLinked, !isInFront, !wasUnreadable { return .new }
            let mayBeKnown: Bool = isInFront || mayPrecedeKnown
            if let time: Int64 = entry.timestamp {
                // After the clock was set back, it passes the times of known entries again.
                return isRecent[index] == true && (!mayBeKnown || time > since.latest ?? .min) ? .new : .history
            }
            if mayBeKnown || wasUnreadable || !isSameBMC { return .history }
            return followsRecent ? .new : index < lastOld ? .history : .undated
        }
    }

    private mutating func remember(_ entries: [SELEntry]) {
        guard var moved: SELMark = next, !entries.isEmpty else { return }
        let ids: Set<Int> = Set(entries.map(\.recordID))
        listed?.formUnion(ids)
        hasRecords = true
        read = (read + entries.filter { $0.isInserted != true }.map(SELMark.Record.init)).suffix(SELMark.recordsPerLook)
        for time in entries.compactMap(\.timestamp) where time >= newest?.time ?? .min {
            newest = (time, time == newest?.time ? (newest?.count ?? 0) + 1 : 1)
        }
        if let newest, newest.time >= moved.latest ?? .min {
            let before: Int = newest.time == moved.latest ? moved.latestCount ?? 0 : 0
            (moved.latest, moved.latestCount) = (newest.time, max(before, newest.count))
        }
        moved.earliest = (entries.map(\.timestamp) + [moved.earliest]).compactMap(\.self).min()
        moved.rememberEarliest(of: entries)
        moved.unreadable.removeAll(where: ids.contains)
        next = moved
    }
}
