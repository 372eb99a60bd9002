/// A libpq connection string of keywords and values, with its password apart.
struct ConnectionString: Sendable {
    private var values: [(name: String, value: String)] = []

    /// A later value replaces an earlier one.
    init(_ text: String) {
        var rest: Substring = text.drop(while: \.isWhitespace)
        while let sign: String.Index = rest.firstIndex(of: "=") {
            let name: String = rest[..<sign].filter { !$0.isWhitespace }
            rest = rest[sign...].dropFirst().drop(while: \.isWhitespace)
            let isQuoted: Bool = rest.first == "'"
            if isQuoted { rest.removeFirst() }
            var value: String = ""
            while let next: Character = rest.popFirst(), isQuoted ? next != "'" : !next.isWhitespace {
                value.append(next == "\\" ? rest.popFirst() ?? next : next)
            }
            self[name] = value
        }
    }

    subscript(name: String) -> String? {
        get { values.first { $0.name == name }?.value }
        set {
            values.removeAll { $0.name == name }
            if let newValue { values.append((name, newValue)) }
        }
    }

    /// Without the password, because every user can read arguments.
    func argument(_ changes: KeyValuePairs<String, String>) -> String {
        var changed: ConnectionString = self
        for (name, value) in changes { changed[name] = value }
        return changed.values.filter { $0.name != "password" }.map { name, value in
            "\(name)='\(value.map { "'\\".contains($0) ? "\\\($0)" : "\($0)" }.joined())'"
        }.joined(separator: " ")
    }
}
