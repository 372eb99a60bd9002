internal import CArchive
internal import LinuxAccess
internal import ReportFormats

/// Reads an archive or a compressed file member by member. Nothing is written to disk.
final class ArchiveReader {
    struct Member {
        /// nil if the input is one compressed file.
        let path: String?
        /// As the archive states it; 0 if it does not.
        let size: Int
        let isFile: Bool
    }

    private let name: String
    private let input: ByteStream
    private var handle: OpaquePointer?
    /// An error cannot be thrown through libarchive's callback.
    private var inputError: (any Error)?

    enum Packing: String {
        case gzip = "compressed with gzip"
        case xz = "compressed with xz"
        case zstd = "compressed with zstd"
        case bzip2 = "compressed with bzip2"
        case zip = "a ZIP archive or an office document"
        case tar = "a tar archive"
    }

    private static let signatures: [(offset: Int, magic: [UInt8], packing: Packing)] = [
        (0, [0x1F, 0x8B, 0x08], .gzip), (0, [0xFD, 0x37, 0x7A, 0x58, 0x5A], .xz), (0, [0x28, 0xB5, 0x2F, 0xFD], .zstd),
        (0, Array("BZh".utf8), .bzip2), (0, [0x50, 0x4B, 0x03, 0x04], .zip), (257, Array("ustar\0".utf8), .tar),
        (257, Array("ustar  \0".utf8), .tar),
    ]

    /// What the first 512 bytes show the data to be; nil if it is not packed.
    static func packing(of head: [UInt8]) -> Packing? {
        signatures.first { head.dropFirst($0.offset).starts(with: $0.magic) }?.packing
    }

    init(_ input: ByteStream, name: String) throws {
        let layer: carchive_layer =
            switch Self.packing(of: try input.peek(512)) {
            case .gzip: CARCHIVE_GZIP
            case .xz, .zstd, .bzip2: CARCHIVE_OTHER_COMPRESSION
            case .tar, .zip, nil: CARCHIVE_CONTAINER
            }
        self.input = input
        self.name = name
        handle = carchive_open(
            { context, buffer, capacity in
                let reader = Unmanaged<ArchiveReader>.fromOpaque(context).takeUnretainedValue()
                do {
                    return try reader.input.read(into: UnsafeMutableRawBufferPointer(start: buffer, count: capacity))
                } catch {
                    reader.inputError = error
                    return -1
                }
            }, Unmanaged.passUnretained(self).toOpaque(), layer)
    }

    deinit {
        if let handle { carchive_close(handle) }
    }

    func next() throws -> Member? {
        var member = carchive_member()
        guard try checked({ Int(carchive_next($0, &member)) }) > 0 else { return nil }
        let path = member.path.map { String(cString: $0) } ?? "unnamed"
        return Member(path: member.is_bare ? nil : path, size: Int(member.size), isFile: member.is_file)
    }

    /// Data of the member that `next` returned last.
    func read(into buffer: UnsafeMutableRawBufferPointer) throws -> Int {
        try checked { carchive_read($0, buffer.baseAddress, buffer.count) }
    }

    private func checked(_ call: (OpaquePointer) -> Int) throws -> Int {
        guard let handle else {
            throw ForeignFormatError(
                "\(name) needs libarchive.so.13: run \(PackageManager.host.install("libarchive13")), or unpack the file yourself."
            )
        }
        let result = call(handle)
        if let inputError { throw inputError }
        guard result < 0 else { return result }
        let reason = carchive_error(handle).map { " (\(String(cString: $0)))" } ?? ""
        throw ForeignFormatError(
            "\(name) is truncated, damaged or encrypted\(reason): get a complete, unencrypted copy.")
    }
}
