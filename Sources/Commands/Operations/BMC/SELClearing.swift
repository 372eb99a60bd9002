internal import Glibc
internal import PowerControl

/// Archives a SEL, and then removes from it only what the archive holds.
struct SELClearing {
    enum Result: Equatable {
        case cleared
        /// Events kept arriving, so the archived records were deleted one by one and the newer ones remain.
        case deleted
    }

    private static let attempts: Int = 5
    private static let eraseSeconds: Int = 60

    let log: any SELAccess
    var archive: SELArchive
    /// How long a record stays in the log after it was read, so that the probe sees it too.
    let settleSeconds: Int
    var waitOneSecond: () -> Void = { sleep(1) }

    mutating func run() throws -> Result {
        for _ in 0..<Self.attempts {
            let summary: SELSummary = try log.summary()
            let records: [RawSELRecord] = try readAll()
            try archive.add(records)
            for _ in 0..<settleSeconds {
                waitOneSecond()
                // Keeps a LAN session alive.
                _ = try log.summary()
            }
            // A new event should cancel the reservation (IPMI 2.0 section 31.4). Not every BMC does that, so the log is
            // also compared, and one that is changing is cleared as a whole only if there is no other way.
            let reservation: UInt16 = summary.canReserve ? try log.reserve() : 0
            if try log.summary() == summary, try ends(with: records.last) {
                guard records.count >= summary.entries else { throw unreadable(after: records.count) }
                if try log.clear(reservation: reservation) {
                    try awaitErasure(of: records, summary)
                    return .cleared
                }
            } else if try log.summary() == summary, records.count < summary.entries {
                throw unreadable(after: records.count)
            }
            if summary.canDelete, !records.isEmpty {
                for record in records { try delete(record, reserving: summary.canReserve) }
                return .deleted
            }
        }
        throw keepsChanging
    }

    /// Stops early at a missing record or a loop.
    private func readAll() throws -> [RawSELRecord] {
        var records: [RawSELRecord] = []
        var visited: Set<UInt16> = []
        var next: UInt16 = 0
        while next != RawSELRecord.end, let found = try log.record(next), visited.insert(found.record.id).inserted {
            records.append(found.record)
            next = found.next
        }
        return records
    }

    private func ends(with last: RawSELRecord?) throws -> Bool {
        guard let found = try log.record(last?.id ?? 0) else { return last == nil }
        return found.record == last && found.next == RawSELRecord.end
    }

    private func delete(_ record: RawSELRecord, reserving: Bool) throws {
        for _ in 0..<Self.attempts {
            let reservation: UInt16 = reserving ? try log.reserve() : 0
            // A log that wraps may have given the id to a newer event.
            guard try log.record(record.id)?.record == record else { return }
            if try log.delete(record.id, reservation: reservation) { return }
        }
        throw keepsChanging
    }

    /// A BMC answers with errors while it erases.
    private func awaitErasure(of records: [RawSELRecord], _ before: SELSummary) throws {
        for _ in 0..<Self.eraseSeconds {
            if let now: SELSummary = try? log.summary(),
                now.entries < max(2, records.count) || now.lastErase != before.lastErase
            {
                return
            }
            waitOneSecond()
        }
        throw OperationsError("The BMC accepted Clear SEL but has not confirmed it: check with ipmitool sel info.")
    }

    private var keepsChanging: OperationsError {
        OperationsError("The SEL keeps changing and was not cleared: stop what floods it, or use a shorter --settle.")
    }

    private func unreadable(after count: Int) -> OperationsError {
        OperationsError(
            "The SEL cannot be read past its first \(count) entries and was not cleared: reset the BMC and try again, or"
                + " discard the rest with ipmitool sel clear.")
    }
}
