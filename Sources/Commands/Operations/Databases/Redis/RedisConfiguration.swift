internal import HealthModel
internal import LinuxAccess

/// The directives of a redis.conf and of the files that it includes. The last one of a name counts.
struct RedisConfiguration: Sendable {
    private var values: [String: String] = [:]

    init(_ path: String) { read(path, depth: 0) }

    /// Without the quotes around it.
    subscript(name: String) -> String? { values[name].map(Self.unquoted) }

    /// As redis-cli takes it.
    func asWritten(_ name: String) -> String? { values[name] }

    private mutating func read(_ path: String, depth: Int) {
        let text: String = String(decoding: (try? TextFile.read(path)) ?? [], as: UTF8.self)
        for line in text.split(whereSeparator: \.isNewline) {
            guard let directive = line.wholeMatch(of: #/\s*([A-Za-z][\w-]*)\s+(\S(?:.*\S)?)\s*/#) else { continue }
            values[directive.1.lowercased()] = String(directive.2)
            guard directive.1.lowercased() == "include", depth < 4 else { continue }
            let pattern: String = Self.unquoted(String(directive.2))
            let folder: String = DatabaseUser.folder(of: pattern)
            for name in KernelTree().names(folder).sorted() where NamePattern(pattern).matches("\(folder)/\(name)") {
                read("\(folder)/\(name)", depth: depth + 1)
            }
        }
    }

    private static func unquoted(_ text: String) -> String {
        text.count > 1 && text.first == text.last && "\"'".contains(text.prefix(1))
            ? String(text.dropFirst().dropLast()) : text
    }
}
