/// The ATA Device Statistics log (general purpose log 04h).
package enum ATAStatistics {
    /// Whether the log directory lists enough pages of log 04h to include page 4, General Errors Statistics.
    package static func hasErrorPage(directory: [UInt8]) -> Bool {
        let page: PageBytes = PageBytes(directory)
        return page.little(0, 2) == 1 && page.little(8, 2) ?? 0 > 4
    }

    /// "Number of Reported Uncorrectable Errors"; nil unless this is page 4 and the value is supported and valid.
    static func reportedUncorrectable(_ page: PageBytes) -> Double? {
        guard page.byte(2) == 4, let flags = page.byte(15), flags & 0xE0 == 0xC0 else { return nil }
        return page.little(8, 4).map { Double($0) }
    }
}
