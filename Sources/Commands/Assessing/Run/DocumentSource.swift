internal import LinuxAccess
package import ReportFormats

/// One file or sysfs tree behind a path.
enum SourceEntry {
    case found(DocumentSource.Found, FileRole)
    /// Not opened, because its place in a sosreport shows that it is no hardware report.
    case skipped

    static func refused(_ name: String, _ sentence: String, _ role: FileRole = .named) -> SourceEntry {
        .found(.unreadable(name: name, sentence: sentence), role)
    }
}

/// Finds the documents behind a path: a file, an archive, standard input ("-"), a sysfs-like tree, or a directory that
/// is walked file by file. Everything is bounded; what cannot be read is a sentence.
package struct DocumentSource {
    /// Bytes of one document. Above it only a log is read: no report of one machine is as long.
    package static let documentLimit = 64 << 20
    /// Bytes of JSON, which takes a multiple of itself in memory.
    package static let jsonLimit = 16 << 20
    /// Levels below the directory that was named.
    package static let depthLimit = 32
    /// Files of one walk.
    package static let fileLimit = 500_000

    package enum Found {
        case document(ForeignDocument)
        /// A long log, which was judged while it was read.
        case log(DocumentAssessment)
        case unreadable(name: String, sentence: String)

        package var assessment: DocumentAssessment {
            switch self {
            case .document(let document): DocumentAssessment(of: document)
            case .log(let assessment): assessment
            case .unreadable(let name, let sentence):
                DocumentAssessment(name: name, format: nil, judgements: [], message: sentence)
            }
        }
    }

    private var visited: Set<ForeignFile.Identity> = []
    private var fileCount = 0

    package init() {}

    /// Calls `body` with every document behind the path, one at a time and in the order of the names.
    package mutating func forEach(at path: String, _ body: (Found) -> Void) {
        forEachEntry(at: path) { if case .found(let found, _) = $0 { body(found) } }
    }

    mutating func forEachEntry(at path: String, _ body: (SourceEntry) -> Void) {
        // Loops and limits are a matter of one walk: what is named again is judged again, as a file is.
        visited = []
        fileCount = 0
        guard path != "-" else {
            return Unpacker(name: "standard input").read(ByteStream(.standardInput), role: .named, body)
        }
        do {
            let status = try ForeignFile.status(path)
            switch status.kind {
            case .file: readFile(path, role: .named, body)
            // A shell's `<(command)` has its writer already; one that has a name in a directory may have none for ever.
            case .pipe where path.hasPrefix("/dev/") || path.hasPrefix("/proc/"): readFile(path, role: .named, body)
            case .pipe:
                body(.refused(path, "\(path) is a named pipe: give a file, or what it holds to standard input (-)."))
            case .directory: walk(path, status.identity, depth: 0, sosPath: nil, body)
            case .other: body(.refused(path, "\(path) is a device or socket: give a file with its report."))
            }
        } catch {
            body(.refused(path, error.description))
        }
    }

    static func tooLarge(_ name: String, limit: Int) -> String {
        "\(name) is larger than \(limit >> 20) MiB: give only the part that matters."
    }

    /// - Parameter sosPath: the names below the top of the sosreport that the directory is in, if any.
    private mutating func walk(
        _ path: String, _ identity: ForeignFile.Identity, depth: Int, sosPath: [String]?, _ body: (SourceEntry) -> Void
    ) {
        guard visited.insert(identity).inserted else { return }
        let names: [String]
        do {
            names = try ForeignFile.names(in: path, limit: Self.fileLimit + 1)
        } catch {
            return body(.refused(path, error.description, sosPath == nil ? .named : .sosReport))
        }
        let base = path.hasSuffix("/") ? String(path.dropLast()) : path
        if SysfsShape.isTree(names, childNames: { (try? ForeignFile.names(in: "\(base)/\($0)", limit: 1024)) ?? [] }),
            sosPath == nil || !names.allSatisfy({ $0 == "bonding_masters" || ForeignFile.isLink("\(base)/\($0)") })
        {
            let tree = SysfsTree(base)
            let document = ForeignDocument(name: path, bytes: [], tree: tree.files, unread: tree.unread)
            return body(.found(.document(document), sosPath != nil ? .sosOther : depth == 0 ? .named : .member))
        }
        guard depth < Self.depthLimit else {
            return body(.refused(path, "\(path) is nested too deeply; give its path directly."))
        }
        let sosPath = names.contains("sos_commands") ? [] : sosPath
        for name in names where !name.hasPrefix(".") {
            let child = "\(base)/\(name)"
            let childPath = sosPath.map { $0 + [name] }
            // The links of a sosreport repeat its files, or point to files of this machine.
            if childPath != nil, ForeignFile.isLink(child) { continue }
            let role = childPath.map { FileRole(inSosreport: $0) } ?? .member
            guard let status = try? ForeignFile.status(child) else {
                body(.refused(child, "\(child) is a broken link or is not accessible.", role))
                continue
            }
            switch status.kind {
            case .directory: walk(child, status.identity, depth: depth + 1, sosPath: childPath, body)
            case .file:
                fileCount += 1
                guard fileCount <= Self.fileLimit else {
                    let sentence = "\(path) holds more than \(Self.fileLimit) files: the rest was not looked at."
                    if fileCount == Self.fileLimit + 1 { body(.refused(child, sentence)) }
                    return
                }
                readFile(child, role: role, body)
            case .pipe, .other: continue
            }
        }
    }

    private func readFile(_ path: String, role: FileRole, _ body: (SourceEntry) -> Void) {
        guard role != .sosIgnored else { return body(.skipped) }
        do {
            Unpacker(name: path).read(ByteStream(try ForeignFile.reader(of: path)), role: role, body)
        } catch {
            body(.refused(path, error.description, role))
        }
    }
}
