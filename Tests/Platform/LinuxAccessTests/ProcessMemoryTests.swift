import FoundationEssentials
import Testing

@testable import LinuxAccess

@Suite struct ProcessMemoryTests {
    /// Kilobytes of the mapped files that may be executed and not written, of this process's own program.
    private func residentCode() throws -> Int {
        let text = try String(decoding: Data(contentsOf: URL(filePath: "/proc/self/smaps")), as: UTF8.self)
        let program = try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")
        var size = 0
        var counts = false
        for line in text.split(separator: "\n") {
            let words = line.split(separator: " ")
            if words.first?.contains("-") == true {
                counts = words[1] == "r-xp" && words.last == Substring(program)
            } else if counts, words.first == "Rss:" {
                size += Int(words[1]) ?? 0
            }
        }
        return size
    }

    @Test func codeThatOnlyTheStartNeededIsNoLongerResident() throws {
        let before = try residentCode()
        try #require(before > 0)
        ProcessMemory.leaveStartCode()
        #expect(try residentCode() < before)
    }
}
