internal import Cluster
internal import LinuxAccess

/// One node's copy of a firmware file, and the digests of the states that it has grown from. Those prove that another copy is
/// older, which neither the node that runs the guest nor a time can: after a crash, the guest may run on the older one.
struct FirmwareState {
    /// The suffix of the copy that is kept of one that is not provably older.
    static let diverged: String = ".diverged"
    private static let historySuffix: String = ".history"
    /// Two weeks of a change at every check.
    private static let historyLimit: Int = 4096

    let content: [UInt8]
    private let path: String
    private let stored: [String]

    /// nil without a copy. A file of zeros is what an interrupted copy leaves.
    init?(of file: FirmwareFile, in files: NodeFiles) async throws {
        guard let bytes: [UInt8] = try await files.read(file.path), bytes.contains(where: { $0 != 0 }) else {
            return nil
        }
        (content, path) = (bytes, file.path)
        stored = String(decoding: try await files.read(path + Self.historySuffix) ?? [], as: UTF8.self)
            .split(separator: "\n").map(String.init)
    }

    var digest: String { ShortDigest.of(bytes: content) }

    private var history: [String] { (stored.filter { $0 != digest } + [digest]).suffix(Self.historyLimit) }

    func descends(from other: FirmwareState) -> Bool { history.contains(other.digest) }

    /// Before any other node gets this state, or it would not be recognised there later.
    func record(in files: NodeFiles) async throws {
        if history != stored { try await writeHistory(to: files) }
    }

    /// The history comes last: beside an older state, it would vouch for that.
    func copy(to files: NodeFiles, over old: FirmwareState?) async throws {
        if let old, !descends(from: old) { try await old.setAside(in: files) }
        try await files.write(content, to: path)
        try await writeHistory(to: files)
    }

    func setAside(in files: NodeFiles) async throws {
        if try await files.read(path + Self.diverged) != content {
            try await files.write(content, to: path + Self.diverged)
        }
    }

    /// A state that libvirt makes in place of a missing one descends from nothing.
    static func forgetHistory(ofMissing file: FirmwareFile) {
        if !FileName.exists(file.path) { try? FileName.remove(file.path + historySuffix) }
    }

    private func writeHistory(to files: NodeFiles) async throws {
        try await files.replace(
            path + Self.historySuffix, with: Array((history.joined(separator: "\n") + "\n").utf8), isText: true)
    }
}
