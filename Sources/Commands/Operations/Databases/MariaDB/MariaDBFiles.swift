internal import Glibc
internal import LinuxAccess

/// Replaces the files in MariaDB's data directory. That is often a mount point, so the new copy and the old files are in
/// a folder inside it. Files that are no part of the database, such as keys, stay where they are.
struct MariaDBFiles: Sendable {
    private static let prefixes: [String] = [
        "ib_", "ibdata", "ibtmp", "undo0", "undo1", "aria_log", "ddl", "tc.log", "xtrabackup_", "mariadb_backup_",
    ]

    let user: DatabaseUser
    let data: String

    /// MariaDB takes every folder for a database, and mariadb-backup cannot stream one whose name begins with a dot.
    private var work: String { data + "/forewarn-rebuild" }
    var new: String { work + "/new" }
    /// The new copy's name once all old files are out of its way.
    private var arriving: String { work + "/arriving" }
    private var old: String { work + "/old" }
    private var mark: String { data + "/forewarn-incomplete" }

    var isBeingSwapped: Bool { FileName.exists(mark) }

    func makeRoom() async throws {
        try await user.remove([new])
        try await user.output(["mkdir", "-p", "-m", "700", work, new])
    }

    func abandon() async {
        await user.cleanUp(new)
        await removeWorkIfEmpty()
    }

    func markIncomplete() async throws {
        try await user.output(["sync", "-f", new], deadline: DatabaseUser.copyDeadline)
        try await user.write("", to: mark)
    }

    /// - Parameter logs: how the names of the binary and relay logs begin. They may be outside the data directory.
    func swap(logs: [String]) async throws {
        if FileName.exists(new) {
            let inside: [String] = try KernelFile.names(in: data).filter(belongsToDatabase).map { "\(data)/\($0)" }
            try await user.output(["mkdir", "-p", old])
            try await move(Set(inside + logs.flatMap(files(ofLog:))).sorted(), to: old)
            try await user.rename(new, to: arriving)
        }
        guard FileName.exists(arriving) else { return }
        // The backup has a placeholder for each folder of the primary that is no database.
        let names: [String] = try KernelFile.names(in: arriving).filter {
            !Self.isReserved($0) && !FileName.exists("\(data)/\($0)")
        }
        try await move(names.map { "\(arriving)/\($0)" }, to: data)
        try await user.remove([arriving])
    }

    /// - Returns: where the old files are, if they are kept.
    func markComplete(keepsOld: Bool) async throws -> String? {
        let kept: String? = FileName.exists(old) ? "\(old)-\(Int64(WallClock.now()))" : nil
        if let kept { try await user.rename(old, to: kept) }
        try await user.remove([mark])
        try await user.output(["sync", data])
        if let kept, !keepsOld { try await user.remove([kept]) }
        await removeWorkIfEmpty()
        return keepsOld ? kept : nil
    }

    private func removeWorkIfEmpty() async { _ = await Task { await user.result(["rmdir", work]) }.value }

    private func move(_ paths: [String], to folder: String) async throws {
        // In parts, because the kernel limits the length of a command line.
        for start in stride(from: 0, to: paths.count, by: 1000) {
            try await user.output(
                ["mv", "-t", folder] + paths[start..<min(start + 1000, paths.count)],
                deadline: DatabaseUser.copyDeadline)
        }
        try await user.output(["sync", "-f", folder], deadline: DatabaseUser.copyDeadline)
    }

    private static func isReserved(_ name: String) -> Bool {
        name.hasPrefix(".") || name.hasPrefix("forewarn-") || name == "lost+found"
    }

    private func belongsToDatabase(_ name: String) throws -> Bool {
        guard !Self.isReserved(name) else { return false }
        do {
            let inside: [String] = try KernelFile.names(in: "\(data)/\(name)", limit: .max)
            return inside.isEmpty || inside.contains { $0 == "db.opt" || $0.hasSuffix(".frm") || $0.hasSuffix(".ibd") }
        } catch {
            guard error.errno == ENOTDIR || error.errno == ENOENT else { throw error }
            return Self.prefixes.contains(where: name.hasPrefix) || name.hasSuffix(".info")
                || name.contains(#/-bin(-.*)?\.(\d+|index|state)$/#) || FileName.exists("\(new)/\(name)")
        }
    }

    private func files(ofLog base: String) -> [String] {
        let path: String = base.hasPrefix("/") ? base : "\(data)/\(base)"
        let folder: String = DatabaseUser.folder(of: path)
        // MariaDB drops an extension from the name.
        let stem: Substring = path.dropFirst(folder.count + 1).prefix { $0 != "." }
        let place: String = KernelTree().resolved(folder) ?? folder
        return ((try? KernelFile.names(in: place, limit: .max)) ?? []).filter {
            $0.hasPrefix(stem) && $0.dropFirst(stem.count).contains(#/^\.(\d+|index|state)$/#)
        }.map { "\(place)/\($0)" }
    }
}
