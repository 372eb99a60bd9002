/// The resources of a CIB, and which of them an ID, a tag, a template or a pattern stands for.
package struct ResourceIndex: Sendable {
    /// In the order of the CIB, as `primitives`.
    package let topLevel: [Resource]
    package let primitives: [Resource]
    private let byID: [String: Resource]
    /// By tag or template.
    private var tagged: [String: [String]] = [:]

    init(_ configuration: XMLTree) {
        let defaults: [XMLTree] = configuration.child("rsc_defaults")?.children ?? []
        topLevel = (configuration.child("resources")?.children ?? []).compactMap { Resource($0, defaults: defaults) }
        primitives = topLevel.flatMap(\.primitives)
        byID = Dictionary(topLevel.flatMap(\.parts).map { ($0.id, $0) }) { first, _ in first }
        for primitive in primitives {
            if let template: String = primitive.element["template"] {
                tagged[template, default: []].append(primitive.id)
            }
        }
        for tag in configuration.child("tags")?.children ?? [] {
            if let id: String = tag["id"] { tagged[id] = tag.children.compactMap { $0["id"] }.flatMap(named) }
        }
    }

    package subscript(id: String) -> Resource? { byID[id] }

    /// The primitive, or those in that group, clone or bundle.
    package func primitives(of id: String) -> [Resource] { byID[id]?.primitives ?? [] }

    /// The ID itself, and those of its primitives.
    package func members(of id: String) -> [String] { [id] + primitives(of: id).map(\.id).filter { $0 != id } }

    /// Whether a resource is `other` itself, or is in that group, clone or bundle.
    package func isPart(_ id: String, of other: String) -> Bool {
        id == other || byID[id]?.ancestors.contains(other) == true
    }

    /// The top-level resource, or the ID itself if it is unknown.
    package func outermost(_ id: String) -> String { byID[id]?.unit ?? id }

    func isTag(_ id: String) -> Bool { tagged[id] != nil }

    func named(by reference: String) -> [String] { tagged[reference] ?? [reference] }

    /// Pacemaker matches patterns against top-level resources only.
    func matching(_ pattern: String) -> [String] {
        let isNegated: Bool = pattern.hasPrefix("!")
        guard let expression = try? Regex(String(pattern.dropFirst(isNegated ? 1 : 0))) else { return [] }
        return topLevel.map(\.id).filter { ($0.firstMatch(of: expression) == nil) == isNegated }
    }
}
