internal import LinuxAccess

/// The files in a data directory that belong to this node: configuration, certificates and logs. pg_rewind and pg_basebackup
/// would replace them with the primary's.
struct KeptFiles {
    private static let databaseFiles: Set<String> = [
        "base", "global", "PG_VERSION", "postmaster.pid", "postmaster.opts", "backup_label", "backup_label.old",
        "backup_manifest", "tablespace_map", "tablespace_map.old", "standby.signal", "recovery.signal", "recovery.conf",
        "recovery.done", "current_logfiles", "lost+found", "pg_commit_ts", "pg_dynshmem", "pg_logical", "pg_multixact",
        "pg_notify", "pg_replslot", "pg_serial", "pg_snapshots", "pg_stat", "pg_stat_tmp", "pg_subtrans", "pg_tblspc",
        "pg_twophase", "pg_wal", "pg_xact", "pg_cryptokeys", PostgresCopy.generationFile, CopyHeartbeat.fileName,
        PostgresCopy.behindFile,
    ]

    /// Exists only when the copy is complete.
    let folder: String
    let user: DatabaseUser

    var exist: Bool { FileName.exists(folder) }

    func save(from data: String) async throws {
        let names: [String] = try KernelFile.names(in: data).filter { !Self.databaseFiles.contains($0) }
        let new: String = folder + ".new"
        try await user.remove([new, folder])
        try await user.output(["mkdir", "-p", "-m", "700", new])
        try await copy(names, from: data, to: new)
        try await user.output(["mv", "-T", new, folder])
        try await user.output(["sync", "-f", folder], deadline: DatabaseUser.copyDeadline)
    }

    func restore(to data: String) async throws {
        let names: [String] = exist ? try KernelFile.names(in: folder) : []
        guard !names.isEmpty else { return }
        try await user.remove(names.map { "\(data)/\($0)" })
        try await copy(names, from: folder, to: data)
        try await user.output(["sync", "-f", data], deadline: DatabaseUser.copyDeadline)
    }

    private func copy(_ names: [String], from source: String, to target: String) async throws {
        guard !names.isEmpty else { return }
        try await user.output(
            ["cp", "-a", "-t", target] + names.map { "\(source)/\($0)" }, deadline: DatabaseUser.copyDeadline)
    }
}
