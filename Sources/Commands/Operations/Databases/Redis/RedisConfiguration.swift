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
        // Read at every measurement, and nearly all of its 2,000 lines are comments.
        for bytes in ((try? TextFile.read(path)) ?? []).split(separator: 0x0A) where bytes.first != UInt8(ascii: "#") {
            let line: Substring = String(decoding: bytes, as: UTF8.self).drop(while: \.isWhitespace)
            let name: String = line.prefix { !$0.isWhitespace }.lowercased()
            var value: Substring = line.drop { !$0.isWhitespace }.drop(while: \.isWhitespace)
            while value.last?.isWhitespace == true { value.removeLast() }
            values[name] = String(value)
            guard name == "include", depth < 4 else { continue }
            let pattern: String = Self.unquoted(String(value))
            let folder: String = DatabaseUser.folder(of: pattern)
            for file in KernelTree().names(folder).sorted() where NamePattern(pattern).matches("\(folder)/\(file)") {
                read("\(folder)/\(file)", depth: depth + 1)
            }
        }
    }

    private static func unquoted(_ text: String) -> String {
        text.count > 1 && text.first == text.last && "\"'".contains(text.prefix(1))
            ? String(text.dropFirst().dropLast()) : text
    }
}
