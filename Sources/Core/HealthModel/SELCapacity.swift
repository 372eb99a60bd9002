extension SELStatus {
    /// The log has dropped events, or has no room for one more record of 16 bytes. Some BMCs report no free space even for
    /// a log that holds only the record of its last clearing.
    package var isFull: Bool { overflow || (freeBytes < 16 && entries > 1) }

    /// Whether the log goes on recording when it is full. IPMI has no request for that, so only a change can show it.
    ///
    /// - Returns: nil if this change shows neither.
    package func showsWrapping(after before: SELStatus) -> Bool? {
        guard change == .appended, lastAddition != before.lastAddition else {
            return overflow && !before.overflow ? false : nil
        }
        // A log that stops may still add a last record that says so.
        let hasNoRoom: Bool = freeBytes < 16 && before.freeBytes < 16
        return (hasNoRoom && !overflow) || (before.isFull && isFull && entries == before.entries) ? true : nil
    }
}
