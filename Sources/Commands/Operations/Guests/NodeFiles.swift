internal import Cluster
internal import FoundationEssentials
internal import LinuxAccess

/// A guest's small private files on one node. Those of another node are reached as volumes of a temporary storage pool, over
/// the connection that migration uses. Their content is never an argument.
struct NodeFiles {
    /// The suffix of the copy that a replaced file leaves.
    static let previous: String = ".previous"

    let node: String
    /// nil for this node.
    let remote: Hypervisor?
    /// The prefix of this node's paths.
    var root: String = ""

    /// nil if there is no such file.
    func read(_ path: String) async throws -> [UInt8]? {
        guard let remote else {
            return FileName.exists(root + path)
                ? try TextFile.read(root + path, limit: SubprocessRunner.outputLimit) : nil
        }
        return try await withVolume(path, on: remote, createsFolder: false) { try await download($0, from: remote) }
            ?? nil
    }

    /// Unix time; nil if there is no such file.
    func modified(_ path: String) async throws -> Double? {
        guard let remote else { return try FileFacts.read(root + path).map { Double($0.modified) / 1e9 } }
        let answer: [UInt8]?? = try await withVolume(path, on: remote, createsFolder: false) {
            try await query(["vol-dumpxml"] + $0.options, of: remote)
        }
        guard case let xml?? = answer else { return nil }
        return Double(try XMLTree(parsing: xml).descendants("mtime").first?.text ?? "") ?? 0
    }

    /// - Parameter isText: it may be padded with line ends. libvirt cannot rename or shorten a file, and a definition must
    ///   never be missing: the resource agent would report its guest as stopped.
    func write(_ content: [UInt8], to path: String, isText: Bool = false) async throws {
        if let old: [UInt8] = try await read(path), old.contains(where: { $0 != 0 }) {
            try await replace(path + Self.previous, with: old, isText: false)
        }
        try await replace(path, with: content, isText: isText)
    }

    /// Without keeping the old file.
    func replace(_ path: String, with content: [UInt8], isText: Bool) async throws {
        guard let remote else {
            try Self.createFolder(of: root + path)
            return try PrivateFile.replace(root + path, with: content)
        }
        let isStored: Bool? = try await withVolume(path, on: remote, createsFolder: true) { volume in
            let upload: [String] = ["vol-upload", "--file", "/proc/self/fd/0"] + volume.options
            let old: [UInt8]? = try await download(volume, from: remote)
            let size: Int? = old?.count
            if isText, let old, old.count < content.count {
                // On a full disk this fails, and leaves the old text readable.
                try await remote.virsh(upload, input: old + repeatElement(0x0A, count: content.count - old.count))
                guard try await download(volume, from: remote)?.count == content.count else { return false }
            }
            let excess: Int = max(0, (size ?? 0) - content.count)
            let padded: [UInt8] = content + repeatElement(0x0A, count: isText ? excess : 0)
            if excess > 0, !isText { try await remote.virsh(["vol-delete"] + volume.options) }
            if size == nil || excess > 0 && !isText {
                try await remote.virsh([
                    "vol-create-as", "--pool", volume.pool, "--name", volume.name, "--capacity", "\(padded.count)b",
                    "--format", "raw",
                ])
            }
            try await remote.virsh(upload, input: padded)
            return try await download(volume, from: remote) == padded
        }
        guard isStored == true else {
            throw OperationsError(
                "\(path) on \(node) was not written completely. Check the free space there, and run the command again.")
        }
    }

    private struct Volume {
        let pool: String
        let name: String

        var options: [String] { ["--pool", pool, "--vol", name] }
    }

    private static func folder(of path: String) -> String {
        String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)])
    }

    /// libvirt gives a guest's files to their users when it starts the guest. They must be able to reach them.
    private static func createFolder(of path: String) throws {
        let folder: String = folder(of: path)
        guard !folder.isEmpty, !FileName.exists(folder) else { return }
        try createFolder(of: folder)
        try PrivateFile.makeDirectory(folder)
        try FileManager.default.setAttributes([.posixPermissions: 0o711], ofItemAtPath: folder)
    }

    private func download(_ volume: Volume, from remote: Hypervisor) async throws -> [UInt8]? {
        try await query(["vol-download", "--file", "/proc/self/fd/1"] + volume.options, of: remote)
    }

    /// nil if there is no such volume.
    private func query(_ arguments: [String], of remote: Hypervisor) async throws -> [UInt8]? {
        do { return try await remote.bytes(arguments) } catch {
            guard error.description.contains("Storage volume not found") else { throw error }
            return nil
        }
    }

    /// nil if the folder does not exist.
    private func withVolume<Value>(
        _ path: String, on remote: Hypervisor, createsFolder: Bool, _ body: (Volume) async throws -> Value
    ) async throws -> Value? {
        let folder: String = Self.folder(of: path)
        let own: String = "forewarn-" + ShortDigest.of(folder)
        var pool: String = own
        var isTemporary: Bool = true
        do {
            try await remote.virsh(
                ["pool-create-as", own, "dir", "--target", folder] + (createsFolder ? ["--build"] : []))
        } catch {
            if !createsFolder, error.description.contains("cannot open directory") { return nil }
            // A folder can have only one pool: the operator's, or that of an interrupted run.
            guard
                let match = error.description.firstMatch(
                    of: #/conflict with pool: '([^']+)'|pool '([^']+)' already exists/#)
            else { throw error }
            pool = String(match.1 ?? match.2 ?? "")
            isTemporary = await remote.result(["pool-start", "--pool", pool]).succeeded || pool == own
            try await remote.virsh(["pool-refresh", "--pool", pool])
        }
        let result: Result<Value, any Error>
        do {
            result = .success(try await body(Volume(pool: pool, name: String(path.dropFirst(folder.count + 1)))))
        } catch { result = .failure(error) }
        // This deletes no file. A pool that remains is used again.
        if isTemporary { _ = await remote.result(["pool-destroy", "--pool", pool]) }
        return try result.get()
    }
}
