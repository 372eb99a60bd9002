internal import Glibc
internal import LinuxAccess

/// Protects the SDR cache during one call of libipmimonitoring.
///
/// The library deletes the cache on any error while it checks or downloads it, even on one lost answer. The copy is held in
/// memory, because a probe that an operator starts shares the directory with the service.
struct KeptCache {
    private let path: String
    /// nil without a valid cache.
    private let content: [UInt8]?

    var wasValid: Bool { content != nil }

    /// Without a cache, an empty file takes its place. The library removes that file just before it starts a download, which
    /// distinguishes a failed download from a failed login: both can be "internal IPMI error".
    init(_ path: String) {
        self.path = path
        content = SDRCacheFile(path: path) == nil ? nil : try? TextFile.read(path)
        if content == nil { _ = try? AppendFile(path: path) }
    }

    /// Undoes the effects of a failed call.
    ///
    /// - Returns: whether the library had deleted the file.
    func restore() -> Bool {
        if let file: FileFacts = try? FileFacts.read(path) {
            if file.size == 0 { unlink(path) }
            return false
        }
        // If this fails, the next call downloads the records or reports the unusable directory.
        if let content { try? PrivateFile.replace(path, with: content) }
        return true
    }
}
