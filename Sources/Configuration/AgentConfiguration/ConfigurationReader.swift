import LinuxAccess

/// Takes values out of a parsed document and collects everything that is wrong with them.
struct ConfigurationReader {
    private var document: [String: ConfigurationValue]
    private let sources: SourceMap
    private(set) var problems: [ConfigurationProblem] = []
    /// Keys whose value is a default because what stands there was refused.
    private var refused: Set<[String]> = []
    /// Which table of an array of tables is read; nil for the whole file.
    private var index: Int?

    init(document: [String: ConfigurationValue], sources: SourceMap) {
        self.document = document
        self.sources = sources
        checkNames()
    }

    /// Reads one table of `[[section]]` as if it were a section, and takes over its problems.
    mutating func table<Value>(
        _ table: [String: ConfigurationValue], at index: Int, of section: String, keys: [String],
        _ body: (inout ConfigurationReader) -> Value
    ) -> Value {
        var inner: ConfigurationReader = ConfigurationReader(document: [:], sources: sources)
        (inner.document, inner.index) = ([section: .table(table)], index)
        for key in table.keys where !keys.contains(key) {
            inner.report([section, key], Self.unknown(key, in: "[\(section)]", known: keys))
        }
        defer { problems += inner.problems }
        return body(&inner)
    }

    /// The value of a key, or its default if it is left out or was refused.
    mutating func value<Value>(_ key: Key<Value>) -> Value {
        guard let raw = raw(key.path) else { return key.defaultValue }
        do throws(Complaint) {
            return try key.convert(raw)
        } catch {
            refused.insert(key.path)
            let end = error.message.hasSuffix("?") ? "" : "."
            report(key.path, "`\(key.description.name)` \(error.message)\(end)")
            return key.defaultValue
        }
    }

    func isSet<Value>(_ key: Key<Value>) -> Bool { raw(key.path) != nil }

    /// A rule between keys. Says nothing if one of them was refused by itself already; points at the first of them that
    /// stands in the file.
    mutating func require(_ holds: Bool, _ paths: [[String]], _ message: String) {
        guard !holds, refused.isDisjoint(with: paths) else { return }
        let place = paths.first { raw($0) != nil } ?? Array((paths.first ?? []).prefix(1))
        report(place, message)
    }

    mutating func report(_ path: [String], _ message: String) {
        var path: [String] = path
        if let index { path.insert("\(index)", at: 1) }
        problems.append(ConfigurationProblem(position: sources.position(of: path), message: message))
    }

    private func raw(_ path: [String]) -> ConfigurationValue? {
        guard path.count == 2, case .table(let section) = document[path[0]] else { return nil }
        return section[path[1]]
    }

    // MARK: - Names

    private mutating func checkNames() {
        for (name, value) in document {
            guard ConfigurationKeys.sections.contains(name) else {
                report([name], ConfigurationReader.unknownAtTop(name, value))
                continue
            }
            guard case .table(let section) = value else {
                report([name], "`\(name)` must be a section: write [\(name)] and its keys below it.")
                continue
            }
            let known = ConfigurationKeys.all.filter { $0.section == name }.map(\.name)
            for key in section.keys where !known.contains(key) {
                report([name, key], ConfigurationReader.unknown(key, in: name, known: known))
            }
        }
    }

    private static func unknownAtTop(_ name: String, _ value: ConfigurationValue) -> String {
        let shown = Printable.clean(name)
        for array in [OverrideReader.section, ChannelKeys.section] where NearestName.distance(name, array) <= 2 {
            return "Unknown section `\(shown)`: did you mean [[\(array)]]?"
        }
        if case .table = value {
            let hint = NearestName.of(name, among: ConfigurationKeys.sections).map { "did you mean [\($0)]?" }
            let list = "the sections are \(some(ConfigurationKeys.sections.map { "[\($0)]" }))."
            return "Unknown section [\(shown)]: \(hint ?? list)"
        }
        let homes = homes(of: name)
        if !homes.isEmpty { return "`\(shown)` belongs below \(homes.joined(separator: " or ")): move it there." }
        let nearest = NearestName.of(name, among: ConfigurationKeys.all.map(\.name))
        let hint =
            nearest.map { "did you mean `\($0)` below \(Self.homes(of: $0).joined(separator: " or "))?" }
            ?? "remove it."
        return "Unknown key `\(shown)` outside of every section: \(hint)"
    }

    private static func unknown(_ key: String, in section: String, known: [String]) -> String {
        let shown = Printable.clean(key)
        let file: String = "\(key == "passwd" ? "password" : key)_file"
        if ["password_file", "k_g_file", "token_file"].contains(file), known.contains(file) {
            return "Secrets do not belong in this file: put it in a file of mode 600 and set `\(file)`."
        }
        if key == "version" { return "`version` belongs above the first section: move it there." }
        let homes = homes(of: key)
        // "interval" in [bmc] is a wrong name for `poll_interval`, and no key of another section in the wrong place.
        let meant = known.filter { $0.hasSuffix("_\(key)") }
        if homes.count == 1, meant.isEmpty {
            return "`\(shown)` is a key of \(homes[0]), not of [\(section)]: move it there."
        }
        let nearest = meant.count == 1 ? meant[0] : NearestName.of(key, among: known)
        let hint = nearest.map { "did you mean `\($0)`?" }
        return "Unknown key `\(shown)` in [\(section)]: \(hint ?? "its keys are \(some(known)).")"
    }

    /// The sections that have a key of this name.
    private static func homes(of key: String) -> [String] {
        ConfigurationKeys.all.filter { $0.name == key }.map { "[\($0.section)]" }
    }

    /// A list that a person reads to its end.
    private static func some(_ names: [String]) -> String {
        guard names.count > listLimit else { return names.joined(separator: ", ") }
        return names.prefix(listLimit - 1).joined(separator: ", ")
            + " and \(names.count - listLimit + 1) more; see docs/reference/configuration.md"
    }

    private static let listLimit = 6
}
