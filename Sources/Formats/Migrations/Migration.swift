internal import HealthModel

/// One rewrite of stored JSON, made before it is decoded.
struct Migration: Sendable {
    typealias Members = [String: JSONValue]

    let kind: StoredFormat
    private let path: [Substring]
    private let rewrite: @Sendable (inout Members) -> Void

    /// - Parameter path: member names joined by dots, where `*` is every element or member. Each object that is found
    ///   there is rewritten.
    init(_ kind: StoredFormat, at path: String, _ rewrite: @escaping @Sendable (inout Members) -> Void) {
        (self.kind, self.path, self.rewrite) = (kind, path.split(separator: "."), rewrite)
    }

    static func removing(_ names: String..., at path: String, in kind: StoredFormat) -> Migration {
        Migration(kind, at: path) { members in
            for name in names { members[name] = nil }
        }
    }

    /// Gives a member its default where it is missing.
    static func adding(_ name: String, _ value: JSONValue, at path: String, in kind: StoredFormat) -> Migration {
        Migration(kind, at: path) { $0[name] = $0[name] ?? value }
    }

    /// For the assessor's memory, wherever it is stored.
    static func ofMemory(at path: String = "", _ rewrite: @escaping @Sendable (inout Members) -> Void) -> [Migration] {
        [
            Migration(.decisionState, at: "assessor.\(path)", rewrite),
            Migration(.historyChapter, at: "memory.\(path)", rewrite),
        ]
    }

    /// For every stored finding.
    static func ofFindings(_ rewrite: @escaping @Sendable (inout Members) -> Void) -> [Migration] {
        ofMemory(at: "latches.*.finding", rewrite) + ofMemory(at: "carried.*.finding", rewrite)
            + [Migration(.problems, at: "book.open.*.faults.*.finding", rewrite)]
    }

    func apply(to tree: inout JSONValue) { tree = rewritten(tree, at: path[...]) }

    private func rewritten(_ value: JSONValue, at path: ArraySlice<Substring>) -> JSONValue {
        switch (value, path.first) {
        case (.object(var members), nil):
            rewrite(&members)
            return .object(members)
        case (.array(let elements), "*"): return .array(elements.map { rewritten($0, at: path.dropFirst()) })
        case (.object(let members), "*"): return .object(members.mapValues { rewritten($0, at: path.dropFirst()) })
        case (.object(var members), let name?):
            members[String(name)] = members[String(name)].map { rewritten($0, at: path.dropFirst()) }
            return .object(members)
        default: return value
        }
    }
}
