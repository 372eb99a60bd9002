internal import LinuxAccess

/// Tells, in place of a lock, whether a database with a rollback journal was written while it was read.
///
/// SQLite writes the database only while its journal is hot, and counts each commit in the database's header.
/// Source: https://sqlite.org/fileformat2.html, sections 1.3 and 3; https://sqlite.org/atomiccommit.html.
struct RecordStamp {
    private let path: String
    private let facts: FileFacts?
    private let header: [UInt8]?
    private let wasAtRest: Bool

    /// Before the database is opened: an immutable one keeps the size that it has then.
    init(path: String) {
        // The journal lies beside the file itself, not beside a link to it.
        let path = KernelTree().resolved(path) ?? path
        self.path = path
        facts = try? FileFacts.read(path)
        header = Self.header(of: path)
        wasAtRest = Self.isAtRest(path)
    }

    /// After the last page was read. In the opposite order, so that no commit fits between the two questions.
    var holds: Bool {
        wasAtRest && Self.isAtRest(path) && Self.header(of: path) == header && (try? FileFacts.read(path)) == facts
    }

    /// By the read version of its file format.
    static func hasWriteAheadLog(_ path: String) -> Bool {
        header(of: path)?.dropFirst(19).first == 2
    }

    /// It differs after each commit, also within one tick of the file system's clock.
    static func header(of path: String) -> [UInt8]? {
        try? ForeignFile.read(path, limit: 100).bytes
    }

    /// A journal begins with zeros until it is safe on its disk, which is much of a busy writer's time.
    private static func isAtRest(_ path: String) -> Bool {
        let journal = "\(path)-journal"
        guard let start = header(of: journal) else { return (try? FileFacts.read(journal)) == nil }
        return start.first ?? 0 == 0
    }
}
