internal import Cluster
internal import HealthModel
internal import LinuxAccess

/// This node's copy of a replicated PostgreSQL resource. Everything runs as the database's user, who owns its files.
struct PostgresCopy: DatabaseCopy {
    let layout: PostgresLayout
    let user: DatabaseUser
    let dataDirectory: String

    init(_ layout: PostgresLayout, host: any DatabaseHost = SystemHost()) {
        (self.layout, dataDirectory) = (layout, layout.dataDirectory)
        user = DatabaseUser(id: layout.id, name: layout.owner, host: host)
    }

    var servers: PostgresServers { PostgresServers(layout: layout, user: user) }

    /// While it exists, the pgsql agent refuses to start the database.
    private var lock: String { layout.stateFolder + "/PGSQL.lock" }
    /// An interrupted rewind leaves a directory that looks valid and is not.
    private var rewindMark: String { layout.stateFolder + "/forewarn-rewinding" }
    private var swapMark: String { layout.stateFolder + "/forewarn-swapping" }
    private var heldSetting: String { layout.stateFolder + "/forewarn-sync.conf" }
    private var kept: KeptFiles { KeptFiles(folder: layout.stateFolder + "/forewarn-kept", user: user) }
    private var newDirectory: String { dataDirectory + ".forewarn-new" }
    private var oldDirectory: String { dataDirectory + ".forewarn-old" }
    private var standbySignal: String { dataDirectory + "/standby.signal" }
    private var label: String { dataDirectory + "/backup_label" }

    var hasData: Bool { FileName.exists(dataDirectory + "/global/pg_control") }
    var isLocked: Bool { FileName.exists(lock) }
    var isIncomplete: Bool { FileName.exists(rewindMark) || isBeingSwapped }
    var isBeingSwapped: Bool { FileName.exists(swapMark) }
    var isSynchronous: Bool { layout.isSynchronous }

    /// While PostgreSQL takes the setting from the file of ocf:forewarn:pgsql, it acknowledges nothing without its standby.
    var hasWaitedForStandby: Bool {
        let file: String = layout.configuration.isEmpty ? dataDirectory + "/postgresql.conf" : layout.configuration
        let last: String? = Prerequisites.lines(of: file).last {
            $0.contains(heldSetting) || $0.contains("rep_mode.conf")
        }
        return FileName.exists(heldSetting) && last?.contains(heldSetting) == true
    }

    /// Leaves `synchronous_standby_names` to the stock agent.
    func stopHoldingStandby() async throws { try await user.remove([heldSetting]) }

    /// pg_ctl exits with 3 for a stopped server, and with 4 without a data directory.
    func isStopped() async -> Bool {
        [.exited(code: 3), .exited(code: 4)].contains(
            await user.result([layout.tool("pg_ctl"), "status", "-D", dataDirectory]).ending)
    }

    func controlData() async -> ControlData? {
        guard !isIncomplete else { return nil }
        let text: String? = try? await user.output([layout.tool("pg_controldata"), dataDirectory])
        return text.flatMap { ControlData($0, isBackup: FileName.exists(label)) }
    }

    // MARK: - Moves

    /// The checkpoint of a shutdown comes after every commit.
    func finalPosition() async throws -> String {
        guard let data: ControlData = await controlData() else {
            throw OperationsError("\(id): pg_controldata failed.")
        }
        return ControlData.text(of: data.checkpoint)
    }

    /// A promotion first replays everything that was received.
    func hasReached(_ position: String) async throws -> Bool {
        let own: String = try await servers.queryHere(
            "SELECT greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())")
        guard let own = ControlData.position(own[...]), let wanted = ControlData.position(position[...]) else {
            return false
        }
        return own >= wanted
    }

    /// It was switched over cleanly, and the primary has all of it.
    func canFollowAsItIs() async -> Bool {
        guard let data: ControlData = await controlData(), let primary = try? await servers.primary() else {
            return false
        }
        guard (try? RejoinMethod(local: data, primary: primary)) == .direct else { return false }
        return await !endsEarly(data, primary)
    }

    /// Such a copy would start as a standby and fetch the same WAL for ever, so that it even looks connected.
    func hasDiverged() async -> Bool {
        guard let data: ControlData = await controlData(), let primary = try? await servers.primary() else {
            return false
        }
        return await hasDiverged(data, from: primary)
    }

    /// For a stopped copy.
    func hasDiverged(_ data: ControlData, from primary: PrimaryHistory) async -> Bool {
        if primary.hasDiverged(data) { return true }
        return data.isShutDown ? await endsEarly(data, primary) : false
    }

    /// Whether a former primary's WAL ends before its timeline does, as that of a restored snapshot does. Crash recovery
    /// appends a checkpoint that the primary lacks, and pg_rewind sees no difference before the end of a timeline.
    func endsEarly(_ data: ControlData, _ primary: PrimaryHistory) async -> Bool {
        guard data.systemID == primary.systemID, data.replayed == nil, !data.isBackup else { return false }
        guard let fork: UInt64 = primary.end(of: data.timeline) else { return data.timeline == primary.timeline }
        guard data.checkpoint < fork else { return false }
        let quietly: [String] = ["--end=\(ControlData.text(of: fork))", "--rmgr=Generic"]
        return await readLog(of: data, from: data.checkpoint, quietly).ending == .exited(code: 1)
    }

    func readLog(of data: ControlData, from start: UInt64, _ options: [String]) async -> CommandResult {
        await user.result(
            [
                layout.tool("pg_waldump"), "--path=\(dataDirectory)/pg_wal", "--timeline=\(data.timeline)",
                "--start=\(ControlData.text(of: start))",
            ] + options)
    }

    // MARK: - Repairs

    func promotionObstacle() async -> String? {
        guard let data: ControlData = await controlData() else { return "its data directory is missing or half copied" }
        let method: String = String(decoding: (try? PrivateFile.read(label, limit: 4096)) ?? [], as: UTF8.self)
        return data.isInconsistent || method.contains("BACKUP METHOD: pg_rewind")
            ? "it was copied from a primary, and still needs WAL from there" : nil
    }

    func inspect(_ situation: RepairSituation) async throws -> CopyState {
        // An interrupted rewind can leave the primary's configuration, by which this node would connect to itself.
        if isPartlyRewound, FileName.exists(dataDirectory) { try await kept.restore(to: dataDirectory) }
        let state: CopyState = try await PostgresExamination(copy: self, situation: situation).state()
        if case .newCopy = state.need { try await requireRoomForSwap() }
        return state
    }

    func perform(_ step: RejoinStep) async throws -> String? {
        switch step {
        case .attach, .save: throw OperationsError("\(id): PostgreSQL has no such step.")
        case .prepareRewind:
            try await kept.save(from: dataDirectory)
            // pg_rewind would do this itself, but before version 15 it looks for the configuration in the data directory.
            if await controlData()?.isClean != true { try await recoverFromCrash() }
        case .fetch: try await takeBaseBackup()
        case .markIncomplete(let isSwap):
            try await user.output(["mkdir", "-p", layout.stateFolder])
            try await user.write("", to: isSwap ? swapMark : rewindMark)
        case .rewind: try await rewind()
        case .swap:
            guard FileName.exists(newDirectory) else { break }
            if FileName.exists(dataDirectory) { try await user.rename(dataDirectory, to: oldDirectory) }
            try await user.rename(newDirectory, to: dataDirectory)
        case .markComplete(let keepsOld): return try await markComplete(keepsOld: keepsOld)
        case .release: try await user.remove([lock, kept.folder])
        }
        return nil
    }

    /// PAF can neither start, demote nor stop such a copy, and Pacemaker then fences the node.
    func defeatsPAF() async -> Bool {
        guard layout.isPAF, !isLocked, await isStopped() else { return false }
        guard let data: ControlData = await controlData() else { return false }
        return data.isCrashedPrimary || data.isCrashedStandby && FileName.exists(standbySignal)
    }

    /// For a copy that `defeatsPAF`.
    func shutDownCleanly() async throws {
        guard await controlData()?.isCrashedStandby == true else { return try await recoverFromCrash() }
        // Crash recovery would write a checkpoint. pg_ctl passes the options through a shell, which expands the variable.
        let options: String =
            "-c listen_addresses= -c primary_conninfo= -c hot_standby=off"
            + (layout.configuration.isEmpty ? "" : #" -c config_file="$FOREWARN_CONFIG""#)
        let script: String =
            #"FOREWARN_CONFIG=$3 "$0" start -w -t 3600 -D "$1" -l /dev/null -o "$2" && "$0" stop -t 3600 -D "$1" -m fast"#
        try await user.output(
            ["sh", "-c", script, layout.tool("pg_ctl"), dataDirectory, options, layout.configuration],
            deadline: DatabaseUser.copyDeadline)
    }

    /// Replays the WAL and shuts down cleanly, without accepting connections.
    private func recoverFromCrash() async throws {
        // A refused start leaves this file behind, which prevents crash recovery.
        try await user.remove([standbySignal])
        try await user.output(
            [layout.tool("postgres"), "--single", "-D", dataDirectory] + servers.configurationOptions + ["template1"],
            deadline: DatabaseUser.copyDeadline)
    }

    /// The data directory may have the primary's configuration by now.
    private var isPartlyRewound: Bool { FileName.exists(rewindMark) && kept.exist }

    private func rewind() async throws {
        let (source, program): (ConnectionString, String) = (try await servers.connection(), layout.tool("pg_rewind"))
        let knowsConfiguration: Bool = try await user.output([program, "--help"]).contains("--config-file")
        try await servers.run(
            [
                program, "--target-pgdata", dataDirectory, "--source-server",
                source.argument(["dbname": layout.database]),
            ]
                + (knowsConfiguration && !layout.configuration.isEmpty ? ["--config-file", layout.configuration] : []),
            at: source, deadline: DatabaseUser.copyDeadline)
        try await kept.restore(to: dataDirectory)
    }

    private func requireRoomForSwap() async throws {
        let data: String = dataDirectory
        guard
            await user.result(["mountpoint", "-q", data]).succeeded || KernelFile.linkTarget("\(data)/pg_wal") != nil
                || !KernelTree().names("\(data)/pg_tblspc").isEmpty
        else { return }
        throw OperationsError(
            "\(data) is a mount point, or has tablespaces or its WAL elsewhere, so a new copy cannot be made beside it. Drain this node and run pg_basebackup by hand, "
                + "keeping this node's configuration\(kept.exist ? " (it is in \(kept.folder))" : ""), "
                + "then: rm -f \(lock) \(rewindMark); forewarn rejoin")
    }

    /// A backup that fails is not left to fill the disk.
    private func takeBaseBackup() async throws {
        let source: ConnectionString = try await servers.connection()
        if FileName.exists(dataDirectory), !isPartlyRewound { try await kept.save(from: dataDirectory) }
        try await user.remove([newDirectory])
        do {
            try await servers.run(
                [
                    layout.tool("pg_basebackup"), "--dbname", source.argument(["dbname": "replication"]), "--pgdata",
                    newDirectory, "--checkpoint", "fast", "--no-password",
                ], at: source, deadline: DatabaseUser.copyDeadline)
            try await kept.restore(to: newDirectory)
        } catch {
            await user.cleanUp(newDirectory)
            throw error
        }
    }

    /// The old data has its final name before the mark goes, so that no later swap finds its place taken.
    private func markComplete(keepsOld: Bool) async throws -> String? {
        let old: String? =
            isBeingSwapped && FileName.exists(oldDirectory) ? "\(dataDirectory).old-\(Int64(WallClock.now()))" : nil
        if let old { try await user.rename(oldDirectory, to: old) }
        for mark in [rewindMark, swapMark] {
            try await user.remove([mark])
            try await user.output(["sync", layout.stateFolder])
        }
        guard let old else { return nil }
        if keepsOld { return "\(id): the old data is in \(old). Delete it once the standby is in sync." }
        try await user.remove([old])
        return nil
    }

    func unmetPrerequisites(on node: String, peers: [String]) async -> [Prerequisite] {
        await PostgresPrerequisites(copy: self, node: node, peers: peers).unmet()
    }
}
