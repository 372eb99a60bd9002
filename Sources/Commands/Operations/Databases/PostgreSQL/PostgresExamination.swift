internal import Cluster
internal import HealthModel

/// Compares a PostgreSQL copy with the primary's history, and says what it needs.
struct PostgresExamination {
    let copy: PostgresCopy
    let situation: RepairSituation

    private var subject: String { "\(copy.id): \(situation.local)" }
    private var thePrimary: String { "the primary on \(situation.primary)" }

    func state() async throws -> CopyState {
        let data: ControlData? = await copy.controlData()
        guard await needsRepair(data) else { return CopyState(need: .nothing) }
        let primary: PrimaryHistory = try await copy.servers.primary()
        let method: RejoinMethod = try await method(data, primary)
        let isRedundant: Bool = method == .direct ? true : await isRedundant(data, primary)
        let loss: CopyState.Loss = isRedundant ? .none : .unknown
        switch method {
        case .direct:
            return CopyState(
                need: .release,
                text: "\(copy.id): \(thePrimary) has everything that \(situation.local) wrote, so it rejoins directly.")
        case .rewind:
            return CopyState(
                need: .rewind, loss: loss,
                text: isRedundant
                    ? "\(copy.id): \(thePrimary) has every commit of \(situation.local), so pg_rewind discards none."
                    : "\(subject) was not switched over cleanly. pg_rewind discards every transaction that \(thePrimary) lacks. "
                        + acknowledgement)
        case .baseBackup(let reason):
            return CopyState(
                need: .newCopy(from: situation.primary, receiver: situation.localHost), loss: loss,
                text: isRedundant
                    ? "\(subject) takes a base backup from \(situation.primary), because \(reason). The primary has all of its data."
                    : "\(subject) needs a base backup from \(thePrimary), because \(reason). It replaces \(copy.dataDirectory), "
                        + "which is kept under another name.")
        }
    }

    /// A standby that has diverged, holds another database or was away for long would start, and then never catch up.
    private func needsRepair(_ data: ControlData?) async -> Bool {
        let isStopped: Bool = await copy.isStopped()
        if situation.rebuilds || isStopped && (copy.isLocked || data == nil) { return true }
        guard isStopped || situation.lag != .current, let data,
            let primary: PrimaryHistory = try? await copy.servers.primary()
        else { return false }
        guard data.systemID == primary.systemID else { return true }
        guard !isStopped else { return await copy.hasDiverged(data, from: primary) || primary.hasOutrun(data) }
        if data.replayed != nil, primary.hasDiverged(data) { return true }
        guard situation.lag?.isConnected != true else { return false }
        // The control file of a running standby can be far behind it.
        let replayed: String? = try? await copy.servers.queryHere("SELECT pg_last_wal_replay_lsn()")
        return replayed.flatMap { ControlData.position($0[...]) }.map {
            !primary.hasLog(from: $0, segmentSize: data.segmentSize)
        } == true
    }

    private func method(_ data: ControlData?, _ primary: PrimaryHistory) async throws -> RejoinMethod {
        guard !situation.rebuilds else { return .baseBackup(because: "--rebuild was given") }
        let method: RejoinMethod = try RejoinMethod(local: data, primary: primary)
        if let data, await copy.endsEarly(data, primary) {
            return .baseBackup(because: "it is an older state of the database, such as a restored snapshot")
        }
        guard method == .rewind else { return method }
        if let data, await partsWithinRecord(data, primary) {
            return .baseBackup(because: "the primary was restored from a snapshot")
        }
        // The checkpoint can recycle WAL, so the choice is made again.
        guard (try? await copy.servers.checkpointPrimary()) != nil else {
            return .baseBackup(because: "the replication user may not rewind from the primary")
        }
        return try RejoinMethod(local: data, primary: await copy.servers.primary())
    }

    /// Crash recovery of a snapshot ends the timeline after a checkpoint that only the snapshot has. pg_rewind cannot
    /// read this copy's WAL from there.
    private func partsWithinRecord(_ data: ControlData, _ primary: PrimaryHistory) async -> Bool {
        // At the start of a page, pg_waldump always skips the header.
        guard let fork: UInt64 = primary.end(of: data.timeline), !fork.isMultiple(of: 8192) else { return false }
        let dump: CommandResult = await copy.readLog(of: data, from: fork, ["--rmgr=XLOG", "--limit=1"])
        return String(decoding: dump.output + dump.errorOutput, as: UTF8.self).contains("skipping over")
    }

    private var absence: Succession.Absence? { situation.succession.absences[situation.local] }

    private func isRedundant(_ data: ControlData?, _ primary: PrimaryHistory) async -> Bool {
        guard let data, !situation.rebuilds else { return false }
        if absence?.role != .overridden, primary.hasEverything(of: data) { return true }
        return await hasNoTransaction(of: data, beyond: primary)
    }

    /// Whether this copy's WAL ends without a transaction after the point where the primary's history leaves it. False if
    /// that cannot be shown.
    private func hasNoTransaction(of data: ControlData, beyond primary: PrimaryHistory) async -> Bool {
        guard data.systemID == primary.systemID, data.replayedTimeline == data.timeline,
            let fork: UInt64 = primary.end(of: data.timeline)
        else { return false }
        let dump: CommandResult = await copy.readLog(of: data, from: fork, ["--rmgr=Transaction", "--limit=1"])
        return dump.output.isEmpty && data.isEndOfLog(dump.firstErrorLine ?? "", readFrom: fork)
    }

    /// Whether clients know of the transactions that a rewind discards.
    private var acknowledgement: String {
        switch absence {
        case let absence? where absence.role == .overridden:
            "That is everything that was committed here since about \(CivilDate.text(absence.since)) UTC."
        case let absence? where absence.role == .primary && copy.hasWaitedForStandby:
            "It waited for its synchronous standby to the end, so none of those was acknowledged, unless its session had lowered synchronous_commit."
        default: "Clients may have been told that those are committed."
        }
    }
}
