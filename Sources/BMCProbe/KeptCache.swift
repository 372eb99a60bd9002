internal import Glibc

/// A second name for the SDR cache while sensors are read: libipmimonitoring deletes the cache when the question whether it is still
/// good gets an error, as from a BMC that is busy for a moment, and to fetch it anew takes hundreds of requests.
struct KeptCache {
    private let path: String
    var spare: String { path + ".kept" }

    init(_ path: String) {
        self.path = path
        unlink(spare)
        _ = link(path, spare)
    }

    func forget() { unlink(spare) }

    /// - Returns: whether it had gone.
    func putBack() -> Bool {
        defer { unlink(spare) }
        return access(path, F_OK) != 0 && rename(spare, path) == 0
    }
}
