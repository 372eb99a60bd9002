internal import LinuxAccess
internal import PowerControl

/// A new file of raw SEL records, each once, in the format of `ipmitool sel writeraw`.
struct SELArchive {
    let path: String
    private var known: Set<RawSELRecord> = []
    private var content: [UInt8] = []

    init(path: String) throws(OperationsError) {
        // The file is written under the second name and then renamed.
        if let taken: String = [path, path + ".new"].first(where: FileName.exists) {
            throw OperationsError("\(Printable.clean(taken)) already exists: choose another file with --archive.")
        }
        self.path = path
    }

    var count: Int { known.count }

    /// Returns only when the records would survive a power cut.
    mutating func add(_ records: [RawSELRecord]) throws(OperationsError) {
        let extended: [UInt8] = content + records.filter { !known.contains($0) }.flatMap(\.bytes)
        do throws(SystemCallError) {
            try PrivateFile.replace(path, with: extended)
        } catch {
            throw OperationsError("\(error) The SEL was not cleared: choose another file with --archive.")
        }
        content = extended
        known.formUnion(records)
    }
}
