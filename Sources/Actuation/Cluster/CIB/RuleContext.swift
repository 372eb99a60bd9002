internal import FoundationEssentials

/// Evaluates the plain forms of Pacemaker's rules. A result of nil means that only the scheduler can tell.
struct RuleContext {
    /// A node's attributes, with `#uname` and `#kind`.
    var node: [String: String]?
    var now: Date?
    var resource: XMLTree?
    /// The name of a non-recurring operation.
    var operation: String?

    func holds(_ condition: XMLTree) -> Bool? {
        switch condition.name {
        case "rule":
            let results = condition.children.map(holds)
            let deciding = condition["boolean-op"] == "or"
            if results.contains(deciding) { return deciding }
            return results.isEmpty || results.contains(nil) ? nil : !deciding
        case "expression":
            return node.flatMap { Self.holds(condition, for: $0) }
        case "date_expression":
            guard let now, condition["operation"] == "lt" else { return nil }
            return condition["end"].flatMap(Self.date).map { now < $0 }
        case "rsc_expression":
            // Pacemaker 2.1.5 does not treat an omitted provider as "any".
            guard let resource, condition["provider"] != nil || resource["provider"] == nil else { return nil }
            return ["class", "provider", "type"].allSatisfy { condition[$0] == nil || condition[$0] == resource[$0] }
        case "op_expression":
            return operation.map { $0 == condition["name"] }
        default:
            return nil
        }
    }

    /// Each value from the highest-scoring set that certainly applies.
    func values(in sets: [XMLTree]) -> [String: String] {
        sets.filter { set in set.child("rule").map { holds($0) == true } ?? true }
            .sorted { Score.points($0["score"] ?? "0") > Score.points($1["score"] ?? "0") }
            .reduce(into: [:]) { $0.merge(CIBReading.pairs(in: $1)) { first, _ in first } }
    }

    func value(of name: String, in sets: [XMLTree]) -> String? { values(in: sets)[name] }

    private static func holds(_ expression: XMLTree, for node: [String: String]) -> Bool? {
        guard let name = expression["attribute"], expression["value-source"] ?? "literal" == "literal",
            !name.contains("%"), !name.hasPrefix("#") || node[name] != nil
        else { return nil }
        let operation = expression["operation"]
        guard let actual = node[name] else { return operation == "not_defined" || operation == "ne" }
        if operation == "defined" || operation == "not_defined" { return operation == "defined" }
        guard let wanted = expression["value"] else { return nil }
        let isEquality = operation == "eq" || operation == "ne"
        let type = expression["type"] ?? (isEquality ? "string" : "number")
        if type == "string", isEquality { return (actual.lowercased() == wanted.lowercased()) == (operation == "eq") }
        guard type == "number" || type == "integer", let left = Int(actual), let right = Int(wanted) else { return nil }
        switch operation {
        case "eq": return left == right
        case "ne": return left != right
        case "lt": return left < right
        case "lte": return left <= right
        case "gt": return left > right
        case "gte": return left >= right
        default: return nil
        }
    }

    /// As Pacemaker writes it: "2026-12-26 12:54:07Z", "2026-12-26 13:54:07 +01:00".
    private static func date(_ text: String) -> Date? {
        let words = text.split(separator: " ")
        guard let day = words.first, words.count > 1 else { return try? Date(text, strategy: .iso8601) }
        return try? Date("\(day)T\(words.dropFirst().joined())", strategy: .iso8601)
    }
}
