/// What `pg_controldata` prints about a stopped database.
struct ControlData {
    let systemID: String
    let timeline: UInt32
    /// Where its last checkpoint record starts, and where a recovery from it would.
    let checkpoint: UInt64
    let redo: UInt64
    let segmentSize: UInt64
    /// As a primary. Its checkpoint is then the last thing that it wrote.
    let isShutDown: Bool
    /// It needs no crash recovery.
    let isClean: Bool
    /// If it is not running, that is.
    let isCrashedPrimary: Bool
    let isCrashedStandby: Bool
    let canBeRewound: Bool
    let hasChecksums: Bool
    /// It is a base backup that has never been started.
    let isBackup: Bool
    /// It has begun to recover from a backup or a rewind, and has not reached its end.
    let isInconsistent: Bool
    /// How far it has replayed at least; nil unless it was a standby.
    let replayed: UInt64?
    /// The timeline of `replayed`. That of the last checkpoint can be older.
    let replayedTimeline: UInt32

    /// - Parameter isBackup: the directory has a `backup_label`. Its control file is then that of a running primary.
    init?(_ text: String, isBackup: Bool = false) {
        func field(_ name: String) -> Substring? {
            text.split(separator: "\n").first { $0.hasPrefix(name + ":") }?.dropFirst(name.count + 1).drop { $0 == " " }
        }
        guard !text.contains("WARNING"), let id: Substring = field("Database system identifier"),
            let timeline: UInt32 = field("Latest checkpoint's TimeLineID").flatMap({ UInt32($0) }),
            let checkpoint: UInt64 = field("Latest checkpoint location").flatMap(Self.position),
            let redo: UInt64 = field("Latest checkpoint's REDO location").flatMap(Self.position),
            let size: UInt64 = field("Bytes per WAL segment").flatMap({ UInt64($0) }), size > 0
        else { return nil }
        (systemID, self.timeline, self.checkpoint, self.redo, segmentSize) = (
            String(id), timeline, checkpoint, redo, size
        )
        replayed = field("Minimum recovery ending location").flatMap(Self.position).flatMap {
            $0 > 0 ? max($0, checkpoint) : nil
        }
        replayedTimeline = max(timeline, field("Min recovery ending loc's timeline").flatMap { UInt32($0) } ?? 0)
        self.isBackup = isBackup
        isInconsistent = field("Backup start location") ?? "0/0" != "0/0"
        isCrashedPrimary =
            !isBackup
            && ["in production", "in crash recovery", "shutting down"].contains(field("Database cluster state") ?? "")
        isCrashedStandby = !isBackup && field("Database cluster state") == "in archive recovery"
        isShutDown = field("Database cluster state") == "shut down"
        isClean = field("Database cluster state")?.hasPrefix("shut down") == true
        hasChecksums = field("Data page checksum version") ?? "0" != "0"
        canBeRewound = field("wal_log_hints setting") == "on" || hasChecksums
    }

    /// pg_waldump always ends with an error. Whether this one is for the end of the WAL, and not for a missing file or for
    /// damage before the last checkpoint.
    func isEndOfLog(_ error: String, readFrom start: UInt64) -> Bool {
        if error.contains("could not find a valid record after") { return checkpoint < start }
        return error.firstMatch(of: #/error in WAL record at ([0-9A-F]+\/[0-9A-F]+)/#).flatMap { Self.position($0.1) }
            .map { $0 >= checkpoint } == true
    }

    static func text(of position: UInt64) -> String {
        [position >> 32, position & 0xFFFF_FFFF].map { String($0, radix: 16) }.joined(separator: "/")
    }

    /// "16/B374D848".
    static func position(_ text: Substring) -> UInt64? {
        let halves: [UInt32] = text.split(separator: "/").compactMap { UInt32($0, radix: 16) }
        return halves.count == 2 ? UInt64(halves[0]) << 32 | UInt64(halves[1]) : nil
    }
}

/// What the running primary says about itself.
struct PrimaryHistory {
    let systemID: String
    let timeline: UInt32
    /// Its timeline history: lines of an earlier timeline, the position at which that ended, and a reason.
    var history: String = ""
    /// The name of its oldest WAL file without the timeline; nil if unknown, or if an archive has older ones.
    var oldestSegment: String?

    func end(of timeline: UInt32) -> UInt64? {
        history.split(separator: "\n").map { $0.split(separator: "\t") }.first {
            $0.count > 1 && UInt32($0[0]) == timeline
        }
        .flatMap { ControlData.position($0[1]) }
    }

    func hasOutrun(_ standby: ControlData) -> Bool {
        standby.replayed.map { !hasLog(from: $0, segmentSize: standby.segmentSize) } == true
    }

    /// Whether a copy has records that this primary lacks, and so can never follow it.
    func hasDiverged(_ copy: ControlData) -> Bool {
        guard copy.systemID == systemID, let fork: UInt64 = end(of: copy.replayedTimeline) else { return false }
        if copy.isBackup { return copy.checkpoint >= fork }
        return copy.replayed.map { $0 > fork } ?? !(copy.isShutDown && copy.checkpoint < fork)
    }

    /// Whether a stopped copy is certain to hold nothing that this primary lacks. A standby of an earlier timeline may have
    /// received more than it has replayed.
    func hasEverything(of copy: ControlData) -> Bool {
        guard copy.systemID == systemID else { return false }
        guard copy.replayed == nil else { return copy.replayedTimeline == timeline }
        return copy.isShutDown && end(of: copy.timeline).map { copy.checkpoint < $0 } == true
    }

    func hasLog(from position: UInt64, segmentSize: UInt64) -> Bool {
        guard let oldest: UInt64 = oldestSegment.flatMap({ UInt64($0, radix: 16) }) else { return true }
        return (oldest >> 32, oldest & 0xFFFF_FFFF) <= (position >> 32, (position & 0xFFFF_FFFF) / segmentSize)
    }
}

/// How a former primary can become the standby.
enum RejoinMethod: Equatable {
    case direct
    case rewind
    case baseBackup(because: String)

    private static let withoutLog: RejoinMethod = .baseBackup(
        because: "the primary no longer has the WAL that it needs (see wal_keep_size)")

    /// - Parameter local: nil if the data directory is unusable.
    /// - Throws: if this node's data may be the copy to keep.
    init(local: ControlData?, primary: PrimaryHistory) throws(OperationsError) {
        guard let local else {
            self = .baseBackup(because: "its data directory is missing or incomplete")
            return
        }
        guard local.systemID == primary.systemID else {
            self = .baseBackup(because: "it holds another database than the primary, as a new installation does")
            return
        }
        guard local.timeline <= primary.timeline else {
            throw OperationsError(
                "This node's database has a newer timeline than the primary's. Nothing was changed. "
                    + "Check which copy is the right one; forewarn rejoin --rebuild replaces this node's.")
        }
        // A rewind would begin with crash recovery, which ruins a backup.
        guard !local.isBackup else {
            self = primary.hasDiverged(local) ? .baseBackup(because: "it is a backup of an earlier primary") : .direct
            return
        }
        guard let fork: UInt64 = primary.end(of: local.timeline) else {
            self =
                primary.hasOutrun(local)
                ? .withoutLog : .baseBackup(because: "the primary's history does not show where the two copies parted")
            return
        }
        let isComplete: Bool = local.isShutDown && local.checkpoint < fork
        if !primary.hasLog(from: isComplete ? fork : min(fork, local.redo), segmentSize: local.segmentSize) {
            self = .withoutLog
        } else if isComplete {
            self = .direct
        } else {
            self =
                local.canBeRewound
                ? .rewind : .baseBackup(because: "it was not switched over cleanly, and wal_log_hints is off")
        }
    }
}
