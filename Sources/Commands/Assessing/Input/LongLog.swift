internal import ReportFormats

/// Cuts a long log into pieces of whole lines, so that its length does not matter.
struct LongLog {
    static let pieceSize: Int = 1 << 20

    private let stream: ByteStream
    private var rest: [UInt8] = []

    /// nil for a stream that is short, or does not begin as a log.
    init?(_ stream: ByteStream) throws {
        let start: [UInt8] = try stream.peek(Self.pieceSize + 1)
        guard start.count > Self.pieceSize else { return nil }
        let lines: [Bytes] = Array(start[...].rawLines)
        guard lines.count > 4, lines.count(where: { LogPrefix($0) != nil }) * 2 > lines.count else { return nil }
        self.stream = stream
    }

    mutating func next() throws -> [UInt8]? {
        var piece: [UInt8] = try [UInt8](unsafeUninitializedCapacity: Self.pieceSize) { buffer, count in
            count = buffer.initialize(fromContentsOf: rest)
            while count < Self.pieceSize {
                let space: UnsafeMutableRawBufferPointer = UnsafeMutableRawBufferPointer(buffer)
                let filled: Int = try stream.read(into: .init(rebasing: space[count..<Self.pieceSize]))
                guard filled > 0 else { break }
                count += filled
            }
        }
        let end: Int = piece.count < Self.pieceSize ? piece.count : Self.cut(piece)
        rest = Array(piece[end...])
        piece.removeLast(rest.count)
        return piece.isEmpty ? nil : piece
    }

    /// Before a line of the kernel or a service manager if there is one, which is no part of a tool's report.
    private static func cut(_ piece: [UInt8]) -> Int {
        let ends: [Int] = piece.indices.suffix(65536).filter { piece[$0] == 0x0A }.map { $0 + 1 }
        let starts: [Bytes] = zip(ends, ends.dropFirst()).map { piece[$0..<$1 - 1] }
        let preferred: Bytes? = starts.last { line in
            LogPrefix(line).map {
                $0.program.map { KernelLine.isLogOnly(program: line[$0].string) } ?? $0.isKernelStamp
            }
                == true
        }
        return preferred?.startIndex ?? piece.lastIndex(of: 0x0A).map { $0 + 1 } ?? piece.count
    }
}
