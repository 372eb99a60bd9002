/// Recognises the records that this process has read, also under another ID or sensor number, or in another place.
///
/// Equal records are counted, so a further one is new. All are remembered across a clear, because a BMC that answers nonsense
/// for one pass ("no entries") must not make its old entries new again.
struct SELMemory {
    /// More than a log can hold, because record IDs have 16 bits.
    private static let limit: Int = 65_536

    /// By content, the most records that one reading of the log has had.
    private var known: [SELRecord: Int] = [:]
    /// The generation of `known` before this one: what is in the log is always in one of the two.
    private var earlier: [SELRecord: Int] = [:]
    /// Since the log was last read from its beginning.
    private var read: Set<SELRecord> = []
    private var tally: [SELRecord: Int] = [:]
    /// The contents that have been new since the log was last at rest.
    private var fresh: Set<SELRecord> = []

    var readCount: Int { read.count }

    mutating func rewind() { (read, tally) = ([], [:]) }

    mutating func settle() { fresh = [] }

    /// It repeats a record whose second is over, so it is probably that one, renumbered. Only a count of the whole log can tell.
    func mayHaveMoved(_ record: SELRecord) -> Bool {
        let content: SELRecord = record.content
        return !read.contains(record) && !fresh.contains(content) && tally[content].map { $0 == known[content] } == true
    }

    /// - Returns: whether it is new.
    mutating func take(_ record: SELRecord) -> Bool {
        if known.count > Self.limit { (earlier, known) = (known, [:]) }
        if read.count > Self.limit { (read, tally, fresh) = ([], [:], []) }
        guard read.insert(record).inserted else { return false }
        let content: SELRecord = record.content
        let (count, before): (Int, Int) = ((tally[content] ?? 0) + 1, known[content] ?? earlier[content] ?? 0)
        (tally[content], known[content]) = (count, max(count, before))
        if count > before { fresh.insert(content) }
        return count > before
    }
}
