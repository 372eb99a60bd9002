internal import ReportFormats

/// Turns one file into documents: itself, or what is packed in it. Its limits cover all nested archives together.
final class Unpacker {
    struct Limits {
        var expandedBytes: Int = 4 << 30
        var members: Int = DocumentSource.fileLimit
        /// Layers of archives and compression; a .tar.xz has two.
        var nesting: Int = 8
    }

    private let name: String
    private let limits: Limits
    /// By layer, so that the content of a compressed archive counts once.
    private var expandedBytes: [Int: Int] = [:]
    private var members: Int = 0

    init(name: String, limits: Limits = Limits()) {
        self.name = name
        self.limits = limits
    }

    func read(_ stream: ByteStream, role: FileRole, _ body: (SourceEntry) -> Void) {
        do {
            try read(stream, name: name, role: role, depth: 0, body)
        } catch {
            body(.refused(name, "\(error)", role))
        }
    }

    private func read(
        _ stream: ByteStream, name: String, role: FileRole, depth: Int, _ body: (SourceEntry) -> Void
    ) throws {
        guard role != .sosIgnored else { return body(.skipped) }
        guard try ArchiveReader.packing(of: stream.peek(512)) == nil else {
            return try unpack(stream, name: name, role: role, depth: depth, body)
        }
        if var log: LongLog = try LongLog(stream) {
            return body(.found(.log(try DocumentAssessment(name: name, &log)), role))
        }
        let document = ForeignDocument(name: name, bytes: try stream.peek(DocumentSource.documentLimit + 1))
        let limit = document.looksLikeJSON ? DocumentSource.jsonLimit : DocumentSource.documentLimit
        guard document.bytes.count <= limit else {
            return body(.refused(name, DocumentSource.tooLarge(name, limit: limit), role))
        }
        body(.found(.document(document), role))
    }

    private func unpack(
        _ stream: ByteStream, name: String, role: FileRole, depth: Int, _ body: (SourceEntry) -> Void
    ) throws {
        guard depth < limits.nesting else {
            throw ForeignFormatError(
                "\(name) is damaged or packed more than \(limits.nesting) times: unpack it yourself.")
        }
        let archive = try ArchiveReader(stream, name: name)
        var held = HeldAttributes()
        // What was read before an error still counts.
        defer { Self.release(held, of: name, body) }
        while let member = try archive.next() {
            members += 1
            try checkLimits(at: depth, adding: member.size)
            let content = ByteStream { [self] in
                let count = try archive.read(into: $0)
                expandedBytes[depth, default: 0] += count
                try checkLimits(at: depth)
                return count
            }
            guard let path = member.path?.words(separatedBy: "/").filter({ $0 != "." && $0 != ".." }) else {
                return try read(content, name: name, role: role, depth: depth + 1, body)
            }
            if member.isFile, !path.contains(where: { $0.hasPrefix(".") }) {
                let role = Self.role(of: path)
                let mayBeAttribute = role == .member || path.contains("sys")
                if try !(mayBeAttribute && held.hold(content.peek(512), at: path, of: name)) {
                    let memberName = Self.name(of: path, in: name)
                    do {
                        try read(content, name: memberName, role: role, depth: depth + 1, body)
                    } catch {
                        // A damaged inner archive does not stop the outer one, whose own errors recur here.
                        try content.skip()
                        try checkLimits(at: depth)
                        body(.refused(memberName, "\(error)", role))
                    }
                }
            }
            try content.skip()
        }
        // A decompressor verifies its checksum only at the end of its input.
        if depth > 0 { try stream.skip() }
    }

    private func checkLimits(at depth: Int, adding size: Int = 0) throws {
        let remedy = "the rest was not read. Unpack it and give the parts that matter."
        guard members <= limits.members else {
            throw ForeignFormatError("\(name) holds more than \(limits.members) entries: \(remedy)")
        }
        guard size <= limits.expandedBytes - expandedBytes[depth, default: 0] else {
            throw ForeignFormatError("\(name) expands to more than \(limits.expandedBytes >> 20) MiB: \(remedy)")
        }
    }

    private static func release(_ held: HeldAttributes, of archive: String, _ body: (SourceEntry) -> Void) {
        held.release { top, files in
            let tree = ForeignDocument(name: name(of: top, in: archive), bytes: [], tree: files)
            body(.found(.document(tree), role(of: top).isInSosreport ? .sosOther : .member))
        } file: { file in
            let document = ForeignDocument(name: name(of: file.path, in: archive), bytes: file.bytes)
            let role = role(of: file.path)
            body(role == .sosIgnored ? .skipped : .found(.document(document), role))
        }
    }

    private static func name(of path: [String], in archive: String) -> String {
        ([archive] + path).joined(separator: "/")
    }

    /// A stream cannot be searched for `sos_commands` in advance, so names have to show that it is a sosreport.
    private static func role(of path: [String]) -> FileRole {
        let top =
            path.firstIndex { ["sos_commands", "sos_logs", "sos_reports", "sos_strings"].contains($0) }
            ?? path.dropLast().lastIndex { $0 == "sosreport" || $0.hasPrefix("sosreport-") }.map { $0 + 1 }
        return top.map { FileRole(inSosreport: Array(path[$0...])) } ?? .member
    }
}
