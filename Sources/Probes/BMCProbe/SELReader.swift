internal import CFreeIPMIRead
internal import HealthModel
internal import LinuxAccess

/// What one look at the SEL brought: where it stands and the records to report.
struct SELLook {
    var status: SELStatus
    var records: [SELRecord]
    /// Why not all of the log was read; nil if the reader stands at its end.
    var shortfall: BMCError?
    /// Those of `records` that stand in front of a known one.
    var inserted: Set<SELRecord> = []

    func entries(_ decode: (SELRecord) -> SELEntry) -> [SELEntry] {
        records.map { record in
            var entry: SELEntry = decode(record)
            if inserted.contains(record) { entry.isInserted = true }
            return entry
        }
    }
}

/// Where a SEL is read from: a BMC, or a test's own.
protocol SELSource {
    func selInfo() throws(BMCError) -> SELInfo
    /// The record and the id of the one after it (0xFFFF: none); nil if there is no such record. 0 is the first one.
    func selEntry(_ id: UInt16) throws(BMCError) -> (record: SELRecord, next: UInt16)?
}

/// Reads the SEL over one session: one request when nothing changed, one more for each record otherwise.
struct SELReader<Source: SELSource> {
    let source: Source
    let mapping: BMCErrorMapping
    let deadline: MonotonicInstant
    /// Most records of one look, as the budget allows.
    var entryLimit = Int.max
    var clock: () -> MonotonicInstant = { MonotonicClock.now() }

    /// Looks, and if it `restarts`, from the log's beginning.
    ///
    /// - Returns: the look to report, and what was new before it; nil if there was no old and new yet.
    func look(_ tracker: inout SELTracker, restarts: Bool) throws(BMCError) -> (look: SELLook, news: SELLook?) {
        // Between two pieces of the first look: a reader who comes now has missed the earlier ones.
        if restarts, tracker.isAtBeginning { tracker = SELTracker() }
        var ahead = tracker
        let latest = try look(&ahead)
        guard restarts, latest.status.change != .first else {
            tracker = ahead
            return (latest, nil)
        }
        // What is new must not become old by being reported from the beginning, nor by a second look that fails.
        let new = Set(latest.records)
        var anew = SELTracker()
        var beginning = try look(&anew)
        tracker = anew
        beginning.records.removeAll { new.contains($0) }
        return (beginning, latest)
    }

    func look(_ tracker: inout SELTracker) throws(BMCError) -> SELLook {
        let info = try source.selInfo()
        let late = tracker.leftOut.compactMap { id in
            // Still none, or no answer: it stays left out.
            (try? record(at: id))?.0.flatMap { tracker.takeUp($0.record, at: id) ? $0.record : nil }
        }
        var problem: BMCError?
        // Once more from the beginning when the place was lost, and once more if it was lost again while reading.
        for _ in 0..<3 {
            let now = clock()
            let step: SELTracker.Step
            switch tracker.plan(for: info, at: now) {
            case .nothing:
                step = tracker.unchanged()
            case .read(let anchor, let limit):
                let (batch, error) = fetch(after: anchor, limit: min(limit, entryLimit), stuckAt: tracker.stuckAt)
                problem = error
                if let stuck = batch.passedOver ?? batch.stuckAt, stuck == tracker.stuckAt { tracker.leaveOut(stuck) }
                tracker.stuckAt = batch.stuckAt
                step = tracker.absorb(batch, info: info, at: now)
            }
            guard case .done(let change, let records, let isComplete) = step else { continue }
            let shortfall = isComplete ? nil : problem ?? unfinished
            let isNews = change == .unchanged && !late.isEmpty
            var status = info.status(isNews ? .appended : change)
            if change == .first, !tracker.unreadAtFirst.isEmpty {
                status.unreadable = tracker.unreadAtFirst.map(Int.init)
            }
            return SELLook(status: status, records: late + records, shortfall: shortfall, inserted: tracker.inserted)
        }
        return SELLook(
            status: info.status(late.isEmpty ? .unchanged : .appended), records: late, shortfall: problem ?? unfinished)
    }

    private var unfinished: BMCError {
        BMCError(
            .busy,
            "The SEL of \(Printable.clean(mapping.target.source)) is long or changes while it is read: the rest follows."
        )
    }

    /// - Parameter stuckAt: a record that could not be read in the look before either is left out.
    private func fetch(
        after anchor: SELRecord?, limit: Int, stuckAt: UInt16?
    ) -> (SELTracker.Batch, BMCError?) {
        var batch = SELTracker.Batch()
        var visited: Set<UInt16> = []
        var next: UInt16 = 0
        do throws(BMCError) {
            if let anchor {
                let found = try source.selEntry(anchor.id)
                guard let found, found.record == anchor else {
                    batch.isAnchored = false
                    return (batch, nil)
                }
                visited.insert(anchor.id)
                next = found.next
            }
            while next != 0xFFFF {
                guard batch.records.count < limit else { return (batch, nil) }
                guard clock() < deadline else { return (batch, mapping.error(.timeout)) }
                var (entry, failure) = try record(at: next)
                if entry == nil, next == stuckAt {
                    entry = try beyond(next, visited)
                    batch.stuckAt = next
                    if let entry { (batch.passedOver, batch.skipped) = (next, Int(entry.record.id &- next)) }
                }
                guard let found = entry else {
                    // The first record of an empty log, or a hole with nothing behind it; or the record went away while we came
                    // to it.
                    batch.isComplete = next == 0 || next == stuckAt
                    if next != 0 { batch.stuckAt = next }
                    if batch.isComplete { failure = nil }
                    return (batch, failure)
                }
                guard visited.insert(found.record.id).inserted else {
                    batch.isComplete = true
                    return (batch, mapping.error(.bmcError, detail: "the SEL's record IDs form a loop"))
                }
                batch.records.append(found.record)
                next = found.next
            }
            batch.isComplete = true
            return (batch, nil)
        } catch {
            return (batch, error)
        }
    }

    /// A record that the BMC answers with an error is as good as none; no answer at all is told.
    private func record(at id: UInt16) throws(BMCError) -> ((record: SELRecord, next: UInt16)?, BMCError?) {
        do throws(BMCError) {
            return (try source.selEntry(id), nil)
        } catch {
            guard error.code == .bmcError, id != 0 else { throw error }
            return (nil, error)
        }
    }

    /// The record after a hole: ids mostly count on by one; FFFFh is the last record (IPMI 2.0 section 31.5).
    private func beyond(
        _ hole: UInt16, _ visited: Set<UInt16>
    ) throws(BMCError) -> (record: SELRecord, next: UInt16)? {
        for id in (1...4).map({ hole &+ $0 }) + [0xFFFF] where id != 0 {
            if let found = try record(at: id).0, !visited.contains(found.record.id) { return found }
        }
        return nil
    }
}
