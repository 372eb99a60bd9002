import LinuxAccess

/// The two slots in their file. A save first overwrites the slot that does not hold the newest content, so that a crash at
/// any byte leaves the newest content of before. Then the other one: a slot that is damaged later cannot be told from such a crash,
/// and must not silently take the last hold or latch with it.
struct StateSlots {
    private let file: FixedFile
    /// The newest valid slot; nil if both are damaged.
    private(set) var newest: StateSlot?
    /// The format of a valid slot that this program does not know.
    var newerVersion: UInt32?
    /// Where the next save goes: 0 or 1.
    private var target = 0

    /// Opens the file, or makes it with one valid slot that holds nothing. It gets its name only when it is whole, so
    /// that a file in which neither slot is valid is always a damaged one, never a new one.
    init(path: String) throws(SystemCallError) {
        if !FileName.exists(path) {
            let fresh = path + ".new"
            let file = try FixedFile(path: fresh, size: 2 * StateSlot.size)
            try file.write(StateSlot(generation: 0, content: []).bytes, at: 0)
            try FileName.rename(fresh, to: path, durable: true)
        }
        let file = try FixedFile(path: path, size: 2 * StateSlot.size)
        self.file = file
        let slots = try Self.slots { index throws(SystemCallError) in
            try file.read(StateSlot.size, at: index * StateSlot.size)
        }
        newerVersion = slots.compactMap(\.self).map(\.version).filter { $0 > StateSlot.currentVersion }.max()
        let newestIndex = slots.indices.filter { slots[$0] != nil }.max {
            (slots[$0]?.generation ?? 0) < (slots[$1]?.generation ?? 0)
        }
        newest = newestIndex.flatMap { slots[$0] }
        target = newestIndex == 0 ? 1 : 0
        // The state may not change for months, and would hang on one copy so long.
        if slots[target] == nil, let newest, newest.generation > 0, newest.version <= StateSlot.currentVersion {
            try? write(newest.content, version: newest.version)
        }
    }

    /// Both, and nil for one that is damaged. One with a sector that the disk cannot read is so too, if the other is valid.
    ///
    /// - Throws: the disk's error if no valid slot is left: what could not be read may be whole, and is not written over.
    static func slots(read: (Int) throws(SystemCallError) -> [UInt8]) throws(SystemCallError) -> [StateSlot?] {
        var slots: [StateSlot?] = [nil, nil]
        var failure: SystemCallError?
        for index in slots.indices {
            do {
                slots[index] = StateSlot(bytes: try read(index))
            } catch {
                failure = error
            }
        }
        if let failure, slots == [nil, nil] { throw failure }
        return slots
    }

    /// The whole file as it is, readable or not.
    func everything() throws(SystemCallError) -> [UInt8] {
        try file.read(2 * StateSlot.size, at: 0)
    }

    /// Returns when the disk has it. After an error the content of before is still the newest.
    mutating func save(_ content: [UInt8]) throws(SystemCallError) {
        try write(content)
        // It is saved. The next save begins with the slot that failed, and says so.
        try? write(content)
    }

    private mutating func write(_ content: [UInt8], version: UInt32 = StateSlot.currentVersion) throws(SystemCallError)
    {
        let slot = StateSlot(version: version, generation: (newest?.generation ?? 0) + 1, content: content)
        try file.write(slot.bytes, at: target * StateSlot.size)
        newest = slot
        target = 1 - target
    }
}
