internal import LinuxAccess
internal import ReportFormats

/// One whole text as people keep it: in a file or a pipe, compressed, or saved from a terminal.
package enum SavedFile {
    /// - Parameter path: "-" for standard input.
    package static func read(_ path: String, limit: Int) throws -> [UInt8] {
        var stream: ByteStream = ByteStream(try path == "-" ? .standardInput : ForeignFile.reader(of: path))
        if ArchiveReader.packing(of: try stream.peek(512)) != nil {
            let archive: ArchiveReader = try ArchiveReader(stream, name: path)
            guard let member: ArchiveReader.Member = try archive.next(), member.path == nil else {
                throw ForeignFormatError("\(path) is an archive: unpack it, and name one of its files.")
            }
            stream = ByteStream(fill: archive.read)
        }
        let bytes: [UInt8] = try stream.peek(limit + 1)
        guard bytes.count <= limit else {
            throw ForeignFormatError(
                "\(path) is larger than the limit of \(limit >> 20) MiB: check that it is the right file.")
        }
        return SavedText.plain(ForeignDocument(name: path, bytes: bytes)).bytes
    }
}
