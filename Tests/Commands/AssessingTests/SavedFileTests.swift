import Glibc
import Testing

@testable import Assessing

@Suite struct SavedFileTests {
    private static let plain = Array("<cib/>\n".utf8)
    private static let bzip2: [UInt8] = [
        66, 90, 104, 57, 49, 65, 89, 38, 83, 89, 69, 33, 208, 241, 0, 0, 1, 89, 0, 0, 16, 0, 0, 128, 5, 24, 32, 32, 0,
        34, 24, 2, 24, 4, 202, 178, 225, 119, 36, 83, 133, 9, 4, 82, 29, 15, 16,
    ]
    private static let utf16: [UInt8] = [0xFF, 0xFE] + Array("<cib/>\r\n".utf8).flatMap { [$0, 0] }

    /// As the shell's `<(command)` passes it.
    private func readPipe(_ bytes: [UInt8], limit: Int = 1 << 20) throws -> [UInt8] {
        var ends: [Int32] = [0, 0]
        try #require(pipe(&ends) == 0)
        defer { close(ends[0]) }
        try #require(write(ends[1], bytes, bytes.count) == bytes.count)
        close(ends[1])
        return try SavedFile.read("/dev/fd/\(ends[0])", limit: limit)
    }

    @Test(arguments: [plain, bzip2, utf16, [0xEF, 0xBB, 0xBF] + plain]) func itReadsLikeThePlainFile(bytes: [UInt8])
        throws
    {
        #expect(try readPipe(bytes) == Self.plain)
    }

    @Test func theLimitIsNamed() {
        let error = #expect(throws: (any Error).self) { try readPipe(Self.plain, limit: 4) }
        #expect(error.map { "\($0)" }?.contains("larger than the limit of") == true)
    }
}
